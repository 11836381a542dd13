package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The leader is asked to remove a member, which is the operation's peer. */
abstract class RemovalOperation extends RaftOperation {
    RemovalOperation(int nodesMin, Phase... phases) {
        super(
                CoverageGoal.MEMBER_REMOVED,
                Requirements.LEADER.nodes(nodesMin).with(FaultKind.MEMBERSHIP_ASK_REMOVE),
                phases);
    }

    static void remove(OutlineFaults faults, Target member) {
        if (faults.outline.phase.isRound()) {
            faults.slowDisks();
        }
        if (faults.outline.has(Interruption.Effect.LOSES_MEMORY) && faults.size >= 4) {
            faults.leaveOneBehind();
        }
        faults.peer = faults.ask(FaultKind.MEMBERSHIP_ASK_REMOVE, member);
    }
}
