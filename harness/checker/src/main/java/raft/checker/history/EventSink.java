package raft.checker.history;

import java.util.function.UnaryOperator;

/** Receives a history event by event, so that a history larger than memory can be read. */
public interface EventSink {
    /** Called once, before any event. */
    void header(HistoryHeader header);

    /** Called for each event in order. */
    void event(HistoryEvent event);

    /**
     * Called for an oddity that does not make the history unreadable, with one sentence about it.
     */
    default void warning(String sentence) {}

    /** Returns a sink that changes each event, and passes everything on to this one. */
    default EventSink after(UnaryOperator<HistoryEvent> change) {
        EventSink target = this;
        return new EventSink() {
            @Override
            public void header(HistoryHeader header) {
                target.header(header);
            }

            @Override
            public void event(HistoryEvent event) {
                target.event(change.apply(event));
            }

            @Override
            public void warning(String sentence) {
                target.warning(sentence);
            }
        };
    }
}
