package raft.harness.clients.program;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Offer;
import raft.harness.system.ImageSource;
import raft.harness.system.Placement;
import raft.harness.system.Start;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;

import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A store that the lab knows only through the user's client program. Somebody else starts its
 * nodes.
 */
public class ClientSystem implements SystemUnderTest {
    private final String name;
    protected final UserClient user;

    public ClientSystem(String name, UserClient user) {
        this.name = name;
        this.user = user;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ImageSource image() {
        throw new IllegalStateException(name + " has no image");
    }

    @Override
    public Start start(Placement placement) {
        throw new IllegalStateException("the lab does not start " + placement.node());
    }

    @Override
    public SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink) {
        return user.clients(nodes, sink);
    }

    @Override
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        return user.status(http, node, address, timeoutMillis);
    }

    @Override
    public boolean reportsRaftState() {
        return user.reportsRaftState();
    }

    @Override
    public String whyNoLeader() {
        return user.whyNoLeader();
    }

    @Override
    public String whyNoVirtualTime() {
        return "";
    }

    @Override
    public boolean serves(String function) {
        return Offer.ALL.has(function);
    }
}
