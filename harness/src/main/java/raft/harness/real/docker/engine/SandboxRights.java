package raft.harness.real.docker.engine;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The rights of a {@link Sandbox}. It can make a user namespace, and has all further rights only
 * inside that. It has no network, and can write only to its own memory.
 */
final class SandboxRights extends HostConfig {
    private static final long serialVersionUID = 1;

    /**
     * Docker's own profile forbids namespaces and mounts. This one forbids the other calls on its
     * list that need no capability on the engine's machine.
     */
    private static final String SECCOMP =
            """
            {"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"action": "SCMP_ACT_ERRNO", "errnoRet": 38, "names": [
              "add_key", "keyctl", "request_key", "bpf", "perf_event_open", "userfaultfd", "open_by_handle_at", "syslog", "quotactl",
              "io_uring_setup", "io_uring_enter", "io_uring_register", "uselib", "ustat", "sysfs", "vmsplice"]}]}
            """;

    /**
     * The kernel mounts a new /proc only if no part of the old one is hidden. Each node gets its
     * own protection.
     */
    @JsonProperty("MaskedPaths")
    @SuppressWarnings("unused") // The library sends it to the engine.
    private final String[] maskedPaths = {};

    @JsonProperty("ReadonlyPaths")
    @SuppressWarnings("unused") // The library sends it to the engine.
    private final String[] readonlyPaths = {};

    private SandboxRights() {}

    /**
     * @param isRestricted whether the engine's kernel gives rights in a user namespace only to a
     *     process that has SYS_ADMIN
     */
    static HostConfig of(Engine engine, boolean isRestricted) {
        // These three let it hand its user IDs to the namespace.
        List<Capability> capabilities =
                new ArrayList<>(List.of(Capability.SETUID, Capability.SETGID, Capability.SETFCAP));
        if (isRestricted) {
            capabilities.add(Capability.SYS_ADMIN);
        }
        List<String> options =
                new ArrayList<>(
                        List.of("no-new-privileges", "apparmor=unconfined", "label=disable"));
        // Podman takes a profile only from a file of its own machine.
        options.addAll(
                engine.isPodman()
                        ? List.of("seccomp=unconfined", "unmask=ALL")
                        : List.of("seccomp=" + SECCOMP));
        return new SandboxRights()
                .withNetworkMode("none")
                .withCapDrop(Capability.ALL)
                .withCapAdd(capabilities.toArray(Capability[]::new))
                .withSecurityOpts(options)
                .withReadonlyRootfs(true)
                .withTmpFs(
                        Map.of("/run", "rw,size=4m", "/tmp", "rw,size=4m", "/hosts", "rw,size=4m"));
    }
}
