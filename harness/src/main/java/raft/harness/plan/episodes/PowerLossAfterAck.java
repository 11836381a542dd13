package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence in which a follower loses power right after its answer, while its syncs are
 * slow.
 */
final class PowerLossAfterAck extends Episode {

    PowerLossAfterAck() {
        super(
                CoverageGoal.POWER_LOSS,
                EpisodeRequirements.MESSAGES.with(FaultKind.DISK_LOST_WRITES));
    }

    @Override
    void write(PlanBuilder plan) {
        int slow = plan.begin(FaultKind.DISK_SLOW, Target.NOT_LEADER);
        plan.hear(Cue.ACKNOWLEDGEMENT);
        int loss = plan.begin(FaultKind.DISK_LOST_WRITES, Target.SENDER);
        plan.end(slow);
        plan.end(loss);
        SharedFaultSequences.chase(plan, 1);
    }
}
