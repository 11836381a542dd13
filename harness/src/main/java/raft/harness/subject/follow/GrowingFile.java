package raft.harness.subject.follow;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads a file of lines that another process may still be writing. */
public final class GrowingFile {
    private static final int READ_BYTES_MAX = 8 << 20;
    private final Path file;
    private long readBytes;

    public GrowingFile(Path file) {
        this.file = file;
    }

    /** Returns the complete lines that were written since the last call, without blank ones. */
    public List<String> newLines() throws IOException {
        List<String> lines = new ArrayList<>();
        if (!Files.exists(file)) {
            return lines;
        }
        try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
            while (readBytes < in.length()) {
                in.seek(readBytes);
                byte[] fresh = new byte[(int) Math.min(READ_BYTES_MAX, in.length() - readBytes)];
                in.readFully(fresh);
                int end = fresh.length;
                while (end > 0 && fresh[end - 1] != '\n') {
                    end--;
                }
                if (end == 0) {
                    break;
                }
                readBytes += end;
                new String(fresh, 0, end, StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .forEach(lines::add);
            }
        }
        return lines;
    }
}
