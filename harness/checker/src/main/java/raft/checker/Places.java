package raft.checker;

import java.util.Arrays;

/**
 * Where each operation of a {@link Part} begins and ends.
 *
 * @param calls the index of each invocation in the part's events
 * @param returns the index of each completion in the part's events; {@link #NEVER} if the
 *     operation's outcome is unknown
 */
// Never compared, so it may contain arrays.
@SuppressWarnings("ArrayRecordComponent")
record Places(int[] calls, int[] returns) {
    static final int NEVER = Integer.MAX_VALUE;

    /** Computes the places from {@code events}, which has the format of {@link Part#events}. */
    static Places of(int[] events, int operationCount) {
        int[] calls = new int[operationCount];
        int[] returns = new int[operationCount];
        Arrays.fill(returns, NEVER);
        for (int i = 0; i < events.length; i++) {
            ((events[i] & 1) == 0 ? calls : returns)[events[i] >> 1] = i;
        }
        return new Places(calls, returns);
    }
}
