package raft.harness.virtual.scheduled;

import raft.harness.cluster.ClusterReport;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.HostCluster;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.function.Consumer;

/** A cluster of unchanged programs in virtual time. The same seed and the same calls repeat it. */
public final class ScheduledCluster extends HostCluster {
    /** The name that a run's results use for such a cluster. */
    public static final String KIND = "virtual";

    private final ScheduledHosts hosts;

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
                                system, null, startupMillis, Presence.LISTENS, null, equipment));
        hosts.startNodes(equipment.eavesdropper());
        cluster.awaitStart(progress);
        return cluster;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public ClusterReport report() {
        return hosts.places().withHindrances(super.report(), exits());
    }

    @Override
    public void close() {
        hosts.stop();
        super.close();
    }
}
