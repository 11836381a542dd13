package raft.harness.judge;

import java.util.Locale;
import java.util.stream.Stream;

/**
 * How a run ended, with the label and exit status of each outcome. The exit statuses are Jepsen's.
 *
 * <p>The outcomes are declared from best to worst. {@link Judgment#merge} and {@link CommandRecord}
 * rely on this order.
 */
public enum Outcome {
    /** The history is linearizable, and there is enough evidence to say so. */
    VALID("valid", 0),
    /** Nothing wrong was found, but too little was tested. */
    INSUFFICIENT_EVIDENCE("insufficient-evidence", 2),
    /** A check ran out of time or memory, or a violation is neither confirmed nor refuted. */
    UNKNOWN("unknown", 2),
    /** The harness or its environment failed. */
    ERROR("error", 255),
    /** The system under test is wrong, whatever else went wrong in the run. */
    VIOLATION("violation", 1);

    private final String label;
    private final int exitStatus;

    Outcome(String label, int exitStatus) {
        this.label = label;
        this.exitStatus = exitStatus;
    }

    /** Returns the outcome with this label, or ERROR if there is none. */
    public static Outcome of(String label) {
        return Stream.of(values())
                .filter(outcome -> outcome.label.equals(label))
                .findFirst()
                .orElse(ERROR);
    }

    /** Returns the best outcome with this exit status, or ERROR if there is none. */
    public static Outcome ofStatus(int status) {
        return Stream.of(values())
                .filter(outcome -> outcome.exitStatus == status)
                .findFirst()
                .orElse(ERROR);
    }

    /** Returns the name that is printed and written to results. */
    public String label() {
        return label;
    }

    /** Returns the verdict as the start of a line on the terminal. */
    public String heading() {
        return this == INSUFFICIENT_EVIDENCE
                ? "NOT ENOUGH EVIDENCE"
                : label.toUpperCase(Locale.ROOT);
    }

    /** Only {@link CommandRecord} may ask, because a command has more to weigh than one outcome. */
    public int exitStatus() {
        return exitStatus;
    }

    /** Returns whether the run has neither passed nor failed. */
    public boolean isInconclusive() {
        return this == INSUFFICIENT_EVIDENCE || this == UNKNOWN;
    }
}
