package raft.checker.history;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One step of a transaction on lists. A transaction is an operation "txn" whose value lists its
 * steps, as in Elle: {@code [["append", key, element], ["r", key, list]]}. The list of a read is
 * nil until the answer arrives. A transaction on registers has {@code ["w", key, value]} instead of
 * appends.
 *
 * @param value the element to append, or the list that was read. In an answer, nil is the empty
 *     list
 * @param isWrite whether it sets a register
 */
public record TxnStep(boolean isRead, Value key, Value value, boolean isWrite) {

    /** The name of a transaction in a history. */
    public static final String FUNCTION = "txn";

    private static final Value APPEND = Value.of("append");
    private static final Value READ = Value.of("r");
    private static final Value WRITE = Value.of("w");

    /** A step on a list. */
    public TxnStep(boolean isRead, Value key, Value value) {
        this(isRead, key, value, false);
    }

    /** Returns false for a read without an answer, which may be of either. */
    public boolean isOfRegister() {
        return isWrite || (isRead && !(value instanceof Value.Seq || value instanceof Value.Nil));
    }

    public static TxnStep append(Value key, Value element) {
        return new TxnStep(false, key, element);
    }

    /** Returns a read that has no answer yet. */
    public static TxnStep read(Value key) {
        return new TxnStep(true, key, Value.NIL);
    }

    /** Returns this read with its answer. */
    public TxnStep answered(List<Value> elements) {
        return new TxnStep(true, key, new Value.Seq(elements));
    }

    /** Returns the list that this step read. */
    public List<Value> elements() {
        return Json.elements(value);
    }

    /** Returns the value of a transaction with these steps. */
    public static Value value(List<TxnStep> steps) {
        return new Value.Seq(
                steps.stream()
                        .map(step ->
                                Value.of(
                                        step.isRead ? READ : step.isWrite ? WRITE : APPEND,
                                        step.key,
                                        step.value))
                        .toList());
    }

    /**
     * Returns the steps of an operation. An append or a read is a transaction with one step.
     *
     * @throws IllegalArgumentException if the operation is not a transaction on lists
     */
    public static List<TxnStep> of(String f, Value key, Value value) {
        return onLists(ofAnyKind(f, key, value));
    }

    /** As {@link #of(String, Value, Value)}, but the steps may also be on registers. */
    public static List<TxnStep> ofAnyKind(String f, Value key, Value value) {
        return switch (f) {
            case FUNCTION -> parsed(value);
            case "append" -> List.of(append(key, value));
            case "read" -> List.of(new TxnStep(true, key, value));
            case "write" -> List.of(new TxnStep(false, key, value, true));
            case "transfer" -> throw new IllegalArgumentException(OtherTransactions.BANK.refusal());
            default ->
                    throw new IllegalArgumentException(
                            "the operation \""
                                    + Value.shortened(f)
                                    + "\" is not a transaction; remove it, or choose another"
                                    + " model");
        };
    }

    /**
     * Returns the steps in the value of a transaction.
     *
     * @throws IllegalArgumentException if the value has anything but appends and reads on lists
     */
    public static List<TxnStep> of(Value transaction) {
        return onLists(parsed(transaction));
    }

    private static List<TxnStep> onLists(List<TxnStep> steps) {
        for (TxnStep step : steps) {
            if (step.isOfRegister()) {
                throw new IllegalArgumentException(
                        "the step \"%s\" is not on a list; a read must return one, and only appends may change it"
                                .formatted(Value.shortened(step.toString())));
            }
        }
        return steps;
    }

    private static List<TxnStep> parsed(Value transaction) {
        if (!(transaction instanceof Value.Seq(List<Value> all))) {
            throw malformed(transaction);
        }
        List<TxnStep> steps = new ArrayList<>(all.size());
        for (Value one : all) {
            List<Value> parts = Json.elements(one);
            Value value = parts.size() == 3 ? parts.get(2) : Value.NIL;
            String f = function(one);
            if (f.isEmpty() || (parts.size() < 3 && !f.equals("read"))) {
                throw malformed(one);
            }
            steps.add(new TxnStep(f.equals("read"), parts.get(1), value, f.equals("write")));
        }
        return steps;
    }

    private static IllegalArgumentException malformed(Value value) {
        return new IllegalArgumentException(
                "a transaction must be a list of steps such as [\"append\", key, element] and"
                        + " [\"r\", key, list], but this one has "
                        + Value.shown(value));
    }

    /**
     * Returns "read", "write" or "append" for a step as it is in a file, and "" for any other
     * value.
     */
    static String function(Value step) {
        List<Value> parts = Json.elements(step);
        if (parts.size() < 2
                || parts.size() > 3
                || !(parts.getFirst() instanceof Value.Text(String name))) {
            return "";
        }
        // Some programs keep the colon when they write a keyword as JSON.
        return switch (name) {
            case "r", "read", ":r" -> "read";
            case "w", "write", ":w" -> "write";
            case "append", ":append" -> "append";
            default -> "";
        };
    }

    /**
     * Returns whether {@code answer} has the steps of {@code request}, apart from the lists that
     * were read.
     */
    public static boolean answers(List<TxnStep> request, List<TxnStep> answer) {
        boolean same = request.size() == answer.size();
        for (int i = 0; same && i < request.size(); i++) {
            TxnStep asked = request.get(i);
            TxnStep given = answer.get(i);
            same = asked.isRead ? given.isRead && asked.key.equals(given.key) : asked.equals(given);
        }
        return same;
    }

    /** Returns whether an operation is a transaction that appends nothing. */
    public static boolean onlyReads(String f, Value value) {
        return f.equals(FUNCTION)
                && Json.elements(value).stream().allMatch(step -> function(step).equals("read"));
    }

    /** Returns the value of a transaction for people, such as "append 3 to 7, read 8 [1, 2]". */
    public static String shown(Value transaction) {
        try {
            return Value.shortened(
                    parsed(transaction).stream()
                            .map(TxnStep::toString)
                            .collect(Collectors.joining(", ")));
        } catch (IllegalArgumentException e) {
            return Value.shown(transaction);
        }
    }

    @Override
    public String toString() {
        return isRead
                ? "read " + key + (value instanceof Value.Nil ? "" : " " + value)
                : (isWrite ? "write " : "append ") + value + " to " + key;
    }
}
