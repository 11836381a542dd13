package raft.harness.netns;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;

/** Says whether a node has failed at a limit that the lab set for its files. */
final class Hindrances {
    /** Enough for a long stack trace below the line with the cause. */
    private static final int TAIL_BYTES = 8_192;

    private Hindrances() {}

    static String full(long limitBytes) {
        return "it has no room for more files: each node may write "
                + (limitBytes >> 20)
                + " MB; raise that with --disk-size";
    }

    /**
     * Returns the limit that a process names in its last output, and the remedy; or "".
     *
     * @param from the size of the log when the process started
     * @param to its size when the process had ended
     */
    static String inLog(Path log, long from, long to, long limitBytes) {
        String tail;
        try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "r")) {
            long start = Math.max(from, to - TAIL_BYTES);
            byte[] bytes = new byte[(int) Math.max(0, to - start)];
            file.seek(start);
            file.readFully(bytes);
            tail = new String(bytes, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            return "";
        }
        // These are the C library's words for ENOSPC, EOVERFLOW and EROFS. Most languages print
        // them.
        if (tail.contains("no space left on device")) {
            return full(limitBytes);
        }
        if (tail.contains("value too large for defined data type")) {
            return "without root, a node cannot change a file or folder of another user or group;"
                    + " change its owner, or use sudo";
        }
        return tail.contains("read-only file system")
                ? "it tried to write in a folder that is read-only for nodes; name that folder"
                        + " with --data"
                : "";
    }
}
