package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/**
 * How the scheduler starts a program on a host.
 *
 * @param log receives its standard error, or null
 */
record Launch(
        List<String> words,
        SortedMap<String, String> variables,
        String folder,
        @Nullable Path log) {
    /** Returns the file to which a command appends its standard error, or null. */
    static @Nullable Path logOf(ProcessBuilder command) {
        File log =
                (command.redirectErrorStream() ? command.redirectOutput() : command.redirectError())
                        .file();
        return log == null ? null : log.toPath();
    }
}
