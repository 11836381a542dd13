package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.Collections;
import java.util.Set;

/**
 * A node starts with a damaged file. It may refuse to run; if it runs, it must not serve wrong data
 * as the leader.
 */
final class DamagedFile extends Episode {
    static final Set<FaultKind> KINDS =
            Sets.immutableEnumSet(
                    FaultKind.DISK_BIT_FLIP,
                    FaultKind.DISK_LOG_END,
                    FaultKind.DISK_LOG_MISSING,
                    FaultKind.DISK_FILE_CUT,
                    FaultKind.DISK_FILE_OLD);

    DamagedFile() {
        super(CoverageGoal.RESTART, EpisodeRequirements.NONE.nodes(3).paced());
    }

    @Override
    public boolean isPossibleOn(ClusterCapabilities cluster) {
        return super.isPossibleOn(cluster) && !Collections.disjoint(cluster.faults(), KINDS);
    }

    @Override
    void write(PlanBuilder plan) {
        int damage =
                plan.add(plan.pick(KINDS.toArray(FaultKind[]::new)), Target.ANY, 0, Trigger.TIME);
        plan.setClients(damage, ClientPattern.PROBE);
        plan.join(damage);
        if (EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE).areMetBy(plan.cluster)) {
            SharedFaultSequences.audit(plan, damage);
        }
    }
}
