package raft.core;

/**
 * How long this node waits for a leader before it starts an election (§5.2). The waits are random,
 * but depend only on the configured seed and the node's name.
 */
final class ElectionTimer {
    private final RaftConfig config;
    private long deadlineNanos;
    private long drawnCount;

    ElectionTimer(RaftConfig config, long nowNanos) {
        this.config = config;
        draw(nowNanos);
    }

    /**
     * Restarts the timer with a random wait from [timeout, 2 × timeout). A different wait each time
     * makes split votes rare and keeps them from repeating (§5.2).
     */
    void draw(long nowNanos) {
        long draw =
                SplitMix.mix(
                        config.seed()
                                ^ SplitMix.mix(
                                        config.self().name().hashCode()
                                                ^ SplitMix.mix(++drawnCount)));
        long timeout = config.electionTimeoutNanos();
        deadlineNanos = nowNanos + timeout + Math.floorMod(draw, timeout);
    }

    /** Returns when the timer expires, on the clock of {@link Raft#step}. */
    long deadlineNanos() {
        return deadlineNanos;
    }
}
