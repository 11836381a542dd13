package raft.harness.plan.episodes;

import raft.core.Effect;
import raft.harness.faults.FaultKind;

/** The leader's process is frozen. */
final class PauseInterruption extends SeparatingInterruption {
    PauseInterruption() {
        super(2, FaultKind.PAUSE_ONE, Effect.HIDES_SUCCESSOR);
    }
}
