package raft.harness.virtual.debug;

import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.VirtualTimeException;
import raft.harness.virtual.scheduled.Debugger;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

/**
 * Counts how often a node reads between a breakpoint and a later moment. The next replay can then
 * stop at the last of these reads.
 */
public final class ReadCounter implements Debugger {
    /** A run records its times in microseconds. */
    private static final long ROUNDING_NANOS = 1_000;

    private final Breakpoint first;
    private final Instant originalDate;
    private final long untilNanos;
    private volatile int count;

    /**
     * @param untilUtcNanos the moment, on the clock of the breakpoint
     */
    public ReadCounter(Breakpoint first, Instant originalDate, long untilUtcNanos) {
        this.first = first;
        this.originalDate = originalDate;
        this.untilNanos = untilUtcNanos - Duration.between(Instant.EPOCH, originalDate).toNanos();
    }

    public int count() {
        return count;
    }

    @Override
    public Breakpoint breakpoint() {
        return first;
    }

    @Override
    public Instant originalDate() {
        return originalDate;
    }

    @Override
    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the thread with the turn counts.
    public void stopped(Stop stop) {
        if (stop.nanos() > untilNanos + ROUNDING_NANOS) {
            leave();
        }
        count++;
        stop.runToInput();
    }

    @Override
    public void print(String node, byte[] text) {}

    /** Passes the program's own breakpoints. */
    @Override
    public byte[] read(String node, int sizeMax) {
        return "continue\n".getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void leave() {
        throw new VirtualTimeException("the reads are counted", null);
    }
}
