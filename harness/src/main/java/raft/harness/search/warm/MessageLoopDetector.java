package raft.harness.search.warm;

import java.util.function.LongSupplier;

/**
 * Notices nodes that answer each other without a pause, while no write succeeds. In virtual time,
 * waiting for such a stall takes minutes.
 */
final class MessageLoopDetector {
    private static final long LOOK_NANOS = 1_000_000_000;

    /** Heartbeats and requests are far fewer. */
    private static final long MESSAGES_PER_LOOK = 800;

    /** A repair of a long log is such a flood too, but it ends. */
    private static final int LOOKS = 3;

    private final LongSupplier messageCount;
    private long nextLookNanos = LOOK_NANOS;
    private long lastCount = -1;
    private int floodedLooks;
    private long loopNanos;

    MessageLoopDetector(LongSupplier messageCount) {
        this.messageCount = messageCount;
    }

    /**
     * @param outageNanos see {@link raft.harness.run.Steering#look}
     */
    void look(long outageNanos) {
        if (outageNanos < LOOK_NANOS) {
            nextLookNanos = LOOK_NANOS;
            lastCount = -1;
        } else if (outageNanos >= nextLookNanos) {
            long count = messageCount.getAsLong();
            floodedLooks =
                    lastCount >= 0 && count - lastCount >= MESSAGES_PER_LOOK ? floodedLooks + 1 : 0;
            loopNanos = floodedLooks >= LOOKS ? outageNanos : loopNanos;
            lastCount = count;
            nextLookNanos = outageNanos + LOOK_NANOS;
        }
    }

    /** Returns how long the outage had lasted when the loop was seen, or 0. */
    long loopNanos() {
        return loopNanos;
    }
}
