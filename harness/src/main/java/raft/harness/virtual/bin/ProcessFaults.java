package raft.harness.virtual.bin;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.ProcessStates;
import raft.harness.cluster.Completion;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.plan.links.ActiveLinkFaults;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Injects and heals faults in a cluster of programs. A process needs time to start or end, so this
 * class checks the process every 10 ms. Link faults go to the {@link ProgramNetwork}.
 */
final class ProcessFaults {
    private static final long LOOK_EVERY_NANOS = 10_000_000;

    /** A program that still runs this long after SIGTERM is killed. */
    private static final long TERM_NANOS = 2_000_000_000;

    /**
     * Some kills are delayed until the program's next write to disk. If no write comes within this
     * time, the process is killed anyway.
     */
    private static final long SAVE_NANOS = 300_000_000;

    /** How long a process may take to stop or continue after its signal. */
    private static final long SIGNAL_NANOS = 2_000_000_000;

    private final ProgramCluster cluster;

    ProcessFaults(ProgramCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the kinds of faults that cannot be injected into these programs, and why. Kills,
     * stops and restarts count as impossible if the program would lose its state, unless {@code
     * killsAll} allows them.
     *
     * @param killsAll whether to kill programs even if they keep their state only in memory
     * @param ofMachines see {@link Machines#whyNot}
     */
    static Map<FaultKind, String> impossible(
            Abilities abilities, boolean killsAll, Function<FaultAction, String> ofMachines) {
        boolean forgets = !abilities.disk() && !killsAll;
        return FaultKind.impossible(action ->
                forgets && ends(action)
                        ? "the program does not say that it saves its state, so a"
                                + " kill could lose all data; '--faults kill' kills"
                                + " it anyway"
                        : reason(action, ofMachines));
    }

    private static boolean ends(FaultAction action) {
        return action instanceof FaultAction.Kill
                || action instanceof FaultAction.LostWrites
                || action instanceof FaultAction.Stop
                || action instanceof FaultAction.RollingRestart
                || action instanceof FaultAction.DiskErrors
                || action instanceof FaultAction.FailedSync;
    }

    private static String reason(FaultAction action, Function<FaultAction, String> ofMachines) {
        return switch (action) {
            case FaultAction.HeldThreads _, FaultAction.FailedWrites _ ->
                    action.whyOnlyInVirtualTime();
            case FaultAction.Maintenance _ -> FaultAction.Maintenance.NEEDS_CLIENT;
            case FaultAction.HangingDisk _ -> FaultAction.HangingDisk.ONLY_OTHER_STORES;
            case FaultAction.ConnectionReset _ -> FaultAction.ConnectionReset.NEEDS_RELAY;
            case FaultAction.PacketCorruption _ ->
                    "messages are lines of JSON, which arrive whole or not at all";
            case FaultAction.Cut _ -> "";
            case FaultAction.Flap _ -> "";
            case FaultAction.Packets _ -> "";
            case FaultAction.Kill _ -> "";
            case FaultAction.Stop _ -> "";
            case FaultAction.Pause _ -> "";
            case FaultAction.RollingRestart _ -> "";
            case FaultAction.LostWrites lost when lost.keptPercent() == 0 ->
                    ofMachines.apply(action);
            case FaultAction.Clock _, FaultAction.OfSyncs _ -> ofMachines.apply(action);
            case FaultAction.Disk _ ->
                    "the lab cannot damage the disks of programs started with --bin";
            case FaultAction.CpuQuota _, FaultAction.MemoryLimit _ ->
                    "the lab cannot limit the CPU or memory of programs started with --bin";
            case FaultAction.Membership _, FaultAction.RaftCommand _, FaultAction.AdminRequest _ ->
                    "Maelstrom's protocol has no admin requests";
        };
    }

    /**
     * Runs the next step of a fault's injection or healing. If more steps are needed, schedules the
     * next one.
     */
    void turn(Event.FaultChange change) {
        FaultAction action = change.fault.action();
        String reason = reason(action, cluster.machines()::whyNot);
        if (!reason.isEmpty()) {
            done(change, Status.SKIPPED, List.of(reason));
            return;
        }
        if (!ActiveLinkFaults.linksOf(action).isEmpty()) {
            done(
                    change,
                    Status.INSTALLED,
                    List.of(cluster.network.change(change.fault, change.inject)));
            return;
        }
        List<String> machines =
                action instanceof FaultAction.Clock clock
                        ? clock.nodes()
                        : action instanceof FaultAction.OfSyncs syncs ? syncs.nodes() : List.of();
        if (!machines.isEmpty()) {
            FaultOutcome outcome = cluster.machines().turn(change, named(machines));
            if (outcome == null) {
                cluster.later(LOOK_EVERY_NANOS, new Event.Change(change));
            } else {
                done(change, outcome.status(), outcome.evidence());
            }
            return;
        }
        boolean first = !change.begun;
        if (first) {
            change.begun = true;
            change.sinceNanos = cluster.nowNanos();
        }
        boolean over =
                switch (action) {
                    case FaultAction.Kill(List<String> names) ->
                            change.inject
                                    ? kill(named(names), first, change.sinceNanos)
                                    : start(named(names), first);
                    case FaultAction.LostWrites(List<String> names, int _) ->
                            change.inject
                                    ? losePower(change, named(names), first)
                                    : start(named(names), first);
                    case FaultAction.Stop(List<String> names) ->
                            change.inject
                                    ? stop(named(names), first, change.sinceNanos)
                                    : start(named(names), first);
                    case FaultAction.Pause(List<String> names) ->
                            pause(named(names), change.inject, first)
                                    || cluster.nowNanos() - change.sinceNanos > SIGNAL_NANOS;
                    case FaultAction.RollingRestart(List<String> names) ->
                            !change.inject || roll(change, named(names), first);
                    default -> true; // A link fault that names no link.
                };
        if (over) {
            done(
                    change,
                    status(change, cluster.nowNanos() - change.sinceNanos > SIGNAL_NANOS),
                    Stream.concat(evidence(action).stream(), change.evidence.stream()).toList());
        } else {
            cluster.later(LOOK_EVERY_NANOS, new Event.Change(change));
        }
    }

    /** Describes the current state of the processes. */
    private List<String> evidence(FaultAction action) {
        List<String> names =
                switch (action) {
                    case FaultAction.Kill kill -> kill.nodes();
                    case FaultAction.LostWrites lost -> lost.nodes();
                    case FaultAction.Stop stop -> stop.nodes();
                    case FaultAction.Pause pause -> pause.nodes();
                    case FaultAction.RollingRestart roll -> roll.nodes();
                    default -> List.of();
                };
        return named(names).stream().map(this::state).toList();
    }

    private String state(ProgramNode node) {
        if (!cluster.isRunning(node)) {
            return node + " has no process";
        }
        ProcessStates.Count count = cluster.states(node);
        if (count.stopped() == 0 || count.stopped() == count.all()) {
            return node + (count.stopped() == 0 ? "'s process is running" : "'s process is frozen");
        }
        return count.stopped() + " of " + node + "'s " + count.all() + " processes are frozen";
    }

    /**
     * Returns whether the state of the processes proves a change that is over.
     *
     * @param late whether it may be over only because the time is up. Otherwise a second look could
     *     mislead: a traced process often stops for a moment
     */
    private Status status(Event.FaultChange change, boolean late) {
        if (!(change.fault.action() instanceof FaultAction.Pause(List<String> names))) {
            return Status.INSTALLED;
        }
        List<ProgramNode> nodes = named(names);
        boolean hitNothing =
                change.inject && nodes.stream().allMatch(node -> cluster.states(node).all() == 0);
        return !hitNothing && (!late || nodes.stream().allMatch(this::isAsWanted))
                ? Status.INSTALLED
                : Status.INDETERMINATE;
    }

    /** Returns whether all processes of a paused node are stopped, or none of any other node. */
    private boolean isAsWanted(ProgramNode node) {
        ProcessStates.Count count = cluster.states(node);
        return count.stopped() == (node.pauseCount > 0 ? count.all() : 0);
    }

    private void done(Event.FaultChange change, Status status, List<String> evidence) {
        cluster.completions.addLast(
                new Completion.FaultChange(
                        change.fault.id(), change.inject, new FaultOutcome(status, evidence)));
    }

    private List<ProgramNode> named(List<String> names) {
        return names.stream().map(cluster::named).toList();
    }

    /** Kills processes. Returns false while a kill is still waiting for the next write to disk. */
    private boolean kill(List<ProgramNode> nodes, boolean first, long sinceNanos) {
        boolean late = cluster.nowNanos() - sinceNanos > SAVE_NANOS;
        for (ProgramNode node : nodes) {
            if (first) {
                node.killCount++;
            }
            boolean waits = first ? cluster.killAtSave(node) : !late;
            if (!waits && node.killCount > 0) {
                cluster.kill(node);
            }
        }
        return nodes.stream().noneMatch(node -> node.killCount > 0 && cluster.isRunning(node));
    }

    private boolean losePower(Event.FaultChange change, List<ProgramNode> nodes, boolean first) {
        boolean over = kill(nodes, first, change.sinceNanos);
        for (ProgramNode node : over ? nodes : List.<ProgramNode>of()) {
            change.evidence.add(
                    node
                            + (cluster.loseUnsynced(node)
                                    ? " lost what it had not synced"
                                    : " had synced all its data, or never syncs"));
        }
        return over;
    }

    /** Sends SIGTERM to processes. Returns false while one is still running. */
    private boolean stop(List<ProgramNode> nodes, boolean first, long sinceNanos) {
        if (first) {
            for (ProgramNode node : nodes) {
                node.killCount++;
                cluster.terminate(node);
            }
        }
        boolean late = cluster.nowNanos() - sinceNanos > TERM_NANOS;
        for (ProgramNode node : nodes) {
            if (cluster.isRunning(node) && late) {
                cluster.remarks.accept(
                        node
                                + " ignored SIGTERM for "
                                + TERM_NANOS / 1_000_000_000
                                + " s and was killed");
                cluster.kill(node);
            }
        }
        return nodes.stream().noneMatch(cluster::isRunning);
    }

    /** Starts nodes that no other fault keeps down. Returns false while one is still starting. */
    private boolean start(List<ProgramNode> nodes, boolean first) {
        for (ProgramNode node : nodes) {
            if (first) {
                node.killCount = Math.max(0, node.killCount - 1);
            }
            if (node.killCount == 0 && !cluster.isRunning(node)) {
                cluster.start(node);
            }
        }
        return !cluster.brokenRules().isEmpty()
                || nodes.stream().allMatch(node -> node.ready || node.killCount > 0);
    }

    /** Freezes or thaws processes. Returns false while one has not followed its signal. */
    private boolean pause(List<ProgramNode> nodes, boolean freezes, boolean first) {
        for (ProgramNode node : first ? nodes : List.<ProgramNode>of()) {
            if (freezes && node.pauseCount++ == 0) {
                cluster.freeze(node);
            } else if (!freezes && node.pauseCount > 0 && --node.pauseCount == 0) {
                cluster.thaw(node);
            }
        }
        return nodes.stream().allMatch(this::isAsWanted);
    }

    /** Restarts one node after another. Each node takes two phases: stop, then start. */
    private boolean roll(Event.FaultChange change, List<ProgramNode> nodes, boolean first) {
        List<ProgramNode> one = List.of(nodes.get(change.phase / 2));
        boolean over =
                change.phase % 2 == 0 ? stop(one, first, change.sinceNanos) : start(one, first);
        if (over) {
            change.phase++;
            change.begun = false;
        }
        return change.phase == 2 * nodes.size();
    }
}
