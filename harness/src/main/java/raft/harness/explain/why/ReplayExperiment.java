package raft.harness.explain.why;

/**
 * The result of a replay with one {@link Intervention}, or in real time. It is a line of {@value
 * #FILE}.
 *
 * @param subject the name of the fault that was left out, the worst loss that was allowed, or the
 *     node that printed its stacks; otherwise ""
 * @param hasFailed whether the replay has shown the same finding; false for a stack
 * @param stacks the thread dump, or ""
 */
public record ReplayExperiment(
        ReplayExperiment.Kind kind, String subject, boolean hasFailed, String stacks) {
    public static final String FILE = "experiments.jsonl";

    /** What was different in the replay. */
    public enum Kind {
        WITHOUT_FAULT,
        WITHOUT_DATA_LOSS,
        MILDER_LOSS,
        STACK_AT_SEND,
        STACK_AT_CHANGE,
        REAL_TIME,
        /** Real time lacked one of the faults, or its run ended in another way. */
        REAL_TIME_UNFINISHED
    }
}
