package raft.harness.explain.query;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.why.FaultSpan;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The times at which any of some faults was active, each from its request to its heal. */
public final class FaultPeriods {
    private final HistoryIndex history;

    /** For each beginning, the latest end of all faults that have begun. In microseconds. */
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    /**
     * @param faults in the order of their requests
     */
    public FaultPeriods(HistoryIndex history, List<FaultSpan> faults) {
        this.history = history;
        long end = 0;
        for (FaultSpan fault : faults) {
            end = Math.max(end, fault.endNanos(history.endNanos()) / 1000);
            ends.put(fault.askedNanos() / 1000, end);
        }
    }

    /** Returns whether an operation was running at one of these times. */
    public boolean overlaps(int invocation) {
        Map.Entry<Long, Long> begun = ends.floorEntry(history.endNanos(invocation) / 1000);
        return begun != null && begun.getValue() >= history.timeNanos(invocation) / 1000;
    }
}
