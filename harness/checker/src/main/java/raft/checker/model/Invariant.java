package raft.checker.model;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdTxn;
import raft.checker.history.Value;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The models that need no search for an order of the operations. Most demand less than
 * linearizability, as the checkers of Jepsen and Maelstrom do. The package {@code invariant} has
 * their checks.
 */
public enum Invariant {
    SET_FULL("free of lost and unexpected elements", "add broadcast read"),
    BOUNDED_COUNTER("free of reads outside the counter's bounds", "add read"),
    EVENTUAL_COUNTER("free of wrong final reads", "add read"),
    BANK("free of wrong totals and negative balances", "transfer read"),
    BANK_OVERDRAFT("free of wrong totals", "transfer read"),
    UNIQUE_IDS("free of duplicate IDs", "generate"),
    ETCD("consistent with etcd's revisions", String.join(" ", EtcdTxn.FUNCTIONS)),
    TOTAL_QUEUE("free of lost and unexpected elements", "enqueue dequeue");

    private static final Model WITHOUT_STEPS =
            Model.of(
                    "",
                    Value.NIL,
                    (state, operation) -> {
                        throw new IllegalArgumentException(
                                "this model judges only whole histories; use Checker.check");
                    });

    private final String promise;
    private final String functions;

    Invariant(String promise, String functions) {
        this.promise = promise;
        this.functions = functions;
    }

    /** Returns the invariant of a model, or null if the model is of another kind. */
    public static @Nullable Invariant of(Model model) {
        return model.step().equals(WITHOUT_STEPS.step()) ? named(model.name()) : null;
    }

    /** Returns the invariant with this {@link #label}, or null. */
    public static @Nullable Invariant named(String name) {
        return Stream.of(values()).filter(one -> one.label().equals(name)).findFirst().orElse(null);
    }

    /** Returns the invariants that demand less of the same operations than a model does. */
    public static List<Invariant> weakerThan(Model model) {
        if (model.equals(Models.COUNTER)) {
            return List.of(BOUNDED_COUNTER, EVENTUAL_COUNTER);
        }
        if (model.equals(Models.SET)) {
            return List.of(SET_FULL);
        }
        return of(model) == BANK ? List.of(BANK_OVERDRAFT) : List.of();
    }

    /** Returns the name that users type. It is also the name of the model. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Model model() {
        return WITHOUT_STEPS.withName(label());
    }

    /** Returns what a valid history is. */
    public String promise() {
        return promise;
    }

    /**
     * Returns whether the operations that an explanation shows are that violation by themselves.
     */
    public boolean hasSmallProofs() {
        return this == UNIQUE_IDS || hasTotal();
    }

    /** Returns whether the model's initial value is the total of all accounts. */
    boolean hasTotal() {
        return this == BANK || this == BANK_OVERDRAFT;
    }

    String[] functions() {
        return functions.split(" ", -1);
    }
}
