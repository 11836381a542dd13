package raft.shell.command;

import raft.harness.support.files.UserText;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Refuses an {@code @FILE} that picocli would read for ever, or read wrongly. */
public final class ArgumentFileCheck {
    private static final int SIZE_MAX = 1_000_000;

    /** The lowest byte with which a byte order mark begins. No option does. */
    private static final int MARK = 0xef;

    private ArgumentFileCheck() {}

    /**
     * @throws IOException with the cause and the remedy
     */
    public static void check(String... words) throws IOException {
        for (String word : words) {
            if (word.startsWith("@") && new File(word.substring(1)).canRead()) {
                checkFile(Path.of(word.substring(1)));
            }
        }
    }

    private static void checkFile(Path file) throws IOException {
        // What is read from a pipe is gone.
        if (file.toString().isEmpty() || UserText.isPipe(file)) {
            return;
        }
        UserText.read(file, SIZE_MAX);
        try (InputStream in = Files.newInputStream(file)) {
            if (in.read() >= MARK) {
                throw new IOException(
                        file + " begins with a byte order mark; save it as UTF-8 without one");
            }
        }
    }
}
