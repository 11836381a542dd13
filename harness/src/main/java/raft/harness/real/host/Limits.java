package raft.harness.real.host;

import raft.harness.faults.FaultOutcome;

/**
 * Limits the processor time and memory of one node, and proves each change. If several faults set a
 * limit, the lowest one applies.
 */
public interface Limits {
    FaultOutcome limitCpu(long fault, int percent);

    FaultOutcome restoreCpu(long fault);

    FaultOutcome limitMemory(long fault, long headroomBytes);

    FaultOutcome restoreMemory(long fault);

    /** Restores the original limits. */
    FaultOutcome restoreAll();
}
