package raft.harness.storms;

import raft.checker.history.HistoryEvent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Measures the successful writes of a history. */
final class Writes implements Consumer<HistoryEvent> {
    private final Map<Long, Long> invokedNanos = new HashMap<>();
    private final List<Long> millis = new ArrayList<>();

    @Override
    public void accept(HistoryEvent event) {
        if (event.type() == HistoryEvent.Type.INVOKE) {
            invokedNanos.put(event.process(), event.timeNanos());
        } else if (event.type() == HistoryEvent.Type.OK
                && event.process() != HistoryEvent.NEMESIS
                && !event.f().equals("read")) {
            millis.add(
                    (event.timeNanos() - invokedNanos.getOrDefault(event.process(), 0L))
                            / 1_000_000);
        }
    }

    /**
     * Returns the lower quartile of their times, which no fault has delayed; -1 if there was no
     * such write.
     */
    long quickMillis() {
        return millis.stream().sorted().skip(millis.size() / 4).findFirst().orElse(-1L);
    }
}
