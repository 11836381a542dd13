package raft.core;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads that a follower serves itself. The follower asks the leader for a read index, and serves
 * the reads once it has applied the log up to that index (thesis §6.4).
 *
 * <p>Only one request to the leader is in flight at a time. Reads that arrive in the meantime share
 * the next request, because an answer does not cover reads that arrived after its request was sent.
 */
final class ForwardedReads {
    private List<Long> waiting = new ArrayList<>();
    private List<Long> asked = List.of();
    private long token;
    private long askedNanos;

    /**
     * This node's commit index when it sent the request. The leader must not answer with a lower
     * index.
     */
    private long askedCommitIndex;

    /** Reads for which the leader has sent a read index, oldest first. */
    private final ArrayDeque<Confirmed> confirmed = new ArrayDeque<>();

    private record Confirmed(long requestId, long readIndex) {}

    void add(long requestId) {
        waiting.add(requestId);
    }

    int count() {
        return waiting.size() + asked.size() + confirmed.size();
    }

    boolean mayAsk() {
        return asked.isEmpty() && !waiting.isEmpty();
    }

    /** Notes that a request with {@code newToken} was sent for all waiting reads. */
    void asked(long newToken, long nowNanos, long commitIndex) {
        asked = waiting;
        waiting = new ArrayList<>();
        token = newToken;
        askedNanos = nowNanos;
        askedCommitIndex = commitIndex;
    }

    /**
     * Returns whether there has been no answer for {@code patienceNanos}. The request or its answer
     * may then have been lost.
     */
    boolean isOverdue(long nowNanos, long patienceNanos) {
        return !asked.isEmpty() && nowNanos - askedNanos >= patienceNanos;
    }

    /**
     * Notes that the same request is sent again, and returns its token. An answer to either copy is
     * enough.
     */
    long askedAgain(long nowNanos) {
        askedNanos = nowNanos;
        return token;
    }

    /** Returns which rule a leader's answer breaks, or null. */
    @Nullable String brokenRule(long answeredToken, long readIndex) {
        return asked.isEmpty() || answeredToken != token
                ? null
                : Invariants.brokenReadIndex(readIndex, askedCommitIndex);
    }

    void confirmed(long confirmedToken, long readIndex) {
        if (!asked.isEmpty() && confirmedToken == token) {
            String broken = Invariants.brokenReadIndex(readIndex, askedCommitIndex);
            if (broken != null) {
                throw new IllegalStateException(broken);
            }
            asked.forEach(requestId -> confirmed.addLast(new Confirmed(requestId, readIndex)));
            asked = List.of();
        }
    }

    /** Removes the reads that can be served now, and calls {@code idAndReadIndex} for each. */
    void serve(long appliedIndex, BiConsumer<Long, Long> idAndReadIndex) {
        while (!confirmed.isEmpty() && confirmed.peekFirst().readIndex <= appliedIndex) {
            Confirmed next = confirmed.removeFirst();
            idAndReadIndex.accept(next.requestId, next.readIndex);
        }
    }

    /** Returns all reads that were not served, oldest first. */
    List<Long> unserved() {
        List<Long> all = new ArrayList<>(confirmed.stream().map(Confirmed::requestId).toList());
        all.addAll(asked);
        all.addAll(waiting);
        return all;
    }
}
