package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

/**
 * Interrupts an operation with an operator's request for a second one, such as a leadership
 * transfer or the removal of a member. The request is about the node that the interruption targets.
 */
final class AdminRequestInterruption extends OperationInterruption {
    AdminRequestInterruption(FaultKind request) {
        super(
                3,
                request,
                request.family() == FaultKind.Family.MEMBERSHIP
                        ? new Effect[] {Effect.DISTURBS_PEER, Effect.CHANGES_MEMBERS}
                        : new Effect[] {Effect.DISTURBS_PEER});
    }

    /** A request needs a leader, and an operation that is still under way. */
    @Override
    boolean fits(InterruptedOperation interruptedOperation) {
        return interruptedOperation.phase != OperationPhase.DONE;
    }

    @Override
    void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        if (kind == FaultKind.RAFT_ASK_TRANSFER && faults.interruptedOperation.hitsLeader()) {
            faults.hit = faults.ask(kind, Target.NOT_LEADER);
            plan.unlike(faults.hit, faults.peer, faults.straggler);
        } else {
            faults.aimAtVictim(
                    faults.ask(kind, faults.role(faults.interruptedOperation.hitsLeader())));
        }
        plan.setClients(faults.hit, ClientPattern.PROBE);
        plan.idle(plan.between(0.2, 1));
        faults.speedUp();
        plan.end(faults.straggler);
        SharedFaultSequences.settle(plan);
    }

    @Override
    public String toString() {
        return kind.label();
    }
}
