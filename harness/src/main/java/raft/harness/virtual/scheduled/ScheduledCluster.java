package raft.harness.virtual.scheduled;

import raft.harness.clients.program.ClientSystem;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterReport;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Intervention;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.faults.GoalCounts;
import raft.harness.plan.Settings;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.HostCluster;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A cluster of unchanged programs in virtual time. The same seed and the same calls repeat it. */
public final class ScheduledCluster extends HostCluster {

    private final ScheduledHosts hosts;
    private final Set<Long> omittedFaults = new HashSet<>();

    private ScheduledCluster(ScheduledHosts hosts, Settings settings) throws IOException {
        super(hosts, settings);
        this.hosts = hosts;
    }

    /**
     * Starts the nodes, and waits until they answer.
     *
     * @throws IOException with one sentence for the user; the caller must then close the hosts
     */
    public static ScheduledCluster start(
            ScheduledHosts hosts,
            SystemUnderTest system,
            long startupMillis,
            Equipment equipment,
            Consumer<String> progress)
            throws IOException {
        var cluster =
                new ScheduledCluster(
                        hosts,
                        new Settings(
                                system,
                                null,
                                startupMillis,
                                system instanceof ClientSystem
                                        ? Presence.LISTENS
                                        : Presence.STATUS_PORT,
                                null,
                                equipment));
        hosts.startNodes(equipment.eavesdropper(), startupMillis);
        cluster.awaitStart(progress);
        return cluster;
    }

    /** Call it before the first fault. */
    public void intervene(Intervention intervention) {
        switch (intervention) {
            case Intervention.WithoutFault(long id) -> omittedFaults.add(id);
            case Intervention.WithoutDataLoss() ->
                    nodes().forEach(node -> hosts.host(node).power.keepUnsyncedData());
            case Intervention.MilderLoss(var worst) ->
                    nodes().forEach(node -> hosts.host(node).power.limitTo(worst));
            case Intervention.StackDump(var at) -> hosts.breakAt(at, hosts.date());
        }
    }

    @Override
    public void inject(ActiveFault fault) {
        if (!omits(fault, true)) {
            super.inject(fault);
        }
    }

    @Override
    public void heal(ActiveFault fault) {
        if (!omits(fault, false)) {
            super.heal(fault);
        }
    }

    private boolean omits(ActiveFault fault, boolean injects) {
        if (!omittedFaults.contains(fault.id())) {
            return false;
        }
        FaultOutcome skipped =
                Findings.of(FaultOutcome.Status.SKIPPED, "this replay leaves it out");
        complete(new Completion.FaultChange(fault.id(), injects, skipped));
        return true;
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.SCHEDULED;
    }

    @Override
    public GoalCounts innerGoals() {
        GoalCounts all = new GoalCounts();
        all.watch(CoverageGoal.Need.VIRTUAL_TIME);
        nodes().forEach(node -> all.addAll(hosts.host(node).goals));
        return all;
    }

    @Override
    public ClusterReport report() {
        return hosts.places()
                .withHindrances(super.report(), exits())
                .plus(Stream.empty(), hosts.notices());
    }

    @Override
    public boolean isHindered() {
        return super.isHindered() || hosts.places().hasMetLimit(exits());
    }

    @Override
    public void close() {
        hosts.stop();
        super.close();
    }
}
