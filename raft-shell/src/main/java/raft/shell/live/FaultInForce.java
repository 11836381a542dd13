package raft.shell.live;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;

/**
 * An active fault.
 *
 * @param words the command that injected it
 * @param outcome evidence for its effect
 * @param sinceNanos when it was injected, on the cluster's clock
 */
public record FaultInForce(
        String words, ActiveFault fault, FaultOutcome outcome, long sinceNanos) {}
