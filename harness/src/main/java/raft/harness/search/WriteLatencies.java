package raft.harness.search;

import raft.checker.history.HistoryEvent;
import raft.harness.judge.RunRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the successful writes of a history, in the nodes' time. */
final class WriteLatencies {
    private final Map<Long, Long> invokedNanos = new HashMap<>();
    private final List<Long> nanos = new ArrayList<>();

    void add(HistoryEvent event) {
        if (event.process() == HistoryEvent.NEMESIS || event.f().equals("read")) {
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
