package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * A fault sequence in which an operator sends several requests at a bad moment: to a node that no
 * longer leads, about a follower that is away, or while an earlier request is open.
 */
final class UntimelyAdminRequests extends Episode {
    private final FaultKind request;

    /**
     * @param request one of the requests; the others are transfers
     */
    UntimelyAdminRequests(FaultKind request) {
        super(CoverageGoal.NEW_LEADER, EpisodeRequirements.LEADER.with(request).paced());
        this.request = request;
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        int slow =
                plan.onceIn(2)
                        ? plan.begin(
                                FaultKind.PACKETS_DELAY_LEADER,
                                Target.LEADER,
                                plan.parameter(plan.between(0.02, 0.1)))
                        : 0;
        int away =
                plan.begin(
                        plan.pick(FaultKind.KILL_ONE, FaultKind.PARTITION_ONE, FaultKind.PAUSE_ONE),
                        plan.oneOf(Target.LEADER, Target.NOT_LEADER));
        plan.setClients(away, ClientPattern.BURST);
        plan.idle(plan.between(0, 1));
        boolean returnsFirst = plan.onceIn(3);
        if (returnsFirst) {
            plan.end(away);
        }
        int count = plan.oneOf(2, 3, 4);
        int place = plan.random.nextInt(count);
        int change = 0;
        for (int i = 0; i < count; i++) {
            int asked = plan.begin(i == place ? request : FaultKind.RAFT_ASK_TRANSFER, Target.ANY);
            plan.like(asked, plan.onceIn(2) ? away : 0);
            change = i == place ? asked : change;
            plan.idle(plan.onceIn(2) ? 0 : plan.between(0, 0.3));
        }
        if (!returnsFirst) {
            plan.end(away);
        }
        plan.end(slow);
        SharedFaultSequences.settle(plan);
        plan.end(change);
    }

    @Override
    public String toString() {
        return "untimely " + request.label();
    }
}
