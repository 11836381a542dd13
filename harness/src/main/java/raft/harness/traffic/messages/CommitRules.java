package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Checks the commit indexes that leaders send (§5.3, §5.4). */
final class CommitRules {
    private final DialectConfidence dialectConfidence;
    private final LeaderTerms leaderTerms;
    private final LogIndexCalibration calibration;

    /**
     * The highest index that some leader had the right to commit. A later leader may know it
     * although no message told it, for example from an earlier term of its own.
     */
    private long rightful = Rpc.NONE;

    /** The leader that has sent the highest commit index. */
    private @Nullable LeaderTerm furthest;

    /** See {@link DialectAssumption.CommitQuorum}. */
    private final int quorumMax;

    private final boolean assumesLearners;

    CommitRules(
            DialectConfidence dialectConfidence,
            LeaderTerms leaderTerms,
            LogIndexCalibration calibration,
            Dialect dialect) {
        this.quorumMax =
                dialect.all(DialectAssumption.CommitQuorum.class).stream()
                        .mapToInt(DialectAssumption.CommitQuorum::size)
                        .min()
                        .orElse(Integer.MAX_VALUE);
        this.assumesLearners = !dialect.all(DialectAssumption.Learners.class).isEmpty();
        this.dialectConfidence = dialectConfidence;
        this.leaderTerms = leaderTerms;
        this.calibration = calibration;
    }

    /**
     * Returns how many voters must have an entry that is committed. Half of four or six is enough,
     * because every majority that elects a leader includes one of them. Some libraries make use of
     * that.
     */
    static int quorum(int voterCount) {
        return voterCount <= 2 ? voterCount / 2 + 1 : Math.ceilDiv(voterCount, 2);
    }

    /** Returns the highest index that any node may count as committed. */
    long highest() {
        Rpc committing = furthest == null ? null : furthest.committing;
        return Math.max(rightful, committing == null ? Rpc.NONE : committing.commit);
    }

    /** Notes that a follower may have acknowledged the entries up to an index. */
    void acknowledged(LeaderTerm leaderTerm, ObservedNode follower, long index) {
        if (!leaderTerms.mayVote(follower)) {
            return;
        }
        leaderTerm.acknowledged.merge(follower, index, Math::max);
        long onMajority = Rpc.NONE;
        for (long held : leaderTerm.acknowledged.values()) {
            if (held > onMajority && hasQuorum(leaderTerm, held)) {
                onMajority = held;
            }
        }
        if (onMajority > rightful
                && leaderTerm.isInherited(onMajority)
                && dialectConfidence.isOn(RulePrerequisite.COMMITS)) {
            dialectConfidence.judged(Rules.COMMIT_RULE);
        }
        // An entry that every node has is safe, whatever its term.
        rightful =
                Math.max(
                        rightful,
                        leaderTerm.isInherited(onMajority)
                                ? heldBy(leaderTerm, leaderTerms.voters.size())
                                : onMajority);
    }

    /**
     * A node that was never asked for a vote may be a voter that started late. It then counts for
     * the size of the quorum too.
     */
    private boolean hasQuorum(LeaderTerm leaderTerm, long index) {
        int holderCount = 1;
        int voterCount = leaderTerms.voters.size();
        for (var follower : leaderTerm.acknowledged.entrySet()) {
            if (follower.getValue() >= index) {
                holderCount++;
                voterCount += leaderTerms.voters.contains(follower.getKey()) ? 0 : 1;
            }
        }
        // Guessed learners, a guessed voter and half a quorum together would excuse any commit.
        boolean mayBeHalf =
                !assumesLearners
                        || leaderTerms.voters.containsAll(leaderTerm.acknowledged.keySet());
        return holderCount
                >= Math.min(mayBeHalf ? quorum(voterCount) : voterCount / 2 + 1, quorumMax);
    }

    /** Returns the highest index that so many nodes have, including the leader. */
    private static long heldBy(LeaderTerm leaderTerm, int count) {
        return count <= 1
                ? leaderTerm.highest
                : leaderTerm.acknowledged.values().stream()
                        .sorted(Comparator.reverseOrder())
                        .skip(count - 2L)
                        .findFirst()
                        .orElse(Rpc.NONE);
    }

    /**
     * @param continuesLog whether the append begins at the highest index that its leader has sent
     */
    void appends(LeaderTerm leaderTerm, Rpc append, boolean continuesLog) {
        keepsCommitted(leaderTerm, append);
        Rpc before = leaderTerm.committing;
        if (append.commit == Rpc.NONE) {
            return;
        }
        if (continuesLog) {
            calibration.sawCommit(append, rightful);
        }
        if (before != null && append.commit <= before.commit) {
            return;
        }
        leaderTerm.committing = append;
        Rpc best = furthest == null ? null : furthest.committing;
        if (best == null || append.commit > best.commit) {
            furthest = leaderTerm;
        }
        long index = calibration.committedIndex(append);
        if (!dialectConfidence.isOn(RulePrerequisite.COMMITS) || leaderTerms.majority() == 1) {
            // The nodes may have begun with a log, or with fewer members.
            rightful = Math.max(rightful, index);
            return;
        }
        dialectConfidence.judged(Rules.COMMITTED_ON_MAJORITY);
        if (index > rightful) {
            tooEarly(leaderTerm, append, index);
        }
    }

    private void tooEarly(LeaderTerm leaderTerm, Rpc append, long index) {
        long count =
                1 + leaderTerm.acknowledged.values().stream().filter(has -> has >= index).count();
        boolean counted = hasQuorum(leaderTerm, index);
        long entryTerm = leaderTerm.termAt(index);
        String words =
                counted
                        ? "%s leads term %d and committed index %d of %s by counting replicas"
                                .formatted(
                                        leaderTerm.leader,
                                        leaderTerm.term,
                                        index,
                                        entryTerm > 0 ? "term " + entryTerm : "an earlier term")
                        : "%s committed index %d in term %d, but only %d of the nodes had acknowledged it"
                                .formatted(leaderTerm.leader, index, leaderTerm.term, count);
        dialectConfidence.found(
                counted ? Rules.COMMIT_RULE : Rules.COMMITTED_ON_MAJORITY,
                leaderTerm.leader,
                words,
                List.of(leaderTerm.first, append),
                needs(index == rightful + 1, RulePrerequisite.COMPLETE, RulePrerequisite.MEMBERS));
    }

    /** Compares the entries of an append with those that a leader of an earlier term committed. */
    private void keepsCommitted(LeaderTerm leaderTerm, Rpc append) {
        LeaderTerm earlier = furthest;
        Rpc committing = earlier == null ? null : earlier.committing;
        if (earlier == null
                || committing == null
                || earlier.term >= leaderTerm.term
                || append.prevIndex == Rpc.NONE) {
            return;
        }
        long committed = calibration.committedIndex(committing);
        for (long index = append.prevIndex; index <= Math.min(append.end(), committed); index++) {
            long has = leaderTerm.termAt(index);
            long had = earlier.termAt(index);
            boolean both = append.commit != Rpc.NONE && calibration.committedIndex(append) >= index;
            if (has > 0) {
                dialectConfidence.judged(Rules.LEADER_COMPLETENESS);
            }
            if (has > 0 && both) {
                dialectConfidence.judged(Rules.STATE_MACHINE_SAFETY);
            }
            if (has > 0 && (had > 0 ? has != had : has > earlier.term)) {
                dialectConfidence.found(
                        both ? Rules.STATE_MACHINE_SAFETY : Rules.LEADER_COMPLETENESS,
                        leaderTerm.leader,
                        "%s leads term %d and has %san entry of term %d at index %d, where %s had committed another one in term %d"
                                .formatted(
                                        leaderTerm.leader,
                                        leaderTerm.term,
                                        both ? "committed " : "",
                                        has,
                                        index,
                                        earlier.leader,
                                        earlier.term),
                        List.of(committing, append),
                        needs(index == committed, RulePrerequisite.MEMORY));
                return;
            }
        }
    }

    /**
     * @param isClose whether the finding would vanish if the commit index were one lower
     */
    private static RulePrerequisite[] needs(boolean isClose, RulePrerequisite... others) {
        List<RulePrerequisite> all = new ArrayList<>(List.of(others));
        all.addAll(List.of(RulePrerequisite.LOGS, RulePrerequisite.COMMITS));
        if (isClose) {
            all.add(RulePrerequisite.EXACT_COMMITS);
        }
        return all.toArray(RulePrerequisite[]::new);
    }
}
