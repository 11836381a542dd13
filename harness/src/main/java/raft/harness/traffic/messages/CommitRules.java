package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import raft.harness.judge.Rules;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Checks the commit indexes that leaders send (§5.3, §5.4). */
final class CommitRules {
    private final Reading reading;
    private final Reigns reigns;
    private final Calibration calibration;

    /**
     * The highest index that some leader had the right to commit. A later leader may know it
     * although no message told it, for example from an earlier term of its own.
     */
    private long rightful = Rpc.NONE;

    /** The leader that has sent the highest commit index. */
    private @Nullable Reign furthest;

    /** See {@link Assumption.CommitQuorum}. */
    private final int quorumMax;

    private final boolean assumesLearners;

    CommitRules(Reading reading, Reigns reigns, Calibration calibration, Dialect dialect) {
        this.quorumMax =
                dialect.all(Assumption.CommitQuorum.class).stream()
                        .mapToInt(Assumption.CommitQuorum::size)
                        .min()
                        .orElse(Integer.MAX_VALUE);
        this.assumesLearners = !dialect.all(Assumption.Learners.class).isEmpty();
        this.reading = reading;
        this.reigns = reigns;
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
    void acknowledged(Reign reign, ObservedNode follower, long index) {
        if (!reigns.mayVote(follower)) {
            return;
        }
        reign.acknowledged.merge(follower, index, Math::max);
        long onMajority = Rpc.NONE;
        for (long held : reign.acknowledged.values()) {
            if (held > onMajority && hasQuorum(reign, held)) {
                onMajority = held;
            }
        }
        if (onMajority > rightful
                && reign.isInherited(onMajority)
                && reading.isOn(Aspect.COMMITS)) {
            reading.judged(Rules.COMMIT_RULE);
        }
        // An entry that every node has is safe, whatever its term.
        rightful =
                Math.max(
                        rightful,
                        reign.isInherited(onMajority)
                                ? heldBy(reign, reigns.voters.size())
                                : onMajority);
    }

    /**
     * A node that was never asked for a vote may be a voter that started late. It then counts for
     * the size of the quorum too.
     */
    private boolean hasQuorum(Reign reign, long index) {
        int holderCount = 1;
        int voterCount = reigns.voters.size();
        for (var follower : reign.acknowledged.entrySet()) {
            if (follower.getValue() >= index) {
                holderCount++;
                voterCount += reigns.voters.contains(follower.getKey()) ? 0 : 1;
            }
        }
        // Guessed learners, a guessed voter and half a quorum together would excuse any commit.
        boolean mayBeHalf =
                !assumesLearners || reigns.voters.containsAll(reign.acknowledged.keySet());
        return holderCount
                >= Math.min(mayBeHalf ? quorum(voterCount) : voterCount / 2 + 1, quorumMax);
    }

    /** Returns the highest index that so many nodes have, including the leader. */
    private static long heldBy(Reign reign, int count) {
        return count <= 1
                ? reign.highest
                : reign.acknowledged.values().stream()
                        .sorted(Comparator.reverseOrder())
                        .skip(count - 2L)
                        .findFirst()
                        .orElse(Rpc.NONE);
    }

    /**
     * @param continuesLog whether the append begins at the highest index that its leader has sent
     */
    void appends(Reign reign, Rpc append, boolean continuesLog) {
        keepsCommitted(reign, append);
        Rpc before = reign.committing;
        if (append.commit == Rpc.NONE) {
            return;
        }
        if (continuesLog) {
            calibration.sawCommit(append, rightful);
        }
        if (before != null && append.commit <= before.commit) {
            return;
        }
        reign.committing = append;
        Rpc best = furthest == null ? null : furthest.committing;
        if (best == null || append.commit > best.commit) {
            furthest = reign;
        }
        long index = calibration.committedIndex(append);
        if (!reading.isOn(Aspect.COMMITS) || reigns.majority() == 1) {
            // The nodes may have begun with a log, or with fewer members.
            rightful = Math.max(rightful, index);
            return;
        }
        reading.judged(Rules.COMMITTED_ON_MAJORITY);
        if (index > rightful) {
            tooEarly(reign, append, index);
        }
    }

    private void tooEarly(Reign reign, Rpc append, long index) {
        long count = 1 + reign.acknowledged.values().stream().filter(has -> has >= index).count();
        boolean counted = hasQuorum(reign, index);
        long entryTerm = reign.termAt(index);
        String words =
                counted
                        ? "%s leads term %d and committed index %d of %s by counting replicas"
                                .formatted(
                                        reign.leader,
                                        reign.term,
                                        index,
                                        entryTerm > 0 ? "term " + entryTerm : "an earlier term")
                        : "%s committed index %d in term %d, but only %d of the nodes had acknowledged it"
                                .formatted(reign.leader, index, reign.term, count);
        reading.found(
                counted ? Rules.COMMIT_RULE : Rules.COMMITTED_ON_MAJORITY,
                reign.leader,
                words,
                List.of(reign.first, append),
                needs(index == rightful + 1, Aspect.COMPLETE, Aspect.MEMBERS));
    }

    /** Compares the entries of an append with those that a leader of an earlier term committed. */
    private void keepsCommitted(Reign reign, Rpc append) {
        Reign earlier = furthest;
        Rpc committing = earlier == null ? null : earlier.committing;
        if (earlier == null
                || committing == null
                || earlier.term >= reign.term
                || append.prevIndex == Rpc.NONE) {
            return;
        }
        long committed = calibration.committedIndex(committing);
        for (long index = append.prevIndex; index <= Math.min(append.end(), committed); index++) {
            long has = reign.termAt(index);
            long had = earlier.termAt(index);
            boolean both = append.commit != Rpc.NONE && calibration.committedIndex(append) >= index;
            if (has > 0) {
                reading.judged(Rules.LEADER_COMPLETENESS);
            }
            if (has > 0 && both) {
                reading.judged(Rules.STATE_MACHINE_SAFETY);
            }
            if (has > 0 && (had > 0 ? has != had : has > earlier.term)) {
                reading.found(
                        both ? Rules.STATE_MACHINE_SAFETY : Rules.LEADER_COMPLETENESS,
                        reign.leader,
                        "%s leads term %d and has %san entry of term %d at index %d, where %s had committed another one in term %d"
                                .formatted(
                                        reign.leader,
                                        reign.term,
                                        both ? "committed " : "",
                                        has,
                                        index,
                                        earlier.leader,
                                        earlier.term),
                        List.of(committing, append),
                        needs(index == committed, Aspect.MEMORY));
                return;
            }
        }
    }

    /**
     * @param isClose whether the finding would vanish if the commit index were one lower
     */
    private static Aspect[] needs(boolean isClose, Aspect... others) {
        List<Aspect> all = new ArrayList<>(List.of(others));
        all.addAll(List.of(Aspect.LOGS, Aspect.COMMITS));
        if (isClose) {
            all.add(Aspect.EXACT_COMMITS);
        }
        return all.toArray(Aspect[]::new);
    }
}
