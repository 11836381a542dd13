package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compares output with a file. {@code -Draft.golden.rewrite=true} writes the file instead. */
public final class GoldenFile {
    private GoldenFile() {}

    public static void assertSame(Path golden, String seen) throws IOException {
        assertSame(golden, seen, "-Draft.golden.rewrite=true");
    }

    /** The message of a failure tells the reader to use {@code remedy}. */
    static void assertSame(Path golden, String seen, String remedy) throws IOException {
        if (Boolean.getBoolean("raft.golden.rewrite")) {
            Files.createDirectories(golden.getParent());
            Files.writeString(golden, seen);
        }
        assertThat(seen).as("%s updates %s", remedy, golden).isEqualTo(Files.readString(golden));
    }
}
