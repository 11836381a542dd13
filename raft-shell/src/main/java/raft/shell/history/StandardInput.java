package raft.shell.history;

import raft.checker.history.TemporaryFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary copy of standard input, because a history is read more than once. */
public record StandardInput(Path file) implements AutoCloseable {
    private static final String PREFIX = "raft-standard-input-";

    /** Returns "-" for such a copy, and any other file as it is. */
    static Path shown(Path file) {
        return String.valueOf(file.getFileName()).startsWith(PREFIX) ? Path.of("-") : file;
    }

    public static StandardInput copy() throws IOException {
        var input = new StandardInput(TemporaryFiles.file(PREFIX, ""));
        try (var out = Files.newOutputStream(input.file)) {
            System.in.transferTo(out);
        } catch (IOException e) {
            input.close();
            throw e;
        }
        return input;
    }

    @Override
    public void close() throws IOException {
        Files.deleteIfExists(file);
    }
}
