package raft.harness.clients.zookeeper;

import com.google.common.collect.ImmutableMap;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.system.BlockingClients;
import raft.harness.system.ImageSource;
import raft.harness.system.Placement;
import raft.harness.system.Start;
import raft.harness.system.SystemClients;
import raft.harness.system.SystemUnderTest;
import raft.harness.system.network.ClientNetwork;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Apache ZooKeeper, version 3.5 or later.
 *
 * <p>Options: {@code version} is any version on Maven Central. {@code reads} is one of {@link
 * Reads}.
 */
public final class ZooKeeperSystem implements SystemUnderTest {
    private static final Set<String> FUNCTIONS = Set.of("read", "write", "cas");
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Pattern VERSION = Pattern.compile("3\\.([5-9]|\\d\\d)\\.\\d+");
    private static final int ELECTION_PORT = 7003;

    /**
     * The unit of ZooKeeper's timeouts. A follower that hears nothing from its leader for four
     * ticks starts an election.
     */
    private static final int TICK_MILLIS = 500;

    /** A transaction's ID has the epoch in its upper half. */
    private static final int EPOCH_SHIFT = 32;

    private final Path definition;
    private String version = "3.9.4";
    private Reads reads = Reads.LINEARIZABLE;

    /**
     * @param definition the folder with the image's Dockerfile
     */
    public ZooKeeperSystem(Path definition) {
        this.definition = definition;
    }

    @Override
    public String name() {
        return "zookeeper";
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void configure(Map<String, String> options) {
        options.forEach((name, value) -> {
            Optional<Reads> chosen = Reads.of(value);
            if (name.equals("version") && VERSION.matcher(value).matches()) {
                version = value;
            } else if (name.equals("reads") && chosen.isPresent()) {
                reads = chosen.get();
            } else {
                throw noOption(
                        name, value, "version=3.9.4 (3.5.0 or later) or reads=" + Reads.labels());
            }
        });
    }

    @Override
    public ImageSource image() {
        return new ImageSource.Folder("raftlab/zookeeper", definition, Map.of("VERSION", version));
    }

    @Override
    public Start start(Placement placement) {
        StringBuilder config = new StringBuilder();
        ImmutableMap.of(
                        "tickTime",
                        TICK_MILLIS,
                        "initLimit",
                        20,
                        "syncLimit",
                        4,
                        "dataDir",
                        Placement.DATA_FOLDER,
                        "clientPort",
                        Placement.CLIENT_PORT,
                        "admin.serverPort",
                        Placement.STATUS_PORT)
                .forEach((key, value) -> config.append(key + "=" + value + "\n"));
        List<String> members = List.copyOf(placement.addresses().keySet());
        for (int i = 0; i < members.size(); i++) {
            String address =
                    members.get(i).equals(placement.node())
                            ? "0.0.0.0"
                            : placement.address(members.get(i));
            config.append(
                    "server.%d=%s:%d:%d\n"
                            .formatted(i + 1, address, Placement.PEER_PORT, ELECTION_PORT));
        }
        String id = Integer.toString(members.indexOf(placement.node()) + 1);
        return new Start(List.of(), Map.of("CONFIG", config.toString(), "MY_ID", id));
    }

    @Override
    public SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink) {
        return clients(nodes, nowNanos, sink, ClientNetwork.real());
    }

    @Override
    public SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink,
            ClientNetwork network) {
        BlockingClients.Opener opener =
                (address, timeoutMillis) ->
                        new ZooKeeperSession(
                                network.equals(ClientNetwork.real())
                                        ? LibraryZnodes.open(address, timeoutMillis)
                                        : new JuteZnodes(network, address),
                                reads);
        return new BlockingClients(nodes, opener, sink, network);
    }

    @Override
    public String whyNoVirtualTime() {
        return "";
    }

    @Override
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        URI uri =
                URI.create(
                        "http://%s:%d/commands/srvr"
                                .formatted(
                                        address.getAddress().getHostAddress(), address.getPort()));
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofMillis(timeoutMillis)).build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> read(node, answer.body()));
    }

    /**
     * Reads the answer of the admin server. During an election, a node says only that it serves no
     * requests.
     */
    static NodeStatus read(String node, String body) {
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (JacksonException e) {
            return NodeStatus.unreachable(node);
        }
        if (!json.path("command").isString()) {
            return NodeStatus.unreachable(node);
        }
        JsonNode stats = json.path("server_stats");
        String role = stats.path("server_state").asString("candidate");
        long last = stats.path("last_processed_zxid").asLong(0);
        @Nullable String leader = role.equals("leader") ? node : null;
        return new NodeStatus(
                node, true, role, last >> EPOCH_SHIFT, leader, last, last, last, body);
    }

    @Override
    public boolean serves(String function) {
        return FUNCTIONS.contains(function);
    }
}
