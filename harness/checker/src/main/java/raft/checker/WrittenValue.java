package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.List;

/**
 * A value that an operation tries to store under a key.
 *
 * @param isElement whether the value joins a list or a set, instead of replacing a register's value
 */
record WrittenValue(Value key, Value value, boolean isElement) {
    /** Returns what an invocation tries to store, or null if it is another kind of operation. */
    static @Nullable WrittenValue of(HistoryEvent call) {
        return switch (call.f()) {
            case "write", "put" -> new WrittenValue(call.key(), call.value(), false);
            case "cas" -> new WrittenValue(call.key(), ofCas(call, 1), false);
            case "append", "add" -> new WrittenValue(call.key(), call.value(), true);
            default -> null;
        };
    }

    /** Returns the value that a cas expects. */
    static Value expectedBy(HistoryEvent cas) {
        return ofCas(cas, 0);
    }

    private static Value ofCas(HistoryEvent cas, int index) {
        return cas.value() instanceof Value.Seq(List<Value> pair) && index < pair.size()
                ? pair.get(index)
                : Value.NIL;
    }

    /** Returns whether a register can have this value without a write. */
    boolean isEmptyRegister() {
        return !isElement && (value instanceof Value.Nil || value.equals(Value.of("")));
    }
}
