package raft.harness.plan.episodes;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.MessageTrigger;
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
        MessageTrigger messageTrigger =
                plan.oneOf(
                        EnumSet.range(MessageTrigger.VOTE_REQUEST, MessageTrigger.SNAPSHOT)
                                .toArray(MessageTrigger[]::new));
        messageTrigger =
                messageTrigger == MessageTrigger.SNAPSHOT
                        ? MessageTrigger.ACKNOWLEDGEMENT
                        : messageTrigger;
        boolean isOfCalm =
                messageTrigger == MessageTrigger.ENTRIES
                        || messageTrigger == MessageTrigger.ACKNOWLEDGEMENT
                        || messageTrigger == MessageTrigger.COMMIT;
        int cut = isOfCalm ? 0 : plan.begin(SharedFaultSequences.cut(plan), Target.LEADER);
        if (messageTrigger == MessageTrigger.REJECTION) {
            plan.await(PlanBuilder.ELECTED);
            plan.end(cut);
            cut = 0;
        }
        plan.hear(messageTrigger);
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
