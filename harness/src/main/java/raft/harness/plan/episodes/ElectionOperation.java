package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** The followers lose their leader, and elect another. */
final class ElectionOperation extends RaftOperation {
    ElectionOperation() {
        super(
                CoverageGoal.NEW_LEADER,
                Requirements.LEADER.with(FaultKind.PARTITION_ONE),
                Phase.CANDIDACY,
                Phase.VOTED,
                Phase.ELECTED);
    }

    @Override
    void begin(OutlineFaults faults) {
        FaultKind cut = faults.plan.pick(FaultKind.PARTITION_ONE, FaultKind.PARTITION_LEADER_MUTE);
        faults.straggler = faults.plan.begin(cut, Target.LEADER);
    }
}
