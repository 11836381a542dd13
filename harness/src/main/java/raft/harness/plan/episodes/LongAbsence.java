package raft.harness.plan.episodes;

import raft.harness.faults.ClientPattern;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/** A node misses some terms, entries or time. Then the others depend on it, or it leads. */
final class LongAbsence extends Episode {
    LongAbsence() {
        super(
                CoverageGoal.NEW_LEADER,
                EpisodeRequirements.LEADER.with(FaultKind.PARTITION_ONE).paced());
    }

    @Override
    void write(PlanBuilder plan) {
        int away =
                plan.begin(
                        SharedFaultSequences.absence(plan),
                        plan.oneOf(Target.LEADER, Target.NOT_LEADER));
        int writes = plan.oneOf(1, 3, 10, 40);
        plan.setClients(away, writes >= 10 ? ClientPattern.BURST : ClientPattern.USUAL);
        new EventsMissedWhileAbsent(
                        writes,
                        plan.oneOf(0, 1, 2, 3),
                        writes >= 10 ? 0 : plan.oneOf(0, 0, 12),
                        false)
                .write(plan, away);
        switch (plan.random.nextInt(3)) {
            case 0 -> SharedFaultSequences.elect(plan, away);
            case 1 -> SharedFaultSequences.relyOn(plan, away);
            default -> SharedFaultSequences.bareMajority(plan, Target.LEADER);
        }
    }
}
