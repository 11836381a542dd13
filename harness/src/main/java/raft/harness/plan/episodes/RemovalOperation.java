package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The leader is asked to remove a member, which is the operation's peer. */
abstract class RemovalOperation extends RaftOperation {
    RemovalOperation(int nodesMin, OperationPhase... phases) {
        super(
                CoverageGoal.MEMBER_REMOVED,
                EpisodeRequirements.LEADER.nodes(nodesMin).with(FaultKind.MEMBERSHIP_ASK_REMOVE),
                phases);
    }

    static void remove(InterruptedOperationFaultIds faults, Target member) {
        if (faults.interruptedOperation.phase.isRound()) {
            faults.slowDisks();
        }
        if (faults.interruptedOperation.has(OperationInterruption.Effect.LOSES_MEMORY)
                && faults.size >= 4) {
            faults.leaveOneBehind();
        }
        faults.peer = faults.ask(FaultKind.MEMBERSHIP_ASK_REMOVE, member);
    }
}
