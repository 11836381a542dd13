package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;
import raft.harness.faults.Trigger;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.ToLongFunction;

/** One fault's wait for a trigger. Only events after the start of the wait count. */
final class Wait {
    private final ClusterState state;
    private final ToLongFunction<Trigger> patienceMillis;

    /** The events that must still happen, in their order. */
    private final Deque<Trigger> steps;

    private boolean isFirstStep = true;
    private long mark;
    private long endMillis = Long.MAX_VALUE;

    /**
     * @param patienceMillis how long to wait for each event after the first
     */
    Wait(
            ClusterState state,
            Trigger trigger,
            long nowMillis,
            ToLongFunction<Trigger> patienceMillis) {
        this.state = state;
        this.patienceMillis = patienceMillis;
        this.steps = new ArrayDeque<>(Trigger.steps(trigger));
        begin(nowMillis);
    }

    private void begin(long nowMillis) {
        Trigger step = steps.getFirst();
        mark = state.mark(step);
        endMillis =
                step instanceof Trigger.Lapse(long millis)
                        ? nowMillis + millis
                        : isFirstStep
                                ? Long.MAX_VALUE
                                : nowMillis + patienceMillis.applyAsLong(step);
    }

    /** The last event of a trigger can cease to hold, as a new leader can be deposed. */
    boolean isOver(long nowMillis) {
        if (countsWrites() && !isFirstStep && nowMillis < endMillis) {
            endMillis =
                    Math.max(
                            endMillis,
                            state.lastWriteNanos() / 1_000_000
                                    + patienceMillis.applyAsLong(steps.getFirst()));
        }
        while (nowMillis >= endMillis || state.happened(steps.getFirst(), mark)) {
            if (steps.size() == 1) {
                return true;
            }
            steps.removeFirst();
            isFirstStep = false;
            begin(nowMillis);
        }
        return false;
    }

    /** Returns whether nothing can end the present step until another fault begins or ends. */
    boolean isDormant() {
        return isFirstStep
                && steps.getFirst() instanceof Trigger.OfFault(long id, _)
                && state.isAhead(id);
    }

    /** Returns whether the present step is sure to end, though perhaps after a long time. */
    boolean isUnderWay(long nowMillis) {
        return nowMillis < endMillis
                && (steps.getFirst() instanceof Trigger.Lapse || (!isFirstStep && countsWrites()));
    }

    boolean awaitsFault() {
        return steps.getFirst() instanceof Trigger.OfFault;
    }

    /** Returns whether each write brings the end of the present step nearer. */
    boolean countsWrites() {
        return steps.getFirst() instanceof Trigger.Writes writes && !state.happened(writes, mark);
    }

    /** Returns when the present step ends by itself; {@code Long.MAX_VALUE} if it does not. */
    long wakeMillis(long nowMillis) {
        return endMillis > nowMillis ? endMillis : Long.MAX_VALUE;
    }

    /** Returns the message that would end the present step, or null. */
    @Nullable Cue cue() {
        return steps.getFirst() instanceof Trigger.Heard heard && !state.happened(heard, mark)
                ? heard.cue()
                : null;
    }
}
