package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Checks the rules for the entries that one node has acknowledged, or committed as a leader: it
 * must keep them (§5.3), and must not vote for an older log (§5.4.1). A later leader may replace
 * them, as far as its log differs.
 */
final class AckedEntryRules {
    /** An accepted append. A heartbeat does not count, because some programs never check one. */
    private static final class Held {
        final LeaderTerm leaderTerm;
        final long index;
        final Rpc request;
        final Rpc answer;

        /** A shorter append of the same term that the node accepted later. */
        @Nullable Rpc shorter;

        int rejectionCount;

        Held(LeaderTerm leaderTerm, long index, Rpc request, Rpc answer) {
            this.leaderTerm = leaderTerm;
            this.index = index;
            this.request = request;
            this.answer = answer;
        }
    }

    private final ObservedNode node;
    private final DialectConfidence dialectConfidence;
    private final LeaderTerms leaderTerms;
    private final NodesAllowedToLoseState durabilityExpectations;
    private final LogIndexCalibration calibration;
    private @Nullable Held held;

    /** What the node has last committed as a leader. Its append stands for both messages. */
    private @Nullable Held committed;

    /** The terms in which a message that can change the log has reached the node. */
    private final TreeSet<Long> reachedBy = new TreeSet<>();

    /** The highest index up to which the node may have replaced its log by a snapshot. */
    private long compactable = Rpc.NONE;

    /** The term of the newest snapshot that has reached the node. */
    private long snapshotTerm = Rpc.NONE;

    AckedEntryRules(
            ObservedNode node,
            DialectConfidence dialectConfidence,
            LeaderTerms leaderTerms,
            NodesAllowedToLoseState durabilityExpectations,
            LogIndexCalibration calibration) {
        this.node = node;
        this.dialectConfidence = dialectConfidence;
        this.leaderTerms = leaderTerms;
        this.durabilityExpectations = durabilityExpectations;
        this.calibration = calibration;
    }

    /** Notes the arrival of a leader's message. */
    void reached(Rpc message, long term) {
        if (reachedBy.size() > LeaderTerms.TERMS_MAX) {
            committed = null;
        }
        if (held != null
                && term > held.leaderTerm.term
                && reachedBy.size() > LeaderTerms.TERMS_MAX) {
            held = null;
        }
        if (held == null && reachedBy.size() > LeaderTerms.TERMS_MAX) {
            reachedBy.pollFirst();
        }
        reachedBy.add(term);
        if (message.mentionsSnapshot) {
            // Many programs replace the whole log by a snapshot.
            snapshotTerm = Math.max(snapshotTerm, term);
        }
    }

    void mayCompact(long index) {
        compactable = Math.max(compactable, index);
    }

    long compactable() {
        return compactable;
    }

    /** Notes the commit index in an append of the node itself. */
    void commits(LeaderTerm leaderTerm, long index, Rpc append) {
        if (index > 0
                && index <= leaderTerm.highest
                && (committed == null || leaderTerm.term >= committed.leaderTerm.term)) {
            committed = new Held(leaderTerm, index, append, append);
        }
    }

    /** A leader may commit what only its followers have saved, so a restart releases it. */
    private @Nullable Held committedBefore(Rpc message) {
        Held known = committed;
        return known != null && known.answer.life == message.lifeWhenSeen ? known : null;
    }

    /** Checks the vote or the candidacy of a former leader against what it has committed. */
    private void keepsCommitted(Rpc request, Rpc own, long term) {
        Held known = committedBefore(own);
        long index =
                known == null || known.leaderTerm.term >= request.term
                        ? Rpc.NONE
                        : kept(known, own, term);
        long entryTerm =
                known == null || index == Rpc.NONE ? 0 : known.leaderTerm.leastTermAt(index);
        if (known == null
                || entryTerm == 0
                || request.lastTerm == Rpc.NONE
                || !isOlder(request, index, entryTerm)) {
            return;
        }
        boolean stands = request.equals(own);
        List<RulePrerequisite> needs =
                new ArrayList<>(
                        List.of(
                                RulePrerequisite.VOTES,
                                RulePrerequisite.LOGS,
                                RulePrerequisite.CANDIDATES,
                                RulePrerequisite.COMPLETE,
                                RulePrerequisite.COMMITS));
        if (!isOlder(request, index - 1, known.leaderTerm.leastTermAt(index - 1))) {
            needs.add(RulePrerequisite.EXACT_COMMITS);
        }
        dialectConfidence.found(
                stands ? Rules.ACKNOWLEDGED_ARE_KEPT : Rules.UP_TO_DATE,
                node,
                "%s had committed an entry of term %d at index %d as the leader, but in term %d %s ends with term %d at index %d"
                        .formatted(
                                node,
                                entryTerm,
                                index,
                                request.term,
                                stands ? "its log" : "it voted for " + request.from + ", whose log",
                                request.lastTerm,
                                request.lastIndex),
                stands ? List.of(known.request, own) : List.of(known.request, request, own),
                needs.toArray(RulePrerequisite[]::new));
    }

    /** Returns whether a candidate's log is surely older than one with this entry. */
    private boolean isOlder(Rpc request, long index, long entryTerm) {
        boolean isShorter =
                request.lastIndex != Rpc.NONE && calibration.mostLastIndex(request) < index;
        return request.lastTerm < entryTerm || (request.lastTerm == entryTerm && isShorter);
    }

    void accepts(LeaderTerm leaderTerm, Rpc request, long index, Rpc answer) {
        Held before = held;
        if (before != null
                && request.term == before.leaderTerm.term
                && request.prevIndex == kept(before, answer, request.term)) {
            dialectConfidence.judged(
                    Rules.ACKNOWLEDGED_ARE_KEPT); // A node that had lost the entry would refuse.
        }
        if (before != null
                && durabilityExpectations.bind(before.answer, answer)
                && (leaderTerm.term < before.leaderTerm.term
                        || (leaderTerm.term == before.leaderTerm.term && index <= before.index))) {
            if (leaderTerm.term == before.leaderTerm.term && index < before.index && index > 0) {
                before.shorter = request;
            }
        } else if (request.hasEntries() && index > request.prevIndex) {
            held = new Held(leaderTerm, index, request, answer);
            committed =
                    committed != null && committed.leaderTerm.term >= leaderTerm.term
                            ? committed
                            : null;
            reachedBy.headSet(leaderTerm.term).clear();
        }
    }

    /**
     * Returns the index up to which the node must have its acknowledged entries when it writes a
     * message in a term, or {@link Rpc#NONE}.
     */
    private long kept(Held known, Rpc message, long term) {
        if (term < known.leaderTerm.term
                || snapshotTerm >= known.leaderTerm.term
                || leaderTerms.of(known.leaderTerm.term).size() != 1
                || !durabilityExpectations.bind(known.answer, message)) {
            return Rpc.NONE;
        }
        long index = known.index;
        for (long later : reachedBy.subSet(known.leaderTerm.term, false, term, true)) {
            List<LeaderTerm> leaders = leaderTerms.of(later);
            index =
                    Math.min(
                            index,
                            leaders.size() == 1
                                    ? known.leaderTerm.sharedWith(leaders.getFirst())
                                    : Rpc.NONE);
        }
        return index;
    }

    /**
     * Checks the node's own request for votes. Only the leader of the term before can have reached
     * it since.
     */
    void stands(Rpc request) {
        keepsCommitted(request, request, request.term - 1);
        keepsAcknowledged(request, request.term - 1);
    }

    /**
     * Checks its request for pre-votes. A node may write that, accept entries in the same term, and
     * only then send it. So it proves nothing without a restart in between.
     *
     * @param term the highest one in which the node can be
     */
    void asksPreVote(Rpc request, long term) {
        if (held != null && NodesAllowedToLoseState.restartedBetween(held.answer, request)) {
            keepsAcknowledged(request, term);
        }
    }

    private void keepsAcknowledged(Rpc request, long term) {
        Held known = held;
        long index = known == null ? Rpc.NONE : kept(known, request, term);
        if (known == null || index == Rpc.NONE || request.lastIndex == Rpc.NONE) {
            return;
        }
        if (dialectConfidence.isOn(RulePrerequisite.CANDIDATES)) {
            dialectConfidence.judged(Rules.ACKNOWLEDGED_ARE_KEPT);
        }
        long entryTerm = known.leaderTerm.leastTermAt(index);
        if (calibration.mostLastIndex(request) < index) {
            lost(
                    known,
                    index,
                    "now its log ends at index " + request.lastIndex,
                    List.of(request),
                    RulePrerequisite.CANDIDATES);
        } else if (request.lastTerm != Rpc.NONE && request.lastTerm < entryTerm) {
            String now =
                    "now its last entry has term %d, and the acknowledged one had term %d"
                            .formatted(request.lastTerm, entryTerm);
            lost(known, index, now, List.of(request), RulePrerequisite.CANDIDATES);
        }
    }

    /** Checks a vote that the node grants. */
    void grants(Rpc request, Rpc vote) {
        keepsCommitted(request, vote, request.term);
        Held known = held;
        if (known == null
                || known.leaderTerm.term >= request.term
                || request.lastTerm == Rpc.NONE) {
            return;
        }
        long index = kept(known, vote, request.term);
        long entryTerm = index == Rpc.NONE ? 0 : known.leaderTerm.leastTermAt(index);
        if (entryTerm > 0) {
            dialectConfidence.judged(Rules.UP_TO_DATE);
        }
        if (entryTerm > 0 && isOlder(request, index, entryTerm)) {
            dialectConfidence.found(
                    Rules.UP_TO_DATE,
                    node,
                    "%s had acknowledged an entry of term %d at index %d%s, but in term %d it voted for %s, whose log ends with term %d at index %d"
                            .formatted(
                                    node,
                                    entryTerm,
                                    index,
                                    NodesAllowedToLoseState.killed(known.answer, vote),
                                    request.term,
                                    request.from,
                                    request.lastTerm,
                                    request.lastIndex),
                    List.of(known.request, known.answer, request, vote),
                    RulePrerequisite.VOTES,
                    RulePrerequisite.LOGS,
                    RulePrerequisite.CANDIDATES,
                    RulePrerequisite.COMPLETE);
        }
    }

    /**
     * Checks a rejection of an append whose previous entry the node has acknowledged.
     *
     * @param meansMismatch whether the program may reject for no other reason. Otherwise it may
     *     just be busy, so the loss needs a visible cause and a second rejection
     */
    void rejects(Rpc request, Rpc answer, boolean meansMismatch) {
        Held known = held;
        if (known == null
                || request.term != known.leaderTerm.term
                || answer.term != request.term
                || request.prevIndex == Rpc.NONE
                || request.prevIndex > kept(known, answer, request.term)
                // A follower may reject a request that begins inside its snapshot.
                || request.prevIndex < compactable + (meansMismatch ? 0 : 1)
                // It may have rejected the request before it got the entries.
                || request.seenAt < known.answer.seenAt) {
            return;
        }
        long has = known.leaderTerm.termAt(request.prevIndex);
        if (has > 0 && request.prevTerm != Rpc.NONE && has != request.prevTerm) {
            if (meansMismatch) {
                dialectConfidence.found(
                        Rules.LOG_MATCHING,
                        request.from,
                        "%s acknowledged an entry of term %d at index %d, but its leader %s then sent the term %d for this index"
                                .formatted(
                                        node,
                                        has,
                                        request.prevIndex,
                                        request.from,
                                        request.prevTerm),
                        List.of(known.request, known.answer, request, answer),
                        RulePrerequisite.LEADERS);
            }
            return;
        }
        boolean hasCause =
                known.shorter != null
                        || NodesAllowedToLoseState.restartedBetween(known.answer, answer);
        if (meansMismatch || (hasCause && ++known.rejectionCount >= 2)) {
            String now = "now says that it does not have index " + request.prevIndex;
            lost(known, known.index, now, List.of(request, answer), RulePrerequisite.LOGS);
        }
    }

    private void lost(
            Held known, long index, String now, List<Rpc> shown, RulePrerequisite needed) {
        List<Rpc> proof = new ArrayList<>(List.of(known.request, known.answer));
        proof.addAll(shown);
        Rpc shorter = known.shorter;
        String cause = "";
        if (shorter != null) {
            proof.add(shorter);
        }
        // After a restart, the shorter append may have filled an empty log.
        if (shorter != null
                && !NodesAllowedToLoseState.restartedBetween(known.answer, shown.getLast())) {
            cause = ", after it accepted an older append that ends at index " + shorter.end();
        }
        dialectConfidence.found(
                Rules.ACKNOWLEDGED_ARE_KEPT,
                node,
                "%s had acknowledged index %d in term %d%s, but %s%s"
                        .formatted(
                                node,
                                index,
                                known.leaderTerm.term,
                                NodesAllowedToLoseState.killed(known.answer, shown.getLast()),
                                now,
                                cause),
                proof,
                RulePrerequisite.LOGS,
                RulePrerequisite.COMPLETE,
                needed);
    }
}
