package raft.harness.virtual.scheduled;

import raft.harness.real.docker.engine.ContainerSpec;
import raft.harness.real.docker.engine.ContainerSpec.Mount;
import raft.harness.real.docker.engine.Sandbox;
import raft.harness.support.files.ShellWords;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Writes the commands of harness/native/sandbox that make the host of a service. */
final class HostScript {
    /** With this server, a name that /etc/hosts lacks is unknown at once. */
    private static final String RESOLVER = "nameserver 127.0.0.1\n";

    private final Sandbox sandbox;
    private final List<String> commands = new ArrayList<>();

    private HostScript(Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    /**
     * Returns a command that prints the ID of a process in the new host.
     *
     * @param hosts the lines of /etc/hosts that all services have
     */
    static String of(
            Service service, String address, String hosts, long diskBytes, Sandbox sandbox) {
        var script = new HostScript(sandbox);
        ContainerSpec spec = service.container();
        script.add(
                "new_host",
                service.name(),
                spec.image() == null ? "" : spec.image().key(),
                Long.toString(diskBytes));
        String extra =
                service.network().extraHosts().stream()
                        .map(line -> line.split(":", 2))
                        // Docker's name for the engine's machine leads nowhere here.
                        .filter(parts -> parts.length == 2 && !parts[1].equals("host-gateway"))
                        .map(parts -> parts[1] + " " + parts[0] + "\n")
                        .collect(Collectors.joining());
        // The service's own mounts come later, so they win.
        List<Mount> files =
                List.of(
                        new Mount(Mount.Kind.TEXT, "/etc/hosts", extra + hosts),
                        new Mount(Mount.Kind.TEXT, "/etc/hostname", service.hostName() + "\n"),
                        new Mount(Mount.Kind.TEXT, "/etc/resolv.conf", RESOLVER));
        ContainerSpec.EMPTY
                .withMounts(files)
                .withMounts(spec.mounts())
                .mounts()
                .forEach(script::mount);
        script.add("add_folder", spec.folder());
        List<String> hold =
                new ArrayList<>(
                        List.of(
                                "hold_host",
                                service.hostName(),
                                address,
                                spec.traits().contains(ContainerSpec.Trait.READ_ONLY)
                                        ? "ro"
                                        : "rw"));
        new TreeMap<>(service.network().sysctls())
                .forEach((name, value) -> hold.add(name + "=" + value));
        script.commands.add(ShellWords.line(hold));
        return "(set -e\n" + String.join("\n", script.commands) + ")";
    }

    private void mount(Mount mount) {
        String path = mount.path();
        switch (mount.kind()) {
            case VOLUME -> add("add_volume", path, mount.source(), "rw");
            case READ_ONLY_VOLUME -> add("add_volume", path, mount.source(), "ro");
            case OPEN_VOLUME -> {
                add("add_volume", path, mount.source(), "rw");
                add("open_folder", path);
            }
            case TMPFS -> add("add_tmpfs", path);
            case TEXT -> add("add_text", path, mount.source());
            case READ_ONLY -> add("add_read_only", path, sandbox.pathOf(mount));
            case COPY -> add("add_copy", path, sandbox.pathOf(mount));
            case PROJECT -> add("add_project", path, sandbox.pathOf(mount));
            case LAYER -> add("add_layer", path, sandbox.pathOf(mount));
        }
        if (mount.owner() != null) {
            List<String> words = new ArrayList<>(List.of("hand_over", path));
            words.addAll(mount.owner().arguments());
            commands.add(ShellWords.line(words));
        }
    }

    private void add(String... words) {
        commands.add(ShellWords.line(List.of(words)));
    }
}
