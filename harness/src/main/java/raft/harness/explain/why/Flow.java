package raft.harness.explain.why;

import java.util.List;

/**
 * The messages of one type on one link, which go on during a stall.
 *
 * @param all since the stall began, oldest first
 */
record Flow(List<Sent> all) {
    Sent last() {
        return all.getLast();
    }

    boolean repeats() {
        return all.size() >= Standstill.REPEATS_MIN;
    }
}
