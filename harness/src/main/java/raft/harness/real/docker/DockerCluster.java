package raft.harness.real.docker;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.SlowStep;
import raft.harness.faults.Needs;
import raft.harness.real.docker.engine.Cleaner;
import raft.harness.real.docker.engine.Containers;
import raft.harness.real.docker.engine.DockerOptions;
import raft.harness.real.docker.engine.Engine;
import raft.harness.real.docker.engine.EngineException;
import raft.harness.real.docker.engine.Images;
import raft.harness.real.docker.engine.Pod;
import raft.harness.real.host.Equipment;
import raft.harness.real.host.Forwarding;
import raft.harness.real.host.HostCluster;
import raft.harness.system.ImageSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * A cluster of one to nine initial members, and up to nine spare nodes. Each node has its own pod
 * of two containers. The pods share a network that belongs only to this run.
 */
public final class DockerCluster extends HostCluster {

    private final Containers containers;

    /**
     * Starts a cluster whose clocks can be changed, and waits until every node answers.
     *
     * @param runFolder folder for the nodes' logs, {@code nodes/<id>/node.log}
     * @param progress receives one sentence about each step that takes time
     * @throws EngineException if the cluster does not start; everything but the logs is removed
     *     again
     */
    public static DockerCluster start(
            DockerOptions options, Path runFolder, Consumer<String> progress)
            throws EngineException {
        return start(options, new Equipment(Needs.ALL.onlyClocks(), ""), null, runFolder, progress);
    }

    /**
     * @param forwarding null if the nodes need no forwarded ports
     */
    public static DockerCluster start(
            DockerOptions options,
            Equipment equipment,
            Forwarding.@Nullable Mode forwarding,
            Path runFolder,
            Consumer<String> progress)
            throws EngineException {
        Engine engine = Engine.connect();
        Containers containers = null;
        try {
            Cleaner.cleanStale(engine).forEach(report -> progress.accept(report.words()));
            Images.Ready images = Images.ensure(engine, options.system().image(), progress);
            containers = new Containers(engine, options, equipment, images, runFolder);
            try (var _ = new SlowStep("starting the containers", progress)) {
                containers.start(forwarding != null);
            }
            DockerCluster cluster = new DockerCluster(containers, options, equipment, forwarding);
            cluster.awaitStart(progress);
            return cluster;
        } catch (IOException | RuntimeException e) {
            // Clear the interrupt flag, or it would abort the cleanup too.
            boolean interrupted = Thread.interrupted();
            equipment.eavesdropper().close();

            if (containers != null) {
                containers.close();
            } else {
                engine.close();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
                throw new EngineException("interrupted before the cluster was up", e);
            }
            throw engine.explain(e);
        }
    }

    private DockerCluster(
            Containers containers,
            DockerOptions options,
            Equipment equipment,
            Forwarding.@Nullable Mode forwarding)
            throws IOException {
        super(
                new PodHosts(containers),
                new Settings(
                        options.system(),
                        options.credentials(),
                        options.startupTimeoutMillis(),
                        forwarding != null
                                ? Presence.LISTENS
                                : options.system().image() instanceof ImageSource.Deployed
                                        ? Presence.ACCEPTS
                                        : Presence.STATUS_PORT,
                        forwarding,
                        equipment));
        this.containers = containers;
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.DOCKER;
    }

    /** Returns a node's pod, for tests that check the containers themselves. */
    public Pod pod(String node) {
        return containers.pods().stream()
                .filter(pod -> pod.node().equals(node))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such node: " + node));
    }
}
