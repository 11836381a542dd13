package raft.harness.real.docker;

import raft.harness.clients.protocol.ProtocolClients;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.Invocation;
import raft.harness.real.docker.engine.RunningCluster;
import raft.harness.real.host.GuestOfNodes;

import java.util.List;

/**
 * Access to containers that another process started, if their nodes speak our protocol. Closing
 * this object does not stop them.
 */
public final class GuestCluster extends GuestOfNodes {
    private final RunningCluster host;
    private final StatusProbe statuses;
    private final ProtocolClients clients;

    public GuestCluster(RunningCluster host) {
        this(host, new StatusProbe(ProtocolSystem.ofImage("attached"), host.http(), null));
    }

    private GuestCluster(RunningCluster host, StatusProbe statuses) {
        super(statuses);
        this.host = host;
        this.statuses = statuses;
        this.clients = new ProtocolClients(host.clients(), this::nowNanos, this::complete);
    }

    @Override
    public String kind() {
        return "docker";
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
    public void invoke(Invocation invocation) {
        clients.invoke(invocation);
    }

    @Override
    public void close() {
        clients.close();
        statuses.close();
    }
}
