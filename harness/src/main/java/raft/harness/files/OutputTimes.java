package raft.harness.files;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Records when a node's output grew, in a file beside its log. The log itself stays as the node
 * wrote it, and the node never waits for the lab.
 *
 * <p>Each line has the size of the log ("bytes") and the time at which it had that size ("utc"), in
 * microseconds on the clock of the cluster.
 */
public final class OutputTimes implements Closeable {
    public static final String FILE = "output.jsonl";

    private static final long BUSY_PAUSE_MILLIS = 2;
    private static final long QUIET_PAUSE_MILLIS = 10;

    /** After so many looks without news, a node counts as quiet. */
    private static final int LOOKS_UNTIL_QUIET = 1_000;

    private final File log;
    private final OutputStream out;
    private boolean isBegun;
    private long bytes;

    /** Continues the times of a log. */
    public OutputTimes(Path log) throws IOException {
        Path file = log.resolveSibling(FILE);
        Files.createDirectories(file.toAbsolutePath().getParent());
        this.log = log.toFile();
        this.out =
                Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        this.isBegun = Files.size(file) > 0;
    }

    /**
     * Watches a log until its process has ended.
     *
     * @param utcNanos the clock of the cluster
     */
    public static void follow(Path log, LongSupplier utcNanos, BooleanSupplier isAlive)
            throws IOException {
        OutputTimes times = new OutputTimes(log);
        Thread.ofPlatform().daemon().name("output").start(() -> times.follow(utcNanos, isAlive));
    }

    private void follow(LongSupplier utcNanos, BooleanSupplier isAlive) {
        try (this) {
            int quietCount = LOOKS_UNTIL_QUIET;
            while (isAlive.getAsBoolean()) {
                quietCount = look(utcNanos.getAsLong()) ? 0 : quietCount + 1;
                Thread.sleep(
                        quietCount < LOOKS_UNTIL_QUIET ? BUSY_PAUSE_MILLIS : QUIET_PAUSE_MILLIS);
            }
            var _ = look(utcNanos.getAsLong());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stamps what was printed since the last look. Returns whether there was anything. */
    public boolean look(long utcNanos) {
        long size = log.length();
        if (size <= bytes) {
            return false;
        }
        bytes = size;
        String line = "{\"bytes\":" + size + ",\"utc\":" + utcNanos / 1_000 + "}\n";
        try {
            out.write(
                    (isBegun ? line : FileFormat.OUTPUT_LINES.stampedLine(line))
                            .getBytes(StandardCharsets.UTF_8));
            isBegun = true;
        } catch (IOException e) {
            // A full disk must not stop the run; the writer of the history reports it.
        }
        return true;
    }

    @Override
    public void close() {
        try {
            out.close();
        } catch (IOException e) {
            // Nothing is buffered, so nothing is lost.
        }
    }
}
