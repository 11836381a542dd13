package raft.harness.real.docker.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The sources and scripts of the fault tools. */
final class FaultSources {
    /** The tools do not depend on these entries of the folder. */
    private static final Set<String> OTHERS = Set.of("lib", "test", "README.md");

    private FaultSources() {}

    static Path folder(Path project) {
        return project.resolve("harness/native");
    }

    static List<Path> of(Path project) throws IOException {
        Path folder = folder(project);
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> !OTHERS.contains(folder.relativize(file).getName(0).toString()))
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
