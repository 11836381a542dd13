package raft.harness.real.netns;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterReport;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.HostCluster;
import raft.harness.system.SystemUnderTest;

import java.io.IOException;
import java.util.function.Consumer;

/** A cluster of processes of this machine, each in namespaces of its own. */
public final class LocalCluster extends HostCluster {

    private final LocalHosts hosts;

    private LocalCluster(LocalHosts hosts, Settings settings) throws IOException {
        super(hosts, settings);
        this.hosts = hosts;
    }

    /**
     * Starts the nodes, and waits until they answer.
     *
     * @throws IOException with one sentence for the user; the caller must then close the hosts
     */
    public static LocalCluster start(
            LocalHosts hosts,
            SystemUnderTest system,
            Forwarding.Mode mode,
            long startupMillis,
            Equipment equipment,
            Consumer<String> progress)
            throws IOException {
        LocalCluster cluster =
                new LocalCluster(
                        hosts,
                        new Settings(
                                system, null, startupMillis, Presence.LISTENS, mode, equipment));
        cluster.awaitForwarding();
        hosts.startNodes(equipment.eavesdropper());
        cluster.awaitStart(progress);
        return cluster;
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.LOCAL;
    }

    @Override
    public ClusterReport report() {
        return hosts.withHindrances(super.report(), exits());
    }

    @Override
    public boolean isHindered() {
        return super.isHindered() || hosts.hasMetLimit(exits());
    }
}
