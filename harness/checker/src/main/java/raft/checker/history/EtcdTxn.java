package raft.checker.history;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A request to etcd's keys, as the value of an event. A range is a transaction with one step.
 *
 * @param revision the past revision that a range asks for, or 0
 */
public record EtcdTxn(
        List<Condition> conditions, List<Step> onSuccess, List<Step> onFailure, long revision) {
    /** The function of ranges and transactions. A success has an {@link Answer} as its value. */
    public static final String FUNCTION = "etcd";

    /** Is invoked with a lease, and returns a revision. */
    public static final String REVOKE = "leaseRevoke";

    /** Is invoked with a lease, and returns a revision. */
    public static final String GRANT = "leaseGrant";

    /** All functions of the model etcd. */
    public static final List<String> FUNCTIONS =
            List.of(FUNCTION, GRANT, REVOKE, "compact", "defragment");

    /** Compares a key's version if that is positive, and else the revision of its last change. */
    public record Condition(String key, long revision, long version) {
        @Override
        public String toString() {
            return key
                    + (version > 0
                            ? " has version " + version
                            : revision == 0 ? " is absent" : " has revision " + revision);
        }
    }

    /** One operation of a transaction. */
    public sealed interface Step {
        String key();
    }

    /**
     * Reads keys.
     *
     * @param end exclusive; "" for one key, and "\0" for no end
     * @param limit 0 for none
     */
    public record Range(String key, String end, long limit) implements Step {
        public boolean contains(String other) {
            return end.isEmpty()
                    ? other.equals(key)
                    : other.compareTo(key) >= 0 && (end.equals("\0") || other.compareTo(end) < 0);
        }

        @Override
        public String toString() {
            return (end.isEmpty() ? "get " + key : "range " + key + " to " + end)
                    + (limit > 0 ? " limit " + limit : "");
        }
    }

    /** Writes a key. A lease of 0 is none. */
    public record Put(String key, Value value, long lease) implements Step {
        @Override
        public String toString() {
            return "put " + key + "=" + value;
        }
    }

    /** Removes a key. */
    public record Delete(String key) implements Step {
        @Override
        public String toString() {
            return "delete " + key;
        }
    }

    /**
     * A key that a range has found.
     *
     * @param value nil if the range asked only for keys
     * @param revision that of the key's last change
     * @param version 0 if the report has none
     */
    public record KeyValue(String key, Value value, long revision, long version) {
        @Override
        public String toString() {
            return key + (value instanceof Value.Nil ? "" : "=" + value) + "@" + revision;
        }
    }

    /**
     * The result of a step.
     *
     * @param count the keys in a range without its limit, or the deleted keys
     */
    public record Result(long count, List<KeyValue> found) {}

    /** What etcd has answered, with its revision after the transaction. */
    public record Answer(long revision, boolean succeeded, List<Result> results) {
        /**
         * @throws IllegalArgumentException if {@link #value} did not write this value
         */
        public static Answer of(Value value) {
            return new Answer(
                    number(value, 0),
                    field(value, 1, Value.Bool.class).truth(),
                    list(
                            value,
                            2,
                            result ->
                                    new Result(
                                            number(result, 0), list(result, 1, Answer::keyValue))));
        }

        private static KeyValue keyValue(Value value) {
            return new KeyValue(
                    text(value, 0),
                    field(value, 1, Value.class),
                    number(value, 2),
                    number(value, 3));
        }

        /**
         * @param shared the keys that other answers have found; many ranges find the same
         */
        public Value value(Map<KeyValue, Value> shared) {
            return Value.of(
                    Value.of(revision),
                    new Value.Bool(succeeded),
                    seq(
                            results,
                            result ->
                                    Value.of(
                                            Value.of(result.count),
                                            seq(
                                                    result.found,
                                                    one ->
                                                            shared.computeIfAbsent(
                                                                    one, Answer::valueOf)))));
        }

        private static Value valueOf(KeyValue one) {
            return Value.of(
                    Value.of(one.key), one.value, Value.of(one.revision), Value.of(one.version));
        }

        @Override
        public String toString() {
            List<KeyValue> found =
                    results.stream().flatMap(result -> result.found.stream()).toList();
            return "revision "
                    + revision
                    + (succeeded ? "" : ", condition failed")
                    + (found.isEmpty() ? "" : ": " + joined(found));
        }
    }

    public List<Step> branch(boolean succeeded) {
        return succeeded ? onSuccess : onFailure;
    }

    /**
     * @throws IllegalArgumentException if {@link #value} did not write this value
     */
    public static EtcdTxn of(Value value) {
        return new EtcdTxn(
                list(value, 0, one -> new Condition(text(one, 0), number(one, 1), number(one, 2))),
                list(value, 1, EtcdTxn::step),
                list(value, 2, EtcdTxn::step),
                number(value, 3));
    }

    public Value value() {
        return Value.of(
                seq(
                        conditions,
                        one ->
                                Value.of(
                                        Value.of(one.key),
                                        Value.of(one.revision),
                                        Value.of(one.version))),
                seq(onSuccess, EtcdTxn::valueOf),
                seq(onFailure, EtcdTxn::valueOf),
                Value.of(revision));
    }

    private static Step step(Value value) {
        return switch (text(value, 0)) {
            case "range" -> new Range(text(value, 1), text(value, 2), number(value, 3));
            case "put" -> new Put(text(value, 1), field(value, 2, Value.class), number(value, 3));
            case "delete" -> new Delete(text(value, 1));
            default -> throw damaged(value);
        };
    }

    private static Value valueOf(Step step) {
        Value key = Value.of(step.key());
        return switch (step) {
            case Range range ->
                    Value.of(Value.of("range"), key, Value.of(range.end), Value.of(range.limit));
            case Put put -> Value.of(Value.of("put"), key, put.value, Value.of(put.lease));
            case Delete ignored -> Value.of(Value.of("delete"), key);
        };
    }

    /** Returns the request or the answer of an event in words. */
    static String shown(HistoryEvent event) {
        try {
            return Value.shortened(
                    event.type() == HistoryEvent.Type.OK
                            ? Answer.of(event.value()).toString()
                            : of(event.value()).toString());
        } catch (IllegalArgumentException e) {
            return Value.shown(event.value());
        }
    }

    @Override
    public String toString() {
        return (conditions.isEmpty() ? "" : "if " + joined(conditions) + ": ")
                + joined(onSuccess)
                + (onFailure.isEmpty() ? "" : "; else " + joined(onFailure))
                + (revision > 0 ? " at revision " + revision : "");
    }

    private static String joined(List<?> parts) {
        return parts.stream().map(Object::toString).collect(Collectors.joining(", "));
    }

    private static <T> Value seq(List<T> parts, Function<T, Value> writer) {
        return new Value.Seq(parts.stream().map(writer).toList());
    }

    private static <T> List<T> list(Value value, int index, Function<Value, T> reader) {
        return field(value, index, Value.Seq.class).values().stream().map(reader).toList();
    }

    private static String text(Value value, int index) {
        return field(value, index, Value.Text.class).text();
    }

    private static long number(Value value, int index) {
        return field(value, index, Value.Int.class).number();
    }

    private static <T> T field(Value value, int index, Class<T> type) {
        List<Value> fields = Json.elements(value);
        if (index >= fields.size() || !type.isInstance(fields.get(index))) {
            throw damaged(value);
        }
        return type.cast(fields.get(index));
    }

    private static IllegalArgumentException damaged(Value value) {
        return new IllegalArgumentException(
                Value.shown(value) + " is no part of a request to etcd; check the report itself");
    }
}
