package raft.harness.traffic.messages;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.GoalCounts;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Counts the {@link CoverageGoal}s that the messages and states of one run show. No verdict rests
 * on it.
 */
final class CoverageGoalCounter {
    private static final int LONG_BACKLOG_ENTRIES = 20;

    private final GoalCounts counts = new GoalCounts();
    private final Set<ObservedNode> nodes = new HashSet<>();
    private final Set<ObservedNode> withSnapshot = new HashSet<>();
    private final Map<ObservedNode, Rpc> lastVotes = new HashMap<>();

    /** The commit index of each leader at its election; missing if nothing was committed then. */
    private final Map<ObservedNode, Long> commitsAtElection = new HashMap<>();

    private long leaderTerm;
    private long committed;
    private boolean hasRival;

    void reach(CoverageGoal goal) {
        counts.add(goal, 1);
    }

    private void reachIf(boolean happens, CoverageGoal goal) {
        if (happens) {
            reach(goal);
        }
    }

    /** Takes a message after its sender's state has been updated. */
    void sent(Rpc rpc) {
        nodes.add(rpc.from);
        committed = Math.max(committed, rpc.from.state.commit());
        if (rpc.cues.contains(Cue.NEW_LEADER)) {
            elected(rpc.from, rpc.term);
        }
        if (rpc.cues.contains(Cue.VOTE)) {
            lastVotes.put(rpc.from, rpc);
        }
        if (rpc.isAppend() && rpc.term != Rpc.NONE && rpc.term < leaderTerm && !hasRival) {
            hasRival = true;
            reach(CoverageGoal.TWO_LEADERS);
        }
    }

    /** Both a message and a report may show the same election. */
    void elected(ObservedNode leader, long term) {
        if (term > leaderTerm) {
            reachIf(withSnapshot.contains(leader), CoverageGoal.LEADS_AFTER_SNAPSHOT);
            reachIf(leaderTerm > 0 && term > leaderTerm + 1, CoverageGoal.FAILED_ELECTION);
            reachIf(
                    committed > 0 && leader.state.lastIndex() - committed >= LONG_BACKLOG_ENTRIES,
                    CoverageGoal.LONG_BACKLOG);
            leaderTerm = term;
            hasRival = false;
            // Without earlier commits, a read cannot miss anything.
            if (committed > 0 || leader.state.commit() > 0) {
                commitsAtElection.put(leader, leader.state.commit());
            }
        }
    }

    /** Takes a client's read at this node. */
    void read(ObservedNode node) {
        long term = node.termAsLeader();
        if (term >= 0 && term < leaderTerm) {
            reach(CoverageGoal.READ_AT_OLD_LEADER);
        } else if (term >= 0) {
            reachIf(
                    node.state.commit() == commitsAtElection.getOrDefault(node, -1L),
                    CoverageGoal.READ_AT_NEW_LEADER);
        }
    }

    void arrived(Rpc rpc) {
        NodeState receiver = rpc.to.state;
        if (rpc.carriesSnapshot()) {
            reach(CoverageGoal.SNAPSHOT);
            withSnapshot.add(rpc.to);
        } else if (rpc.kind == RpcKind.VOTE_REQUEST || rpc.kind == RpcKind.PRE_VOTE) {
            askedForVote(rpc, receiver);
        }
        if (rpc.isOfRaft() && rpc.term != Rpc.NONE && rpc.term < receiver.term()) {
            reach(CoverageGoal.OLD_MESSAGE);
            reachIf(
                    rpc.cues.contains(Cue.VOTE) && receiver.role().equals("candidate"),
                    CoverageGoal.OLD_VOTE);
            reachIf(
                    rpc.kind == RpcKind.APPEND_ANSWER && rpc.isYes() && rpc.to.termAsLeader() > 0,
                    CoverageGoal.OLD_ACKNOWLEDGEMENT);
        }
    }

    private void askedForVote(Rpc request, NodeState voter) {
        Rpc vote = lastVotes.get(request.to);
        if (vote != null && request.kind == RpcKind.VOTE_REQUEST && vote.term == request.term) {
            reachIf(
                    !vote.to.equals(request.from) && vote.lifeWhenSeen < request.to.life,
                    CoverageGoal.SECOND_CANDIDATE);
        }
        if (request.lastTerm > 0 && request.lastIndex > 0 && voter.lastTerm() > 0) {
            int byTerm = Long.compare(request.lastTerm, voter.lastTerm());
            int byLength = Long.compare(request.lastIndex, voter.lastIndex());
            reachIf(byTerm < 0 || (byTerm == 0 && byLength < 0), CoverageGoal.STALE_CANDIDATE);
            reachIf(byTerm * byLength < 0, CoverageGoal.LONGER_OLD_LOG);
        }
    }

    /** Returns a copy of the counts. */
    GoalCounts counts(DialectConfidence dialectConfidence) {
        GoalCounts all = new GoalCounts();
        all.addAll(counts);
        if (dialectConfidence.isOn(RulePrerequisite.LEADERS)) {
            all.watch(CoverageGoal.Need.MESSAGES);
        }
        if (nodes.stream().anyMatch(node -> node.state.lastTerm() > 0)) {
            all.add(
                    CoverageGoal.OVERWRITTEN,
                    nodes.stream().mapToLong(node -> node.state.overwriteCount()).sum());
        }
        if (dialectConfidence.isOn(RulePrerequisite.LOGS)
                && all.isWatched(CoverageGoal.OVERWRITTEN)) {
            all.watch(CoverageGoal.Need.LOGS);
        }
        return all;
    }
}
