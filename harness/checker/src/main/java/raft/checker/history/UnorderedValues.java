package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Refuses an EDN set in a place where the order matters. The reader sorts a set, and a verdict on
 * that order would be about the reader, not about the store.
 */
final class UnorderedValues {
    private @Nullable HistoryFormatException readOfASet;

    /** Whether a client appends. Otherwise a read may return a set, as from a register or a set. */
    private boolean appends;

    /** Returns whether a value, or the value of a pair [key value], is a set. */
    static boolean isOrHas(Cursor in, Value value) {
        List<Value> pair = KeyPairs.of(value);
        return in.isUnordered(value) || (pair != null && in.isUnordered(pair.get(1)));
    }

    /** Takes the next event of a client, directly after the cursor has read it. */
    void see(Cursor in, int at, HistoryEvent event) throws HistoryFormatException {
        Value value = event.value();
        boolean answered = event.type() == HistoryEvent.Type.OK;
        switch (event.f()) {
            case "append" -> appends = true;
            case "read" -> read(in, at, answered && isOrHas(in, value));
            case "cas" -> {
                if (in.isUnordered(value)) {
                    throw in.errorAt(
                            at,
                            "the value of this cas is a set, which has no order; write it as"
                                    + " [expected new]");
                }
            }
            case TxnStep.FUNCTION -> {
                if (in.isUnordered(value)) {
                    throw in.errorAt(
                            at,
                            "the steps of this transaction are a set, which has no order; write"
                                    + " them as a list […]");
                }
                for (Value step : Json.elements(value)) {
                    String f = TxnStep.function(step);
                    appends |= f.equals("append");
                    read(
                            in,
                            at,
                            answered
                                    && f.equals("read")
                                    && in.isUnordered(Json.elements(step).getLast()));
                }
            }
            default -> {}
        }
        if (appends && readOfASet != null) {
            throw readOfASet;
        }
    }

    private void read(Cursor in, int at, boolean isSet) {
        if (isSet && readOfASet == null) {
            readOfASet =
                    in.errorAt(
                            at,
                            "this read returns a set, which has no order, so it is not a list of"
                                    + " appends; record the list […] in the store's order, or check"
                                    + " adds and reads with --model set");
        }
    }
}
