package raft.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files that the project keeps of each release. */
public final class Releases {
    public static final Path FOLDER = CommandRun.HOME.resolve("raft-shell/src/test/releases");

    /** Only the commands, fields and classes of this release must keep working. */
    public static final Path LATEST = FOLDER.resolve("72a9d109");

    private Releases() {}

    public static List<Path> all() throws IOException {
        return in(FOLDER).stream().filter(Files::isDirectory).toList();
    }

    /** Returns the entries of a folder, sorted by name; none if it does not exist. */
    public static List<Path> in(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.sorted().toList();
        }
    }

    /** Copies the files of a release, because commands may write beside them. */
    static Path copy(Path release, Path folder) throws IOException {
        Path copy = folder.resolve("release");
        try (Stream<Path> all = Files.walk(release)) {
            for (Path file : all.toList()) {
                Files.copy(file, copy.resolve(release.relativize(file).toString()));
            }
        }
        return copy;
    }
}
