package raft.harness.clients.etcd;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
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
import tools.jackson.databind.node.ObjectNode;

import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * etcd, version 3.4 or later, usually with three or five members.
 *
 * <p>The option {@code reads} is {@code linearizable} (the default) or {@code serializable}. A
 * member answers serializable reads from its own data, without asking the others. During a
 * partition such reads can be stale, which the lab reports as a violation. {@code fsync=off} starts
 * etcd with {@code --unsafe-no-fsync}, and {@code version} names a release to use in place of
 * Debian's.
 */
public final class EtcdSystem implements SystemUnderTest {
    static final Set<String> FUNCTIONS = Set.of("read", "write", "cas", "delete");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Path definition;
    private final Map<String, String> peerUrls = new ConcurrentHashMap<>();
    private boolean serializableReads;
    private boolean syncs = true;
    private String wantedVersion = "";
    private volatile String version = "";

    /** Member ID to node name, collected from the members' own answers. */
    private final Map<String, String> nodesById = new ConcurrentHashMap<>();

    /**
     * @param definition the folder with the image's Dockerfile
     */
    public EtcdSystem(Path definition) {
        this.definition = definition;
    }

    @Override
    public String name() {
        return "etcd";
    }

    /** Version that the members reported. */
    @Override
    public String version() {
        return version;
    }

    @Override
    public void configure(Map<String, String> options) {
        options.forEach((name, value) -> {
            if (name.equals("reads") && value.matches("linearizable|serializable")) {
                serializableReads = value.equals("serializable");
            } else if (name.equals("fsync") && value.matches("on|off")) {
                syncs = value.equals("on");
            } else if (name.equals("version") && value.matches("3\\.[0-9]+\\.[0-9]+")) {
                wantedVersion = value;
            } else {
                throw noOption(
                        name,
                        value,
                        "reads=linearizable or reads=serializable, fsync=off, or"
                                + " version=3.4.16");
            }
        });
    }

    @Override
    public ImageSource image() {
        return new ImageSource.Folder(
                "raftlab/etcd",
                definition,
                wantedVersion.isEmpty() ? Map.of() : Map.of("ETCD_VERSION", wantedVersion));
    }

    @Override
    public Start start(Placement placement) {
        String peers =
                placement.addresses().entrySet().stream()
                        .map(e -> e.getKey() + "=" + url(e.getValue(), Placement.PEER_PORT))
                        .collect(Collectors.joining(","));
        // The status port is a second listener of the same server, so that status requests never
        // queue behind client connections.
        String clientUrls =
                url("0.0.0.0", Placement.CLIENT_PORT) + "," + url("0.0.0.0", Placement.STATUS_PORT);
        peerUrls.put(placement.node(), url(placement.address(), Placement.PEER_PORT));
        return new Start(
                List.of(
                        "sh",
                        "-c",
                        "state=new; [ ! -e "
                                + Placement.DATA_FOLDER
                                + "/.joins ] || state=existing; exec \"$0\" \"$@\""
                                + " --initial-cluster-state=$state"
                                + (syncs ? "" : " --unsafe-no-fsync"),
                        "/usr/bin/etcd",
                        "--name=" + placement.node(),
                        "--data-dir=" + Placement.DATA_FOLDER + "/etcd",
                        "--listen-peer-urls=" + url("0.0.0.0", Placement.PEER_PORT),
                        "--initial-advertise-peer-urls="
                                + url(placement.address(), Placement.PEER_PORT),
                        "--listen-client-urls=" + clientUrls,
                        "--advertise-client-urls="
                                + url(placement.address(), Placement.CLIENT_PORT),
                        "--initial-cluster=" + peers,
                        "--initial-cluster-token=" + placement.clusterId(),
                        "--logger=zap"),
                Map.of());
    }

    private static String url(String host, int port) {
        return "http://" + host + ":" + port;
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
        return new EtcdClients(nodes, peerUrls, serializableReads, sink, network);
    }

    @Override
    public String whyNoVirtualTime() {
        return "";
    }

    @Override
    public CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis) {
        var request = Gateway.request(address, "/v3/maintenance/status", "{}", timeoutMillis);
        var variables =
                HttpRequest.newBuilder(request.uri().resolve("/debug/vars"))
                        .timeout(Duration.ofMillis(timeoutMillis))
                        .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .thenApply(answer -> read(node, answer.statusCode(), answer.body()))
                .thenCombine(
                        http.sendAsync(variables, HttpResponse.BodyHandlers.ofString()),
                        (status, answer) -> withRaftState(status, answer.body()));
    }

    @Override
    public boolean reportsRaftState() {
        return true;
    }

    /**
     * Adds Raft's own state, from {@code /debug/vars}. The maintenance status alone would not do:
     * it has the term of the last applied entry, so a new leader seems to lead an old term.
     */
    NodeStatus withRaftState(NodeStatus status, String variables) {
        JsonNode raft;
        try {
            raft = JSON.readTree(variables).path("raft.status");
        } catch (JacksonException e) {
            raft = JSON.createObjectNode();
        }
        if (!status.reachable() || !raft.path("raftState").isString()) {
            return new NodeStatus(
                    status.node(),
                    status.reachable(),
                    status.role(),
                    status.term(),
                    status.leader(),
                    status.commitIndex(),
                    status.appliedIndex(),
                    status.lastIndex(),
                    List.of(),
                    null,
                    status.json(),
                    true);
        }
        String role =
                switch (raft.path("raftState").asString()) {
                    case "StateLeader" -> "leader";
                    case "StateCandidate" -> "candidate";
                    case "StatePreCandidate" -> "pre-candidate";
                    default -> "follower";
                };
        long term = raft.path("term").asLong(0);
        long commit = raft.path("commit").asLong(0);
        String leader = member(raft.path("lead"));
        ObjectNode json = (ObjectNode) JSON.readTree(status.json());
        json.put("role", role)
                .put("term", term)
                .put("votedFor", member(raft.path("vote")))
                .put("commitIndex", commit)
                .putNull("lastIndex");
        return new NodeStatus(
                status.node(),
                true,
                role,
                term,
                leader,
                commit,
                Math.min(commit, status.appliedIndex()),
                commit,
                json.toString());
    }

    /**
     * Returns the node of a member ID in hexadecimal digits; null for nobody, or while the ID is
     * unknown.
     */
    private @Nullable String member(JsonNode id) {
        String digits = id.asString("0");
        return digits.matches("[0-9a-f]{1,16}")
                ? nodesById.get(Long.toUnsignedString(Long.parseUnsignedLong(digits, 16)))
                : null;
    }

    /**
     * Reads the answer of {@code /v3/maintenance/status}. The answer does not say whether a node is
     * a candidate, so this method reports every node that knows no leader as a candidate.
     */
    NodeStatus read(String node, int httpStatus, String body) {
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (JacksonException e) {
            return NodeStatus.unreachable(node);
        }
        String self = json.path("header").path("member_id").asString("");
        if (httpStatus != 200 || self.isEmpty()) {
            return NodeStatus.unreachable(node);
        }
        nodesById.put(self, node);
        version = json.path("version").asString("");
        String leaderId = json.path("leader").asString("0");
        @Nullable String leader = nodesById.get(leaderId);
        String role =
                leaderId.equals("0") ? "candidate" : leaderId.equals(self) ? "leader" : "follower";
        return new NodeStatus(
                node,
                true,
                role,
                number(json, "raftTerm"),
                leader,
                number(json, "raftIndex"),
                number(json, "raftAppliedIndex"),
                number(json, "raftIndex"),
                body);
    }

    /** Reads a number. etcd's JSON gateway writes 64-bit numbers as strings and omits zeros. */
    private static long number(JsonNode json, String field) {
        return Long.parseLong(json.path(field).asString("0"));
    }

    @Override
    public boolean serves(String function) {
        return FUNCTIONS.contains(function) || function.equals(TxnStep.FUNCTION);
    }
}
