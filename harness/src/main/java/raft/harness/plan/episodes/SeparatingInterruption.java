package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Target;

import java.util.Comparator;
import java.util.List;

/** Keeps the victim from the others with one fault; a leader until it has a successor. */
abstract class SeparatingInterruption extends OperationInterruption {
    SeparatingInterruption(int nodesMin, FaultKind kind, Effect... effects) {
        super(nodesMin, kind, effects);
    }

    @Override
    final void interrupt(InterruptedOperationFaultIds faults) {
        PlanBuilder plan = faults.plan;
        InterruptedOperation interruptedOperation = faults.interruptedOperation;
        FaultKind fault = kind(plan.cluster);
        faults.hitVictim(fault);
        plan.setClients(faults.hit, ClientPattern.PROBE);
        plan.release(faults.straggler);
        faults.speedUp();
        if (interruptedOperation.hitsLeader()
                && interruptedOperation.phase.isRound()
                && fault.family() == FaultKind.Family.PARTITION
                && faults.size >= 3) {
            faults.slowClockOf(Target.ANY);
            plan.like(faults.slowClock, faults.hit);
        }
        // The old answers must arrive before any news of the successor.
        int heldNews = faults.heldAnswers == 0 ? 0 : faults.holdMessagesTo(Target.ANY);
        plan.like(heldNews, faults.hit);
        if (interruptedOperation.hitsLeader()) {
            SharedFaultSequences.awaitSuccessor(plan);
        } else {
            plan.idle(plan.between(0.5, 1.5));
        }
        if (faults.heldAnswers != 0) {
            plan.end(faults.heldAnswers);
            plan.idle(2 * SharedFaultSequences.MOMENT);
            plan.end(heldNews);
        }
        plan.end(faults.hit);
    }

    /** The nodes disagree most just before the end. */
    @Override
    List<OperationPhase> byPromise(List<OperationPhase> phases) {
        return phases.reversed().stream()
                .sorted(Comparator.comparing(phase -> phase == OperationPhase.DONE))
                .toList();
    }
}
