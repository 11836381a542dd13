package raft.harness.real.docker;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.protocol.ProtocolClients;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Transition;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.real.host.GuestOfNodes;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Access to containers that another process started, if their nodes speak our protocol. Closing
 * this object does not stop them.
 */
public final class GuestCluster extends GuestOfNodes {
    private final RunningCluster host;
    private final StatusProbe statuses;
    private final ProtocolClients clients;

    private final Inspection traces;

    /**
     * @param recorded the changes of the nodes on the host's timeline, or null to ask the nodes
     */
    public GuestCluster(RunningCluster host, @Nullable Inspection recorded) {
        this(
                host,
                recorded,
                new StatusProbe(ProtocolSystem.ofImage("attached"), host.http(), null));
    }

    private GuestCluster(RunningCluster host, @Nullable Inspection recorded, StatusProbe statuses) {
        super(statuses);
        this.traces = Objects.requireNonNullElse(recorded, statuses);
        this.host = host;
        this.statuses = statuses;
        this.clients = new ProtocolClients(host.clients(), this::nowNanos, this::complete);
    }

    @Override
    public ClusterKind kind() {
        return ClusterKind.DOCKER;
    }

    @Override
    public Host host() {
        return host.asHost();
    }

    @Override
    public List<String> nodes() {
        return host.nodes();
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        return traces.transitions(after, timeoutMillis);
    }

    @Override
    public void invoke(Invocation invocation) {
        clients.invoke(invocation);
    }

    @Override
    public void close() {
        clients.close();
        statuses.close();
    }
}
