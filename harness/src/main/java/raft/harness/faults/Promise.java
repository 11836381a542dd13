package raft.harness.faults;

import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;

/** Something that a young store may not promise yet. A run can leave it out. */
public enum Promise {
    /** A read shows the latest write. */
    FRESH_READS,
    /** A node that restarts remembers its state. */
    DURABILITY,
    /** A majority that can communicate takes writes. */
    PROGRESS,
    /** Answers are right whatever the nodes' clocks show. A lease cannot promise that. */
    WRONG_CLOCKS;

    /** Returns whether a run that waives these promises must do without a kind of fault. */
    public static boolean ruleOut(Collection<Promise> waived, FaultKind kind) {
        return (waived.contains(DURABILITY) && kind.restarts())
                || (waived.contains(WRONG_CLOCKS) && kind.family() == FaultKind.Family.CLOCK);
    }

    /** The name in {@code --waive} and in files. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return label();
    }

    /** Returns the value of {@code --waive} for these promises. */
    public static String labels(Collection<Promise> promises) {
        return promises.stream().sorted().map(Promise::label).collect(Collectors.joining(","));
    }

    /**
     * @throws IllegalArgumentException with one sentence for the user
     */
    public static Promise ofLabel(String label) {
        for (Promise promise : values()) {
            if (promise.label().equals(label)) {
                return promise;
            }
        }
        throw new IllegalArgumentException(
                "'"
                        + label
                        + "' is not a guarantee; choose from fresh-reads, durability, progress and"
                        + " wrong-clocks");
    }
}
