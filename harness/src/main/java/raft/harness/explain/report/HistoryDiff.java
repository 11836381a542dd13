package raft.harness.explain.report;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;

/**
 * Finds where two histories start to differ.
 *
 * <p>Times are compared separately, because two runs may do the same things at different times.
 *
 * @param sameEvents number of events from the start that are equal except for their times
 * @param sameTimes number of events from the start that also have the same times
 * @param leftEvents number of events in the left history
 * @param rightEvents number of events in the right history
 */
public record HistoryDiff(int sameEvents, int sameTimes, int leftEvents, int rightEvents) {
    /** Compares event by event, up to the first difference. */
    public static HistoryDiff of(HistoryIndex left, HistoryIndex right) {
        int shorter = Math.min(left.size(), right.size());
        int times = -1;
        int i = 0;
        for (; i < shorter; i++) {
            HistoryEvent a = left.event(i);
            HistoryEvent b = right.event(i);
            if (times < 0 && a.timeNanos() != b.timeNanos()) {
                times = i;
            }
            if (!withoutTime(a).equals(withoutTime(b))) {
                break;
            }
        }
        return new HistoryDiff(i, times < 0 ? i : times, left.size(), right.size());
    }

    private static HistoryEvent withoutTime(HistoryEvent event) {
        return new HistoryEvent(
                event.index(),
                0,
                event.process(),
                event.type(),
                event.f(),
                event.key(),
                event.value(),
                event.node(),
                event.error(),
                event.term(),
                event.logIndex());
    }

    /** Returns whether all events are equal, ignoring their times. */
    public boolean same() {
        return sameEvents == leftEvents && sameEvents == rightEvents;
    }

    /** Returns whether all events are equal, including their times. */
    public boolean sameToTheNanosecond() {
        return same() && sameTimes == sameEvents;
    }
}
