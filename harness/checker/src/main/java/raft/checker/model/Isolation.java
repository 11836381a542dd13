package raft.checker.model;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How well transactions on lists are kept apart, from the weakest level to the strongest. The
 * definitions are those of Adya (1999). Each level has a model. Its {@link Model#step} runs one
 * transaction after the other; the checker knows what else the level allows.
 */
public enum Isolation {
    /** No transaction sees or overwrites the appends of one that has not committed. */
    READ_COMMITTED("read-committed", "read committed"),
    /**
     * Each transaction reads one snapshot, and two concurrent transactions do not both append to a
     * key.
     */
    SNAPSHOT_ISOLATION("snapshot-isolation", "snapshot-isolated"),
    /** The transactions seem to run one after the other. */
    SERIALIZABLE("serializable", "serializable"),
    /** Serializable, and a transaction that ended before another began comes first. */
    STRICT_SERIALIZABLE("strict-serializable", "strictly serializable");

    private static final Model SERIAL = Model.of("", Map.<Value, Chain>of(), Isolation::run);

    private final String label;
    private final String adjective;

    Isolation(String label, String adjective) {
        this.label = label;
        this.adjective = adjective;
    }

    /** Returns the name that users type. It is also the name of the model. */
    public String label() {
        return label;
    }

    public Model model() {
        return SERIAL.withName(label);
    }

    public boolean isAtLeast(Isolation other) {
        return compareTo(other) >= 0;
    }

    /** Returns the level of a model, or null if the model is not one of transactions. */
    public static @Nullable Isolation of(Model model) {
        return model.step().equals(SERIAL.step()) ? named(model.name()) : null;
    }

    /** Returns the level with this {@link #label}, or null. */
    public static @Nullable Isolation named(String name) {
        return Stream.of(values())
                .filter(level -> level.label.equals(name))
                .findFirst()
                .orElse(null);
    }

    /**
     * Reads what a user typed: a level, or several with commas as in Elle, of which the strongest
     * counts.
     *
     * @throws IllegalArgumentException if a name is not that of a level
     */
    public static Isolation parse(String names) {
        Isolation strongest = READ_COMMITTED;
        for (String name : names.split(",", -1)) {
            Isolation level =
                    named(name.strip().replace("strong-serializable", STRICT_SERIALIZABLE.label));
            if (level == null) {
                throw new IllegalArgumentException(
                        "the lab does not check the level of isolation '%s'; choose from %s"
                                .formatted(
                                        name,
                                        Stream.of(values())
                                                .map(Isolation::label)
                                                .collect(Collectors.joining(", "))));
            }
            strongest = level.isAtLeast(strongest) ? level : strongest;
        }
        return strongest;
    }

    /**
     * Returns what a history is if it fits the model of this name: "linearizable", "serializable",
     * …
     */
    public static String promiseOf(String model) {
        Isolation level = named(model);
        return level == null ? "linearizable" : level.adjective;
    }

    private static @Nullable Object run(Object state, Operation operation) {
        @SuppressWarnings("unchecked")
        Map<Value, Chain> lists = new HashMap<>((Map<Value, Chain>) state);
        boolean answered = operation.outcome() == Operation.Outcome.OK;
        boolean hasResult = answered && !operation.f().equals("append");
        for (TxnStep step :
                TxnStep.of(
                        operation.f(),
                        operation.key(),
                        hasResult ? operation.result() : operation.argument())) {
            Chain list = lists.getOrDefault(step.key(), Chain.EMPTY);
            if (!step.isRead()) {
                lists.put(step.key(), list.append(step.value()));
            } else if (answered && !list.holds(step.elements())) {
                return null;
            }
        }
        return lists;
    }
}
