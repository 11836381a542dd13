package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.harness.real.docker.engine.ContainerSpec;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The commands of harness/native/container.c, which start a program as a container would. */
final class ContainerLaunch {
    /** Where each host has the lab's static programs. */
    static final String TOOLS = "/dev/raftlab";

    /** Only {@code container run} is above the program's own processes. */
    static final int DEPTH = 1;

    private ContainerLaunch() {}

    static Launch ofService(ContainerSpec spec, Path log) {
        List<String> options = new ArrayList<>(List.of("-l", "-e", "/dev/shm"));
        spec.mounts().stream()
                .filter(mount -> mount.kind() == ContainerSpec.Mount.Kind.TMPFS)
                .forEach(mount -> options.addAll(List.of("-e", mount.path())));
        if (spec.traits().contains(ContainerSpec.Trait.INIT)) {
            options.add("-i");
        }
        if (!spec.traits().contains(ContainerSpec.Trait.OPEN_INPUT)) {
            options.add("-n");
        }
        return launch(spec, options, log);
    }

    static Launch ofHealthCheck(ContainerSpec spec, List<String> command) {
        return launch(spec.withCommand(command, spec.folder()), List.of("-l", "-n"), null);
    }

    /** Its input and output lead to the lab. */
    static Launch ofClient(ContainerSpec spec, @Nullable Path log) {
        return launch(spec, List.of("-i"), log);
    }

    private static Launch launch(ContainerSpec spec, List<String> options, @Nullable Path log) {
        ContainerSpec.Rights rights = spec.rights();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                TOOLS + "/container",
                                "run",
                                "-u",
                                rights.user(),
                                "-c",
                                Long.toHexString(rights.capabilities()),
                                "-w",
                                spec.folder()));
        rights.groups().forEach(group -> words.addAll(List.of("-g", group)));
        words.addAll(options);
        words.add("--");
        words.addAll(spec.command());
        return new Launch(words, new TreeMap<>(spec.environment()), "/", log);
    }
}
