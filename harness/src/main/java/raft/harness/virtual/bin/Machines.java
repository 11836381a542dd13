package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;

import java.util.List;

/** The clocks and syncs of a cluster of programs. */
interface Machines {
    /** Returns why a fault of clocks or syncs is impossible, or "". */
    String whyNot(FaultAction action);

    /**
     * Runs the next step of such a fault's injection or healing. Returns null if another step is
     * needed.
     */
    @Nullable FaultOutcome turn(Event.FaultChange change, List<ProgramNode> nodes);

    void healAll();
}
