package raft.harness.real.docker.engine;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.HostConfig;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    /** Ubuntu gives rights in a user namespace only to a process that has SYS_ADMIN. */
    private static final Path RESTRICTION =
            Path.of("/proc/sys/kernel/apparmor_restrict_unprivileged_userns");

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

    static HostConfig of(Engine engine) throws IOException {
        // These three let it hand its user IDs to the namespace.
        List<Capability> capabilities =
                new ArrayList<>(List.of(Capability.SETUID, Capability.SETGID, Capability.SETFCAP));
        if (engine.sharesKernel()
                && Files.exists(RESTRICTION)
                && Files.readString(RESTRICTION).startsWith("1")) {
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
