package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;

import java.util.Locale;

/**
 * A fault sequence in which an operator transfers leadership to a follower whose connection is
 * broken. The follower returns during the transfer, or is removed before or during it.
 */
final class TransferToAbsentNode extends Episode {
    /** The leader has noticed the absence after this many elections. */
    private static final double NOTICE = 0.1;

    enum Fate {
        RETURNS,
        REMOVED_BEFORE,
        REMOVED_DURING
    }

    private final Fate fate;

    TransferToAbsentNode(Fate fate) {
        super(CoverageGoal.NEW_LEADER, requirements(fate));
        this.fate = fate;
    }

    private static EpisodeRequirements requirements(Fate fate) {
        EpisodeRequirements paced = EpisodeRequirements.LEADER.paced();
        return fate == Fate.RETURNS
                ? paced.with(FaultKind.KILL_ONE, FaultKind.RAFT_ASK_TRANSFER)
                : paced.with(
                        FaultKind.KILL_ONE,
                        FaultKind.RAFT_ASK_TRANSFER,
                        FaultKind.MEMBERSHIP_ASK_REMOVE);
    }

    @Override
    boolean isDirected() {
        return true;
    }

    @Override
    void write(PlanBuilder plan) {
        int away = plan.begin(FaultKind.KILL_ONE, Target.NOT_LEADER);
        plan.setClients(away, ClientPattern.PROBE);
        plan.awaitAll(new Trigger.NewWrite(), plan.lapse(NOTICE));
        int removal = 0;
        if (fate == Fate.REMOVED_BEFORE) {
            removal = ask(plan, FaultKind.MEMBERSHIP_ASK_REMOVE, away);
            plan.idle(plan.between(0, 2 * NOTICE));
        }
        ask(plan, FaultKind.RAFT_ASK_TRANSFER, away);
        plan.idle(plan.between(0, NOTICE));
        ask(plan, FaultKind.RAFT_ASK_TRANSFER, away);
        if (fate == Fate.REMOVED_DURING) {
            removal = ask(plan, FaultKind.MEMBERSHIP_ASK_REMOVE, away);
        }
        plan.idle(fate == Fate.RETURNS ? 0 : plan.between(0, 1));
        plan.end(away);
        SharedFaultSequences.settle(plan);
        plan.end(removal);
    }

    private static int ask(PlanBuilder plan, FaultKind request, int away) {
        int asked = plan.begin(request, Target.ANY);
        plan.like(asked, away);
        return asked;
    }

    @Override
    public String toString() {
        return "absent successor, " + fate.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
