package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.Cue;
import raft.harness.faults.Target;

import java.util.EnumSet;

/**
 * A fault sequence that hits the sender or the receiver of a Raft message right after that message.
 */
final class FaultAfterMessage extends Episode {

    FaultAfterMessage() {
        super(CoverageGoal.RESTART, EpisodeRequirements.MESSAGES);
    }

    @Override
    void write(PlanBuilder plan) {
        Cue cue = plan.oneOf(EnumSet.range(Cue.VOTE_REQUEST, Cue.SNAPSHOT).toArray(Cue[]::new));
        cue = cue == Cue.SNAPSHOT ? Cue.ACKNOWLEDGEMENT : cue;
        boolean isOfCalm = cue == Cue.ENTRIES || cue == Cue.ACKNOWLEDGEMENT || cue == Cue.COMMIT;
        int cut = isOfCalm ? 0 : plan.begin(SharedFaultSequences.cut(plan), Target.LEADER);
        if (cue == Cue.REJECTION) {
            plan.await(PlanBuilder.ELECTED);
            plan.end(cut);
            cut = 0;
        }
        plan.hear(cue);
        plan.fault(
                plan.onceIn(2)
                        ? SharedFaultSequences.crash(plan)
                        : SharedFaultSequences.anyOutage(plan),
                plan.onceIn(3) ? Target.RECEIVER : Target.SENDER,
                plan.onceIn(2) ? 0 : plan.between(0.3, 1.5));
        plan.end(cut);
        SharedFaultSequences.chase(plan, plan.oneOf(0, 1));
    }
}
