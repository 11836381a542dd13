package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Program;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.host.Tool;
import raft.harness.real.launcher.Adjustment;
import raft.harness.real.launcher.Launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** In real time, the launcher changes the clocks and syncs of programs. */
final class RealMachines implements Machines {
    private final ProgramCluster cluster;
    private final Tool<Path> tools;
    private final Needs needs;
    private final ScaledClock clock;
    private final Map<ProgramNode, Launcher> launchers = new HashMap<>();
    private final Map<Event.FaultChange, Map<ProgramNode, Adjustment>> underWay = new HashMap<>();
    private final Map<Adjustment, FaultOutcome> outcomes = new HashMap<>();
    private final Set<Long> strobing = new HashSet<>();

    RealMachines(ProgramCluster cluster, Needs needs, ScaledClock clock) throws IOException {
        this.clock = clock;
        this.cluster = cluster;
        this.needs = needs;
        this.tools =
                needs.launcher()
                        ? FaultTools.find(cluster.remarks)
                        : Tool.missing(Needs.UNPREPARED);
        for (ProgramNode node : tools.value() == null ? List.<ProgramNode>of() : cluster.nodes) {
            launchers.put(
                    node,
                    new Launcher(Launcher.at(Files.createDirectories(folder(node))), needs)
                            .following(clock));
        }
    }

    private Path folder(ProgramNode node) {
        return cluster.settings
                .folder()
                .resolve("nodes/" + node.name() + "/launcher")
                .toAbsolutePath();
    }

    /** Returns the program as this node starts it. */
    Program program(ProgramNode node) {
        Program plain = cluster.settings.program();
        return tools.value() == null
                ? plain
                : plain.inside(
                        Launcher.words(
                                tools.get().resolve("launcher").toString(),
                                folder(node).toString(),
                                needs,
                                clock));
    }

    /** Returns why the clocks do not run fast although they should, or "". */
    String whyNotFast() {
        return !clock.isAdjustable()
                ? ""
                : launchers.values().stream()
                        .map(Launcher::whyNotFast)
                        .filter(why -> !why.isEmpty())
                        .findAny()
                        .orElse(tools.whyNot());
    }

    @Override
    public String whyNot(FaultAction action) {
        return action instanceof FaultAction.LostWrites
                ? "with --bin, a power loss needs the simulator (the extension 'steps'); in real"
                        + " time, use --run"
                : launchers.values().stream()
                        .map(launcher -> launcher.whyNot(action))
                        .findAny()
                        .orElse(tools.whyNot());
    }

    @Override
    public @Nullable FaultOutcome turn(Event.FaultChange change, List<ProgramNode> nodes) {
        try {
            if (!underWay.containsKey(change)) {
                begin(change, nodes);
            }
            List<FaultOutcome> found = new ArrayList<>();
            for (Map.Entry<ProgramNode, Adjustment> one :
                    Objects.requireNonNull(underWay.get(change)).entrySet()) {
                FaultOutcome outcome =
                        outcomes.containsKey(one.getValue())
                                ? outcomes.get(one.getValue())
                                : one.getValue().look(cluster.isRunning(one.getKey()));
                if (outcome == null) {
                    return null;
                }
                outcomes.put(one.getValue(), outcome);
                found.add(outcome);
            }
            finish(change, nodes);
            return Findings.all(found);
        } catch (IOException e) {
            return Findings.of(
                    FaultOutcome.Status.INDETERMINATE, "the ptrace shim failed: " + e.getMessage());
        }
    }

    private static boolean fails(FaultAction action) {
        return action instanceof FaultAction.DiskErrors || action instanceof FaultAction.FailedSync;
    }

    private void begin(Event.FaultChange change, List<ProgramNode> nodes) throws IOException {
        strobing.remove(change.fault.id());
        Map<ProgramNode, Adjustment> adjustments = new LinkedHashMap<>();
        for (ProgramNode node : nodes) {
            node.failingCount += !fails(change.fault.action()) ? 0 : change.inject ? 1 : -1;
            node.mayEnd |= node.failingCount > 0;
            adjustments.put(
                    node,
                    new Adjustment(
                            Objects.requireNonNull(launchers.get(node)),
                            node.name(),
                            change.fault.id(),
                            change.fault.action(),
                            change.inject));
        }
        underWay.put(change, adjustments);
    }

    private void finish(Event.FaultChange change, List<ProgramNode> nodes) {
        Objects.requireNonNull(underWay.remove(change)).values().forEach(outcomes::remove);
        if (change.inject && change.fault.action() instanceof FaultAction.ClockStrobe strobe) {
            strobing.add(change.fault.id());
            flipLater(change.fault.id(), strobe, false);
        }
        if (!change.inject && fails(change.fault.action())) {
            nodes.stream()
                    .filter(node -> node.killCount == 0 && !cluster.isRunning(node))
                    .forEach(cluster::start);
        }
    }

    private void flipLater(long fault, FaultAction.ClockStrobe strobe, boolean on) {
        cluster.later(
                strobe.periodMillis() * 500_000,
                new Event.Chore(() -> {
                    if (strobing.contains(fault)) {
                        strobe.nodes()
                                .forEach(name ->
                                        Objects.requireNonNull(launchers.get(cluster.named(name)))
                                                .flip(fault, strobe, on));
                        flipLater(fault, strobe, !on);
                    }
                }));
    }

    @Override
    public void healAll() {
        strobing.clear();
        launchers.values().forEach(Launcher::removeAll);
        cluster.nodes.forEach(node -> node.failingCount = 0);
    }
}
