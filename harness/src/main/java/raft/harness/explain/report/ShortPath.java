package raft.harness.explain.report;

import raft.harness.support.files.ShellWords;

import java.nio.file.Path;

/**
 * Formats paths for display. A path below the current folder becomes relative: it fits on a line,
 * and commands with it also work if the files were copied to another machine.
 */
public final class ShortPath {
    private ShortPath() {}

    /** Returns the path as text. */
    public static String of(Path path) {
        Path here = Path.of("").toAbsolutePath();
        Path full = path.toAbsolutePath().normalize();
        return (full.startsWith(here) ? here.relativize(full) : full).toString();
    }

    /** Returns the path, quoted for a shell command if necessary. */
    public static String argument(Path path) {
        return ShellWords.quoted(of(path));
    }
}
