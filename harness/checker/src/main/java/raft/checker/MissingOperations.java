package raft.checker;

import raft.checker.history.FailedWrites;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryPart;
import raft.checker.history.HistoryPart.Missing;
import raft.checker.history.Value;

import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;

/** Finds out what a selection of a history's events lacks. {@link PartRules} uses the answer. */
public final class MissingOperations {
    private final HistoryIndex history;
    private final BitSet selected = new BitSet();
    private final BitSet keys = new BitSet();
    private final Set<WrittenValue> written = new HashSet<>();

    /** An operation without a key, such as a transaction, may use any key. */
    private final int noKey;

    private MissingOperations(HistoryIndex history, int[] events) {
        this.history = history;
        noKey = history.keys().indexOf(Value.NIL);
        for (int position : events) {
            selected.set(position);
            if (history.isOperation(position)) {
                keys.set(history.key(position));
                WrittenValue value = WrittenValue.of(history.event(position));
                if (value != null) {
                    written.add(value);
                }
            }
        }
    }

    /**
     * Returns the kinds of the events that are not selected, or that the history itself lacks. The
     * set is empty if the selection is a whole history.
     *
     * @param events the positions of the selected events; they form whole operations
     */
    public static Set<Missing> of(HistoryIndex history, int[] events) {
        Set<Missing> missing = EnumSet.noneOf(Missing.class);
        HistoryPart earlier = history.part();
        if (earlier != null) {
            missing.addAll(earlier.missing());
        }
        if (history.lacksLines()) {
            missing.add(Missing.OTHERS);
        }
        if (events.length < history.size()) {
            new MissingOperations(history, events).addTo(missing);
        }
        return missing;
    }

    private void addTo(Set<Missing> missing) {
        for (int i = selected.nextClearBit(0);
                i < history.size();
                i = selected.nextClearBit(i + 1)) {
            if (history.process(i) == HistoryEvent.NEMESIS) {
                missing.add(Missing.FAULTS);
            } else if (history.isOperation(i)) {
                missing.add(kind(i));
            } else if (history.partner(i) < 0) {
                missing.add(Missing.OTHERS);
            }
        }
    }

    private Missing kind(int invocation) {
        if (isOnOtherKey(invocation)) {
            return Missing.KEYS;
        }
        HistoryEvent call = history.event(invocation);
        if (Mistake.isRead(call) || hasFailed(invocation)) {
            return Missing.READS;
        }
        WrittenValue value = WrittenValue.of(call);
        if (value == null) {
            return call.f().equals("delete") ? Missing.DELETES : Missing.OTHERS;
        }
        if (value.isEmptyRegister()) {
            return Missing.DELETES;
        }
        if (written.contains(value)) {
            return Missing.OTHERS;
        }
        return value.isElement() ? Missing.ELEMENTS : Missing.WRITES;
    }

    private boolean isOnOtherKey(int invocation) {
        int key = history.key(invocation);
        return key != noKey && !keys.get(key) && (noKey < 0 || !keys.get(noKey));
    }

    /** The user may tell the check that a failure with a timeout has an unknown outcome. */
    private boolean hasFailed(int invocation) {
        return history.outcome(invocation) == HistoryEvent.Type.FAIL
                && !FailedWrites.isTimeout(history.event(history.partner(invocation)));
    }
}
