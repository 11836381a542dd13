package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

/**
 * A fault sequence that cuts a leader off right after a commit, and delays the first messages of
 * its successor.
 */
final class FailoverAfterCommit extends Episode {

    FailoverAfterCommit() {
        super(CoverageGoal.READ_AT_NEW_LEADER, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        for (int left = 2; left > 0; left--) {
            plan.hear(Cue.ACKNOWLEDGEMENT);
            SharedFaultSequences.depose(plan, FaultKind.PARTITION_LEADER_MUTE);
            FaultKind late =
                    plan.onceIn(3) ? FaultKind.PACKETS_LATE_IN : FaultKind.PACKETS_LATE_OUT;
            int fault = plan.add(late, Target.LEADER, plan.between(0.5, 1.2), Trigger.TIME);
            if (plan.cluster.isPaced()) {
                plan.setClients(fault, ClientPattern.PROBE);
            }
            plan.join(fault);
        }
    }
}
