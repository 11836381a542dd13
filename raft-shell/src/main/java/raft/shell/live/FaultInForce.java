package raft.shell.live;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;

/**
 * A fault of the shell's own cluster, as 'heal' needs it.
 *
 * @param words the command that injected it
 * @param outcome evidence for its effect
 */
public record FaultInForce(String words, ActiveFault fault, FaultOutcome outcome) {}
