package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The followers lose their leader, and elect another. */
final class ElectionOperation extends RaftOperation {
    ElectionOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE),
                OperationPhase.CANDIDACY,
                OperationPhase.VOTED,
                OperationPhase.ELECTED);
    }

    @Override
    void begin(InterruptedOperationFaultIds faults) {
        FaultKind cut = faults.plan.pick(FaultKind.PARTITION_ONE, FaultKind.PARTITION_LEADER_MUTE);
        faults.straggler = faults.plan.begin(cut, Target.LEADER);
    }
}
