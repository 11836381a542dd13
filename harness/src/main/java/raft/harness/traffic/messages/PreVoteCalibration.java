package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Learns what a request for a pre-vote says about its sender, from the candidacy that follows it.
 * Some programs name their present term there, some the next one, and some neither.
 */
final class PreVoteCalibration {

    private final Map<ObservedNode, Rpc> newest = new HashMap<>();

    /** A request whose term was that of the next candidacy, or one less. */
    private @Nullable Rpc example;

    private boolean namesNextTerm;
    private boolean namesLogEnd;

    void asks(Rpc request) {
        newest.put(request.from, request);
    }

    /** Takes a node's first request for a vote in a term. */
    void stands(Rpc candidacy) {
        Rpc request = newest.remove(candidacy.from);
        if (request == null || request.term <= 0 || request.life != candidacy.lifeWhenSeen) {
            return;
        }
        if (request.term == candidacy.term || request.term == candidacy.term - 1) {
            example = request;
            namesNextTerm |= request.term == candidacy.term;
            namesLogEnd |=
                    request.lastIndex > 1
                            && request.lastTerm > 0
                            && request.lastIndex == candidacy.lastIndex
                            && request.lastTerm == candidacy.lastTerm;
        }
    }

    /** Returns the highest term in which the sender can be, or {@link Rpc#NONE}. */
    long senderTerm(Rpc request) {
        return !isLikeExample(request) ? Rpc.NONE : namesNextTerm ? request.term - 1 : request.term;
    }

    boolean namesLogEnd(Rpc request) {
        return namesLogEnd && isLikeExample(request);
    }

    /** An answer without a flag would look like a request, but has other fields. */
    private boolean isLikeExample(Rpc request) {
        Rpc known = example;
        return known != null
                && request.term != Rpc.NONE
                && known.label.equals(request.label)
                && known.type.equals(request.type)
                && known.marks.keySet().containsAll(request.marks.keySet())
                && (known.lastIndex == Rpc.NONE) == (request.lastIndex == Rpc.NONE);
    }
}
