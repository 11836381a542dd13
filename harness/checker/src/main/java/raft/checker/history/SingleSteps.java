package raft.checker.history;

import java.util.List;

/**
 * A history in which every transaction has one step is a history of plain operations on lists or
 * registers.
 */
final class SingleSteps {

    private SingleSteps() {}

    /**
     * Returns a transaction of one step as an operation with a key, and any other event as it is.
     */
    static HistoryEvent plain(HistoryEvent event) {
        List<Value> steps = isTransaction(event) ? Json.elements(event.value()) : List.of();
        String f = steps.size() == 1 ? TxnStep.function(steps.getFirst()) : "";
        // Only the check of transactions can do without the time of an invocation.
        if (f.isEmpty() || event.isImplied()) {
            return event;
        }
        List<Value> parts = Json.elements(steps.getFirst());
        boolean asks = f.equals("read") && event.type() != HistoryEvent.Type.OK;
        return event.as(f, parts.get(1), asks || parts.size() < 3 ? Value.NIL : parts.get(2));
    }

    /**
     * Returns whether an event is a transaction that {@link #plain} cannot turn into an operation.
     */
    static boolean staysTransaction(HistoryEvent event) {
        return isTransaction(plain(event));
    }

    private static boolean isTransaction(HistoryEvent event) {
        return event.f().equals(TxnStep.FUNCTION) && event.process() != HistoryEvent.NEMESIS;
    }
}
