package raft.harness.real.docker.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The sources and scripts of the fault tools. */
final class FaultSources {
    private FaultSources() {}

    static Path folder(Path project) {
        return project.resolve("docker/faults");
    }

    static List<Path> of(Path project) throws IOException {
        Path folder = folder(project);
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(
                            file ->
                                    Files.isRegularFile(file)
                                            && !file.startsWith(folder.resolve("lib")))
                    .sorted()
                    .toList();
        }
    }

    /** Returns a text that changes with every edit. */
    static String version(Path project) throws IOException {
        StringBuilder hashes = new StringBuilder();
        for (Path file : of(project)) {
            hashes.append(Hashes.shortHash(Files.readAllBytes(file)));
        }
        return Hashes.shortHash(hashes.toString());
    }
}
