package raft.harness.clients.etcd;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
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
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * antietcd, a small store in JavaScript that speaks a part of etcd's JSON protocol. The nodes run
 * with antietcd's settings for strict serializability.
 *
 * <p>{@link #configure} accepts one option, {@code version}, which chooses the version of the npm
 * package.
 */
public final class AntietcdSystem implements SystemUnderTest {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Path definition;
    private String version = "1.3.1";

    /** Addresses for clients. antietcd has only one port, which also reports the status. */
    private volatile Map<String, InetSocketAddress> addresses = Map.of();

    /**
     * @param definition the folder with the image's Dockerfile
     */
    public AntietcdSystem(Path definition) {
        this.definition = definition;
    }

    @Override
    public String name() {
        return "antietcd";
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public void configure(Map<String, String> options) {
        options.forEach((name, value) -> {
            if (!name.equals("version") || !value.matches("[0-9.]+")) {
                throw noOption(name, value, "for example version=1.1.4");
            }
            version = value;
        });
    }

    @Override
    public ImageSource image() {
        return new ImageSource.Folder("raftlab/antietcd", definition, Map.of("VERSION", version));
    }

    @Override
    public Start start(Placement placement) {
        String cluster =
                placement.addresses().entrySet().stream()
                        .map(e ->
                                e.getKey()
                                        + "=http://"
                                        + e.getValue()
                                        + ":"
                                        + Placement.CLIENT_PORT)
                        .collect(Collectors.joining(","));
        return new Start(
                List.of(
                        "/opt/node/run",
                        "/opt/node_modules/antietcd/antietcd-app.js",
                        "--port",
                        Integer.toString(Placement.CLIENT_PORT),
                        "--node_id",
                        placement.node(),
                        "--cluster_key",
                        placement.clusterId(),
                        "--cluster",
                        cluster,
                        "--data",
                        Placement.DATA_FOLDER + "/data.gz",
                        // With base64, a compare-and-set never matches in antietcd 1.3.1.
                        "--use_base64",
                        "0",
                        "--stale_read",
                        "0",
                        "--logs",
                        "cluster"),
                Map.of());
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
        addresses = Map.copyOf(nodes);
        return new EtcdClients(nodes, Map.of(), false, sink, network);
    }

    @Override
    public String whyNoVirtualTime() {
        return "";
    }

    @Override
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        InetSocketAddress only = addresses.getOrDefault(node, address);
        var request = Gateway.request(only, "/v3/maintenance/status", "{}", timeoutMillis);
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> read(node, answer.body()));
    }

    /** Reads the answer of {@code /v3/maintenance/status}. */
    static NodeStatus read(String node, String body) {
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (JacksonException e) {
            return NodeStatus.unreachable(node);
        }
        String role = json.path("raftState").asString("");
        if (role.isEmpty()) {
            return NodeStatus.unreachable(node);
        }
        @Nullable String leader =
                role.equals("candidate") ? null : json.path("leader").asString(null);
        return new NodeStatus(
                node, true, role, json.path("raftTerm").asLong(0), leader, 0, 0, 0, body);
    }

    @Override
    public boolean serves(String function) {
        return EtcdSystem.FUNCTIONS.contains(function);
    }
}
