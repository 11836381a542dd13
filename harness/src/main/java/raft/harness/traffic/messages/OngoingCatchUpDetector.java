package raft.harness.traffic.messages;

import java.util.HashMap;
import java.util.Map;

/**
 * Detects a leader that is still bringing a follower up to date. The paper allows it to move by one
 * entry in each heartbeat, which can take longer than the lab waits for a write.
 */
final class OngoingCatchUpDetector {
    private static final long PAUSE_MILLIS_MAX = 10_000;

    /** Each new leader makes a step or two, also in a cluster that gets nowhere. */
    private static final int STEPS_MIN = 4;

    /** Where the appends of one leader to one follower have begun. */
    private static final class Search {
        final LeaderTerm leaderTerm;
        long lowest;

        /** The highest beginning since the lowest one. */
        long highest;

        int stepCount;

        Search(LeaderTerm leaderTerm, long index) {
            this.leaderTerm = leaderTerm;
            this.lowest = index;
            this.highest = index;
        }
    }

    private final Map<ObservedNode, Search> searches = new HashMap<>();
    private long lastStepMillis = Rpc.NONE;

    void appends(LeaderTerm leaderTerm, Rpc append) {
        long index = append.prevIndex;
        Search search = searches.get(append.to);
        if (index < 0) {
            return;
        }
        // Behind these entries, an acknowledgement lets the leader commit.
        long old = Math.max(append.commit, leaderTerm.first.prevIndex);
        if (search == null || !search.leaderTerm.equals(leaderTerm) || index >= old) {
            searches.put(append.to, new Search(leaderTerm, index));
        } else if (index < search.lowest || index > search.highest) {
            search.lowest = Math.min(search.lowest, index);
            search.highest = index;
            lastStepMillis = ++search.stepCount >= STEPS_MIN ? append.millis : lastStepMillis;
        }
    }

    boolean isUnderWay(long nowMillis) {
        return lastStepMillis != Rpc.NONE && nowMillis - lastStepMillis < PAUSE_MILLIS_MAX;
    }
}
