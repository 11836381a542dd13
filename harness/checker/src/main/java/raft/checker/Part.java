package raft.checker;

import raft.checker.history.Value;

/**
 * A part of a history whose operations must be checked together. Operations are numbered in the
 * order of their invocations. Reads without an answer are left out, and so are failed operations,
 * except for a refused cas (one that did not find the expected value).
 *
 * @param name what the operations have in common, for example a key; NIL if the history is not
 *     split
 * @param events the invocations and completions in order. The invocation of operation n is stored
 *     as 2n, its completion as 2n + 1
 * @param invocations for each operation, the index of its invocation in the history's events
 * @param completions for each operation, the index of its completion, or -1 if the operation
 *     crashed (its outcome is unknown). A crashed operation may take effect at any later time, or
 *     never
 */
// Never compared, so it may contain arrays.
@SuppressWarnings("ArrayRecordComponent")
record Part(Value name, int[] events, int[] invocations, int[] completions) {
    int operationCount() {
        return invocations.length;
    }

    boolean crashed(int operation) {
        return completions[operation] < 0;
    }
}
