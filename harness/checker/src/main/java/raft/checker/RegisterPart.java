package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.collect.LongIntMap;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.checker.model.Model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The operations of one register, encoded as ints. Each different value is replaced by an ID,
 * counted from 0. A successful cas from a value to itself counts as a read. An operation with an
 * unknown outcome is called crashed.
 *
 * @param part the {@link Part} of the history, for example the operations on one key
 * @param kinds the kind of each operation, one of the constants below
 * @param first the value that each operation read, wrote or expected
 * @param second the new value of a cas that was not refused; otherwise -1
 * @param calls the index of each invocation in the part's events
 * @param returns the index of each completion in the part's events; {@link Places#NEVER} if the
 *     operation crashed
 * @param valueCount the number of different values; the initial value has the ID 0
 */
// Never compared, so it may contain arrays.
@SuppressWarnings("ArrayRecordComponent")
record RegisterPart(
        Part part,
        byte[] kinds,
        int[] first,
        int[] second,
        int[] calls,
        int[] returns,
        int valueCount) {

    static final byte READ = 0;
    static final byte WRITE = 1;
    static final byte CAS = 2;

    /** A cas that did not find the expected value. */
    static final byte REFUSED = 3;

    /**
     * An operation that can be left out: a crashed cas from a value to itself, or a crashed append
     * that no get saw (see {@link Texts}).
     */
    static final byte NOTHING = 4;

    /**
     * Encodes a part. Returns null if its operations cannot be expressed as register operations.
     */
    static @Nullable RegisterPart of(
            Part part, List<HistoryEvent> events, Model model, Meter.Gauge gauge) {
        int count = part.operationCount();
        var numbers = new ValueNumbers();
        // The initial value comes first, so that it gets the number 0.
        Value initial = model.initial() instanceof Value value ? value : Value.NIL;
        numbers.number(initial);
        boolean text = model.shape() == Model.Shape.TEXT;
        int empty = text ? numbers.number(Value.of("")) : 0;
        if (text) {
            numbers.others.put(Value.NIL, empty);
        }
        byte[] kinds = new byte[count];
        int[] first = new int[count];
        int[] second = new int[count];
        for (int i = 0; i < count; i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            int completion = part.completions()[i];
            second[i] = -1;
            switch (call.f()) {
                case "read", "get" -> {
                    kinds[i] = READ;
                    first[i] = numbers.number(events.get(completion).value());
                }
                case "write", "put" -> {
                    kinds[i] = WRITE;
                    first[i] = numbers.number(call.value());
                }
                case "delete" -> {
                    kinds[i] = WRITE;
                    first[i] = empty;
                }
                case "append" -> {
                    return empty == 0 ? Texts.register(part, events, gauge) : null;
                }
                default -> {
                    first[i] = numbers.number(element(call.value(), 0));
                    boolean refused =
                            completion >= 0
                                    && events.get(completion).type() == HistoryEvent.Type.FAIL;
                    if (refused) {
                        kinds[i] = REFUSED;
                    } else {
                        kinds[i] = CAS;
                        second[i] = numbers.number(element(call.value(), 1));
                        if (first[i] == second[i]) {
                            kinds[i] = completion >= 0 ? READ : NOTHING;
                        }
                    }
                }
            }
        }
        return of(part, kinds, first, second, numbers.count());
    }

    static RegisterPart of(Part part, byte[] kinds, int[] first, int[] second, int valueCount) {
        Places places = Places.of(part.events(), part.operationCount());
        return new RegisterPart(
                part, kinds, first, second, places.calls(), places.returns(), valueCount);
    }

    private static Value element(Value value, int index) {
        return value instanceof Value.Seq(List<Value> values) && index < values.size()
                ? values.get(index)
                : Value.NIL;
    }

    int operationCount() {
        return kinds.length;
    }

    boolean crashed(int operation) {
        return returns[operation] == Places.NEVER;
    }

    /** Returns the value that an operation leaves behind, or -1 if it changes nothing. */
    int produced(int operation) {
        return kinds[operation] == WRITE
                ? first[operation]
                : kinds[operation] == CAS ? second[operation] : -1;
    }

    /** Returns the value that a read or cas must find to succeed; -1 for the other kinds. */
    int needed(int operation) {
        return kinds[operation] == READ || kinds[operation] == CAS ? first[operation] : -1;
    }

    /** Assigns consecutive numbers to values. */
    private static final class ValueNumbers {
        private final LongIntMap integers = new LongIntMap();
        private final Map<Value, Integer> others = new HashMap<>();
        private int count;

        int number(Value value) {
            if (value instanceof Value.Int(long integer)) {
                int known = integers.lookup(integer);
                if (known == LongIntMap.NONE) {
                    known = count++;
                    integers.put(integer, known);
                }
                return known;
            }
            return others.computeIfAbsent(value, v -> count++);
        }

        int count() {
            return count;
        }
    }
}
