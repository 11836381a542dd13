package raft.harness.storms;

import raft.checker.history.HistoryEvent;

import java.util.function.Consumer;

/**
 * Watches a running storm for nodes that cannot follow their clocks. Such nodes only hold
 * elections, and the storm would wait for them until all its deadlines have passed.
 */
final class Strain implements Consumer<HistoryEvent> {
    /** The time between two looks at the writes. */
    private static final int ELECTIONS = 20;

    private final Writes writes = new Writes();
    private final long stepNanos;
    private final long writeMillisMax;
    private long lookNanos;
    private volatile boolean isTooMuch;

    /**
     * @param writeMillisMax what a quick write may take
     */
    Strain(long electionMillis, long writeMillisMax) {
        this.stepNanos = ELECTIONS * electionMillis * 1_000_000;
        this.writeMillisMax = writeMillisMax;
        this.lookNanos = stepNanos;
    }

    @Override
    public void accept(HistoryEvent event) {
        writes.accept(event);
        if (event.timeNanos() >= lookNanos && !isTooMuch) {
            lookNanos = event.timeNanos() + stepNanos;
            long millis = writes.quickMillis();
            isTooMuch = millis < 0 || millis > writeMillisMax;
        }
    }

    boolean isTooMuch() {
        return isTooMuch;
    }
}
