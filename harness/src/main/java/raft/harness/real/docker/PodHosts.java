package raft.harness.real.docker;

import raft.harness.real.docker.engine.Containers;
import raft.harness.real.host.Hosts;
import raft.harness.real.host.NodeHost;

import java.util.List;
import java.util.concurrent.ExecutorService;

/** The pods of a run, as hosts. */
final class PodHosts implements Hosts {
    private final Containers containers;
    private final List<NodeHost> all;
    private volatile boolean isClosed;
    private String whyLost = "";

    PodHosts(Containers containers) {
        this.containers = containers;
        this.all =
                containers.pods().stream()
                        .<NodeHost>map(pod -> new PodHost(containers, pod))
                        .toList();
    }

    @Override
    public List<NodeHost> all() {
        return all;
    }

    @Override
    public boolean isSpare(String node) {
        return containers.isSpare(node);
    }

    @Override
    public ExecutorService workers() {
        return containers.workers();
    }

    @Override
    public String whatItSaid(String node) {
        return containers.whatItSaid(node);
    }

    @Override
    public void close() {
        isClosed = true;
        containers.close();
    }

    /** A pod's shell ends only with its container, or with the connection to the engine. */
    @Override
    public synchronized String whyLost() {
        if (whyLost.isEmpty()
                && !isClosed
                && all.stream().anyMatch(host -> host.shell().hasEnded())) {
            whyLost = containers.engine().lossOfContainers();
        }
        return whyLost;
    }

    @Override
    public String whyNoRelay() {
        return containers.whyNoRelay();
    }
}
