package raft.checker;

import org.jspecify.annotations.Nullable;

/**
 * What the check of one {@link Part} found. Outcomes are never compared with {@code equals}, so
 * they may contain arrays.
 */
@SuppressWarnings("ArrayRecordComponent")
sealed interface Outcome {
    /**
     * The part is linearizable.
     *
     * @param order one linearization as operation numbers; null if the check did not build one
     */
    record Fits(int @Nullable [] order) implements Outcome {}

    /**
     * The part is not linearizable.
     *
     * @param atEvent the completion at which the violation was found, as an index into {@link
     *     Part#events}; 0 if unknown
     * @param reason why the culprits contradict each other; null if the check found no culprits
     * @param culprits operations that contradict each other; may be empty. -1 stands for an
     *     operation that does not exist, such as the write of the initial value
     */
    record Impossible(int atEvent, @Nullable Contradiction reason, int[] culprits)
            implements Outcome {}

    /** A violation, in the form in which the verdict reports it. */
    record Accusation(Verdict.Explanation why) implements Outcome {}

    /**
     * The search stopped without a result. It ran out of time or memory, or {@link Race} switched
     * to another search.
     *
     * @param atEvent index in the part's events that the search had reached
     * @param openCount number of operations that were pending at that event
     * @param width number of states that the search was keeping
     */
    record GaveUp(int atEvent, int openCount, int width) implements Outcome {}
}
