package raft.harness.traffic.messages;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Finds out who votes after the members may have changed. Until then, no majority is counted.
 *
 * <p>A node has settled once it knows of a commit behind the change. If it stands for election
 * after that, it is a voter, because a learner never does.
 */
final class VoterEvidence {

    /** A leader that has sent a follower nothing for so long may not serve it at all. */
    private static final long RETRY_MILLIS_MAX = 15_000;

    private final DialectConfidence dialectConfidence;
    private final LeaderTerms leaderTerms;

    /** The faults that may still change the members. */
    private final Set<Long> faults = new HashSet<>();

    /** Why no majority is counted; "" if majorities are. */
    private String reason = "";

    private boolean hasChanged;
    private long highestIndex = Rpc.NONE;

    /** The change is at this index, or before it. */
    private long changeIndex = Rpc.NONE;

    private final Set<ObservedNode> settled = new HashSet<>();
    private final Set<ObservedNode> voters = new HashSet<>();

    // For each follower: the newest entries or snapshot for it, and the end of its newest success.
    private final Map<ObservedNode, Rpc> offers = new HashMap<>();
    private final Map<ObservedNode, Long> acknowledged = new HashMap<>();

    VoterEvidence(DialectConfidence dialectConfidence, LeaderTerms leaderTerms) {
        this.dialectConfidence = dialectConfidence;
        this.leaderTerms = leaderTerms;
    }

    void faultBegins(long fault) {
        faults.add(fault);
        changes("a fault changed the members", highestIndex);
    }

    void faultEnds(long fault) {
        if (faults.remove(fault)) {
            changes(reason, highestIndex);
        }
    }

    /** Notes that the entry at this index may change the members. It may be sent many times. */
    void entryChanges(String why, long index) {
        if (!hasChanged || index == Rpc.NONE || index > changeIndex) {
            changes(why, Math.max(index, highestIndex));
        }
    }

    private void changes(String why, long index) {

        hasChanged = true;
        reason = reason.isEmpty() ? why : reason;
        changeIndex = Math.max(changeIndex, index);
        dialectConfidence.stop(RulePrerequisite.MEMBERS, reason);
        settled.clear();
        voters.clear();
    }

    /** Takes an append or a snapshot. */
    void offers(Rpc request) {
        highestIndex = Math.max(highestIndex, request.end());
        if (request.hasEntries() || request.carriesSnapshot()) {
            offers.put(request.to, request);
        }
    }

    /**
     * Takes an append that a follower has accepted up to an index.
     *
     * @param committed the commit index in it
     */
    void accepts(Rpc append, long index, long committed) {
        acknowledged.put(append.to, index);
        if (hasChanged && faults.isEmpty() && Math.min(index, committed) > changeIndex) {
            settled.add(append.to);
            settled.add(append.from);
            voters.add(append.from);
            resumeIfKnown();
        }
    }

    /** Takes a request for a vote or a pre-vote. One without the change in its log may be old. */
    void stands(Rpc request) {
        if (settled.contains(request.from) && request.lastIndex > changeIndex) {
            voters.add(request.from);
            resumeIfKnown();
        }
    }

    /** More voters than the proven ones would need at least the same majority. */
    private void resumeIfKnown() {
        if (!reason.isEmpty()
                && settled.containsAll(leaderTerms.voters)
                && voters.size() / 2 + 1 >= leaderTerms.majority()
                && CommitRules.quorum(voters.size())
                        >= CommitRules.quorum(leaderTerms.voters.size())) {
            dialectConfidence.resume(RulePrerequisite.MEMBERS, reason);
            reason = "";
        }
    }

    boolean hasChanged() {
        return hasChanged;
    }

    boolean areVoters(Collection<ObservedNode> nodes) {
        return voters.containsAll(nodes);
    }

    /**
     * Returns whether one of these nodes lacks committed entries, although another one has kept
     * sending it entries or snapshots. Not even a learner may do that.
     */
    boolean isAnyLeftBehind(Collection<ObservedNode> nodes, long nowMillis) {
        return nodes.stream()
                .map(offers::get)
                .filter(Objects::nonNull)
                .anyMatch(offer ->
                        nowMillis - offer.millis < RETRY_MILLIS_MAX
                                && nodes.contains(offer.from)
                                && lacksCommitted(offer));
    }

    private boolean lacksCommitted(Rpc offer) {
        LeaderTerm leaderTerm = leaderTerms.of(offer.from, offer.term);
        Rpc committing = leaderTerm == null ? null : leaderTerm.committing;
        // The commit index may be a count.
        return committing != null
                && acknowledged.getOrDefault(offer.to, 0L) < committing.commit - 1;
    }
}
