package raft.checker;

import org.jspecify.annotations.Nullable;

/**
 * What the check of one {@link Part} found. Outcomes are never compared, so they may contain
 * arrays.
 */
@SuppressWarnings("ArrayRecordComponent")
sealed interface Outcome {
    /**
     * The part is linearizable.
     *
     * @param order one linearization as operation numbers; null if there was no need for it
     */
    record Fits(int @Nullable [] order) implements Outcome {}

    /**
     * The part is not linearizable.
     *
     * @param atEvent index in the part's events of the completion at which the violation was found;
     *     0 if unknown
     * @param reason why the culprits contradict each other; null if only a search found the
     *     violation
     * @param culprits operations that contradict each other; empty if only a search found the
     *     violation. -1 stands for an operation that does not exist, such as the write of the
     *     initial value
     */
    record Impossible(int atEvent, @Nullable Contradiction reason, int[] culprits)
            implements Outcome {}

    /** The violation is confirmed and explained. */
    record Accusation(Verdict.Explanation why) implements Outcome {}

    /**
     * The budget or the search's turn ended.
     *
     * @param atEvent index in the part's events that the search had reached
     * @param openCount number of operations that were open there
     * @param width number of configurations there
     */
    record GaveUp(int atEvent, int openCount, int width) implements Outcome {}
}
