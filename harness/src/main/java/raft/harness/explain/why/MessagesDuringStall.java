package raft.harness.explain.why;

import java.util.List;

/**
 * The messages of one type on one link that continue while the cluster is stuck.
 *
 * @param all since the stall began, oldest first
 */
record MessagesDuringStall(List<SentMessage> all) {
    SentMessage last() {
        return all.getLast();
    }

    boolean repeats() {
        return all.size() >= StallPeriod.REPEATS_MIN;
    }
}
