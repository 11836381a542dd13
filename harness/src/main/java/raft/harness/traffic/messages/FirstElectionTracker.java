package raft.harness.traffic.messages;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import raft.harness.cluster.ElectionProgress;

import java.util.List;

/**
 * Tracks the first election of a new cluster by its messages, and reports its {@link
 * ElectionProgress}.
 */
final class FirstElectionTracker {
    /** A few split votes are usual. */
    private static final int REQUESTS_MIN = 8;

    private static final long ANSWER_MILLIS = 1_000;
    private static final long OTHERS_PER_REQUEST = 2;

    /** The requests for votes on each link. */
    private final Multiset<List<ObservedNode>> requests = HashMultiset.create();

    private boolean isWon;
    private long lastRequestMillis;
    private long lastMillis;
    private long otherCount;

    void sent(Said said, Rpc rpc) {
        isWon |= rpc.isAppend();
        if (isWon) {
            return;
        }
        if (rpc.kind == RpcKind.VOTE_REQUEST || rpc.kind == RpcKind.PRE_VOTE) {
            requests.add(List.of(said.from, said.to));
            lastRequestMillis = said.millis;
        }
        lastMillis = said.millis;
        otherCount += rpc.isOfRaft() ? 0 : 1;
    }

    ElectionProgress progress() {
        if (isWon) {
            return ElectionProgress.WON;
        }
        // A leader whose appends the lab does not know ends the requests, and outnumbers them.
        boolean mayHaveLeader =
                lastMillis - lastRequestMillis > ANSWER_MILLIS
                        || otherCount > OTHERS_PER_REQUEST * requests.size();
        return !mayHaveLeader
                        && requests.entrySet().stream()
                                .anyMatch(link -> link.getCount() >= REQUESTS_MIN)
                ? ElectionProgress.FAILING
                : ElectionProgress.UNKNOWN;
    }
}
