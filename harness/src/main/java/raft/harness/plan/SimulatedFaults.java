package raft.harness.plan;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.EpisodeCatalogue;

import java.util.Map;
import java.util.Set;

/** Defines which faults the simulation supports. */
public final class SimulatedFaults {
    /** The default faults of a test, without the kinds that are not simulated. */
    public static final FaultChoice USUAL = FaultChoice.USUAL.within(impossible().keySet());

    /** Every kind of fault that the simulation supports. */
    public static final FaultChoice ALL = FaultChoice.parse("all").within(impossible().keySet());

    private SimulatedFaults() {}

    /** Returns why the simulation cannot inject this fault, or "" if it can. */
    public static String reason(FaultAction action) {
        return switch (action) {
            case FaultAction.Cut ignored -> "";
            case FaultAction.Flap ignored -> "";

            case FaultAction.HeldThreads _, FaultAction.FailedWrites _ ->
                    action.whyOnlyInVirtualTime();
            case FaultAction.Maintenance _ -> FaultAction.Maintenance.NEEDS_CLIENT;
            case FaultAction.HangingDisk _ -> FaultAction.HangingDisk.ONLY_OTHER_STORES;
            case FaultAction.ConnectionReset _ -> FaultAction.ConnectionReset.NEEDS_RELAY;
            case FaultAction.Packets ignored -> "";
            case FaultAction.Kill ignored -> "";
            case FaultAction.Stop ignored -> "";
            case FaultAction.Pause ignored -> "";
            case FaultAction.RollingRestart ignored -> "";
            case FaultAction.Clock ignored -> "";
            case FaultAction.CutFile _, FaultAction.OldFile _ -> FaultAction.ONLY_OTHER_STORES;
            case FaultAction.Disk ignored -> "";
            case FaultAction.CpuQuota ignored ->
                    "simulated nodes have no CPU to limit; use a pause or a slow disk instead";
            case FaultAction.MemoryLimit ignored ->
                    "simulated nodes share the memory of one process";
            case FaultAction.Membership ignored -> "";
            case FaultAction.RaftCommand ignored -> "";
            case FaultAction.AdminRequest _ -> "";
        };
    }

    /** Returns the unsupported kinds of faults, each with the reason. */
    public static Map<FaultKind, String> impossible() {
        return FaultKind.impossible(SimulatedFaults::reason);
    }

    /** Returns the kinds for a storm of our node. */
    public static Set<FaultKind> inStorms() {
        Set<FaultKind> kinds = ALL.kinds();
        kinds.addAll(EpisodeCatalogue.faultsOfScripts());
        kinds.removeAll(EpisodeCatalogue.FAULTS_OF_SOCKETS);

        // Its timers use the monotonic clock, so a jump starts no election.
        kinds.remove(FaultKind.CLOCK_JUMP_LEADER);
        return kinds;
    }
}
