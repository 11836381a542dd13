package raft.harness.virtual.sim.world;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The votes and acknowledgements that nodes sent, and the numbers of the heartbeats (rounds) that
 * they received. All of these are stored per term, because they are valid only in that term (Figure
 * 2).
 */
final class Promises {
    private final int nodeCount;

    /** Never iterated, so its order does not matter. */
    private final Map<Long, Term> terms = new HashMap<>();

    /** The term that was used last. Most messages are of the same term as the one before. */
    private Term last;

    /**
     * The promises of one term. Each array is indexed by the node's number.
     *
     * @param votes the candidate that each node voted for, or -1
     * @param acknowledged the highest index that each follower acknowledged
     * @param rounds the newest heartbeat round that reached each follower
     */
    private record Term(long number, int[] votes, long[] acknowledged, long[] rounds) {}

    Promises(int nodeCount) {
        this.nodeCount = nodeCount;
        this.last = terms.computeIfAbsent(0L, this::newTerm);
    }

    private Term of(long term) {
        if (last.number != term) {
            last = terms.computeIfAbsent(term, this::newTerm);
        }
        return last;
    }

    private Term newTerm(long number) {
        int[] votes = new int[nodeCount];
        Arrays.fill(votes, -1);
        return new Term(number, votes, new long[nodeCount], new long[nodeCount]);
    }

    void votePromised(long term, int voter, int candidate) {
        of(term).votes[voter] = candidate;
    }

    void indexAcknowledged(long term, int follower, long index) {
        of(term).acknowledged[follower] = Math.max(acknowledgedIndex(term, follower), index);
    }

    void roundHeard(long term, int follower, long round) {
        of(term).rounds[follower] = Math.max(heardRound(term, follower), round);
    }

    /** Returns the newest heartbeat round of this term that reached a follower, or 0. */
    long heardRound(long term, int follower) {
        return of(term).rounds[follower];
    }

    /** Returns whether the voter promised its vote of this term to the candidate. */
    boolean votedFor(long term, int voter, int candidate) {
        return of(term).votes[voter] == candidate;
    }

    /** Returns the highest index that a follower acknowledged in this term, or 0. */
    long acknowledgedIndex(long term, int follower) {
        return of(term).acknowledged[follower];
    }
}
