package raft.harness.search.warm;

import raft.checker.history.HistoryEvent;
import raft.harness.judge.RunRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the successful writes of a history, in the nodes' time. It leaves out those that a fault
 * has delayed, because slower clocks would not help them.
 */
final class WriteLatencies {
    private final Map<Long, Long> invokedNanos = new HashMap<>();
    private final List<Long> nanos = new ArrayList<>();

    private boolean isNetworkSlow;

    /** Takes whether a fault now delays or loses some packets. */
    void setNetworkSlow(boolean isSlow) {
        isNetworkSlow = isSlow;
    }

    void add(HistoryEvent event) {
        // A write that outlasts the beginning or the end of a fault may have waited for that.
        if (event.process() == HistoryEvent.NEMESIS || isNetworkSlow) {
            invokedNanos.clear();
            return;
        }
        if (event.f().equals("read")) {
            return;
        }
        if (event.type() == HistoryEvent.Type.INVOKE) {
            invokedNanos.put(event.process(), event.timeNanos());
            return;
        }
        Long invoked = invokedNanos.remove(event.process());
        if (invoked != null && RunRecord.isDecided(event)) {
            nanos.add(event.timeNanos() - invoked);
        }
    }

    int count() {
        return nanos.size();
    }

    /** Returns the lower quartile, which no fault has delayed; 0 if there was no write. */
    double quickMillis() {
        return nanos.stream().sorted().skip(nanos.size() / 4).findFirst().orElse(0L) / 1e6;
    }

    void clear() {
        nanos.clear();
    }
}
