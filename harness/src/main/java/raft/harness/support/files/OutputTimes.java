package raft.harness.support.files;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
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

    /** After so many looks without news, the nodes count as quiet. */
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
        Follower.LOGS.add(new Followed(new OutputTimes(log), utcNanos, isAlive));
    }

    private record Followed(OutputTimes times, LongSupplier utcNanos, BooleanSupplier isAlive) {}

    /** One thread watches all logs, because its wake-ups cost more than its looks. */
    private static final class Follower {
        static final BlockingQueue<Followed> LOGS = new LinkedBlockingQueue<>();

        static {
            Thread.ofPlatform().daemon().name("output").start(Follower::follow);
        }

        private static void follow() {
            List<Followed> all = new ArrayList<>();
            int quietCount = LOOKS_UNTIL_QUIET;
            try {
                while (true) {
                    if (all.isEmpty()) {
                        all.add(LOGS.take());
                    }
                    LOGS.drainTo(all);
                    quietCount = look(all) ? 0 : Math.min(quietCount + 1, LOOKS_UNTIL_QUIET);
                    Thread.sleep(
                            quietCount < LOOKS_UNTIL_QUIET
                                    ? BUSY_PAUSE_MILLIS
                                    : QUIET_PAUSE_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        /** Drops the logs of ended processes. Returns whether any log has grown. */
        private static boolean look(List<Followed> all) {
            boolean hasGrown = false;
            for (Followed one : List.copyOf(all)) {
                boolean isAlive = one.isAlive.getAsBoolean();
                hasGrown |= one.times.look(one.utcNanos.getAsLong());
                if (!isAlive) {
                    one.times.close();
                    all.remove(one);
                }
            }
            return hasGrown;
        }
    }

    /** Stamps what was printed since the last look. Returns whether there was anything. */
    public boolean look(long utcNanos) {
        return note(log.length(), utcNanos);
    }

    /** Like {@link #look}, for a size that the log had at that time. */
    public boolean note(long size, long utcNanos) {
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
