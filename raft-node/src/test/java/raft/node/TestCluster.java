package raft.node;

import org.jspecify.annotations.Nullable;

import raft.client.CallException;
import raft.client.ClientConnection;
import raft.client.Credentials;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Effect.RoleName;
import raft.core.NodeId;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A cluster on the loopback interface. Tests can start, kill and query its nodes. */
final class TestCluster implements AutoCloseable {
    private static int nextPort = 10_000 + (int) (ProcessHandle.current().pid() % 40) * 500;

    static final TestCluster NONE = new TestCluster(new TreeMap<>());

    /** With this timeout, a busy machine can cause an election at any time. */
    private static final int ELECTION_TIMEOUT_MILLIS = 1000;

    private static final int STEADY_TIMEOUT_MILLIS = 30_000;

    private static final int HEARTBEAT_MILLIS = 100;
    private static final NodeConfig.Limits PATIENT_LIMITS =
            new NodeConfig.Limits(
                    NodeConfig.Limits.DEFAULT.clientConnectionCountMax(),
                    0,
                    60_000,
                    NodeConfig.BY_HEAP);
    private static final long AWAIT_NANOS = TimeUnit.SECONDS.toNanos(120);

    private final SortedMap<String, NodeConfig> configs;
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, Long> terms = new HashMap<>();
    private final List<String> fatalities = new CopyOnWriteArrayList<>();
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    private TestCluster(SortedMap<String, NodeConfig> configs) {
        this.configs = configs;
    }

    static TestCluster start(Path folder, int nodeCount) throws Exception {
        return start(folder, nodeCount, id -> null);
    }

    /**
     * Starts a cluster.
     *
     * @param tls returns each node's certificates, or null for no TLS
     */
    static TestCluster start(
            Path folder, int nodeCount, Function<String, NodeConfig.@Nullable Tls> tls)
            throws Exception {
        return start(folder, nodeCount, tls, ELECTION_TIMEOUT_MILLIS);
    }

    /** Starts a cluster whose leader stays until the test asks for another one. */
    static TestCluster startSteady(Path folder, int nodeCount) throws Exception {
        return startSteady(folder, nodeCount, id -> null);
    }

    static TestCluster startSteady(
            Path folder, int nodeCount, Function<String, NodeConfig.@Nullable Tls> tls)
            throws Exception {
        TestCluster cluster = start(folder, nodeCount, tls, STEADY_TIMEOUT_MILLIS);
        try {
            cluster.electFirstLeader();
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private void electFirstLeader() throws Exception {
        for (String id : ids()) {
            await(
                    "links of " + id,
                    () -> status(id).peers().stream().allMatch(peer -> peer.connected()));
        }
        NodeConfig.Tls tls = config("n1").tls();
        Credentials own =
                tls == null
                        ? null
                        : Credentials.unchecked(tls.certificate(), tls.key(), tls.authorities());
        try (ClientConnection client =
                ClientConnection.connect(
                        "127.0.0.1", node("n1").clientAddress().getPort(), own, 60_000)) {
            var _ = client.call(new Request.Admin.StartElection(), 60_000);
        }
        awaitLeader();
        awaitConvergence();
    }

    private static TestCluster start(
            Path folder,
            int nodeCount,
            Function<String, NodeConfig.@Nullable Tls> tls,
            int electionMillis)
            throws Exception {
        SortedMap<NodeId, NodeConfig.Address> members = new TreeMap<>();
        Map<NodeId, NodeConfig.Address> clients = new HashMap<>();
        List<ServerSocket> reserved = new ArrayList<>();
        for (int i = 1; i <= nodeCount; i++) {
            members.put(new NodeId("n" + i), reserve(reserved));
            clients.put(new NodeId("n" + i), reserve(reserved));
        }
        for (ServerSocket socket : reserved) {
            socket.close();
        }
        SortedMap<String, NodeConfig> configs = new TreeMap<>();
        members.forEach((id, address) ->
                configs.put(
                        id.name(),
                        new NodeConfig(
                                id,
                                "lab",
                                members,
                                address,
                                Objects.requireNonNull(clients.get(id)),
                                new NodeConfig.Address("127.0.0.1", 0),
                                folder.resolve(id.name()),
                                electionMillis,
                                HEARTBEAT_MILLIS,
                                PATIENT_LIMITS,
                                tls.apply(id.name()),
                                null,
                                -1,
                                NodeConfig.BY_HEAP)));
        TestCluster cluster = new TestCluster(configs);
        try {
            for (String id : configs.keySet()) {
                cluster.restart(id);
            }
        } catch (IOException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Starts a node that is not a member yet. Returns its peer address. */
    String startOutsider(Path folder, String id) throws IOException {
        NodeConfig any = config(configs.firstKey());
        List<ServerSocket> reserved = new ArrayList<>();
        NodeConfig.Address peers = reserve(reserved);
        NodeConfig.Address clients = reserve(reserved);
        for (ServerSocket socket : reserved) {
            socket.close();
        }
        configs.put(
                id,
                new NodeConfig(
                        new NodeId(id),
                        "lab",
                        any.members(),
                        peers,
                        clients,
                        new NodeConfig.Address("127.0.0.1", 0),
                        folder,
                        any.electionTimeoutMillis(),
                        HEARTBEAT_MILLIS));
        restart(id);
        return peers.toString();
    }

    /** Changes a node's settings for its next start: the cluster id and the members. */
    void tell(String id, String clusterId, List<String> members) {
        NodeConfig before = config(id);
        SortedMap<NodeId, NodeConfig.Address> addresses = new TreeMap<>();
        members.forEach(member -> addresses.put(new NodeId(member), config(member).peerListen()));
        configs.put(
                id,
                new NodeConfig(
                        before.nodeId(),
                        clusterId,
                        addresses,
                        before.peerListen(),
                        before.clientListen(),
                        before.httpListen(),
                        before.dataDir(),
                        ELECTION_TIMEOUT_MILLIS,
                        HEARTBEAT_MILLIS));
    }

    String address(String id) {
        return config(id).peerListen().toString();
    }

    /** Stops a node like SIGTERM does. */
    void stop(String id) {
        node(id).close();
        nodes.remove(id);
    }

    /**
     * Opens a port below the ephemeral range, so that no outgoing connection takes a stopped node's
     * port. The first port depends on the process id, so test JVMs rarely collide.
     */
    static synchronized ServerSocket freePort() throws IOException {
        while (true) {
            try {
                return new ServerSocket(nextPort++, 1, InetAddress.getLoopbackAddress());
            } catch (BindException e) {
                // Try the next one.
            }
        }
    }

    private static NodeConfig.Address reserve(List<ServerSocket> reserved) throws IOException {
        ServerSocket socket = freePort();
        reserved.add(socket);
        return new NodeConfig.Address("127.0.0.1", socket.getLocalPort());
    }

    /** Returns everything that the nodes have logged so far. */
    String log() {
        return log.toString(StandardCharsets.UTF_8);
    }

    void restart(String id) throws IOException {
        nodes.put(id, startAnother(id));
    }

    Node startAnother(String id) throws IOException {
        return Node.start(
                config(id),
                new Log(log, NodeClock.SYSTEM, id),
                (status, what, cause) -> fatalities.add(id + ": " + what + ": " + cause));
    }

    void kill(String id) throws Exception {
        terms.put(id, status(id).term());
        node(id).kill();
        nodes.remove(id);
    }

    /** Returns the term that a node had when it was killed. */
    long termOf(String id) {
        return Objects.requireNonNull(terms.get(id));
    }

    List<String> ids() {
        return List.copyOf(configs.keySet());
    }

    Node node(String id) {
        return Objects.requireNonNull(nodes.get(id), id);
    }

    /** A node gives up on a status after a second, which a busy machine may need. */
    Status status(String id) throws TimeoutException, InterruptedException {
        long deadline = System.nanoTime() + AWAIT_NANOS;
        while (true) {
            try {
                return node(id).status();
            } catch (TimeoutException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
        }
    }

    String anyBut(String id) {
        return ids().stream().filter(other -> !other.equals(id)).findFirst().orElseThrow();
    }

    /** Returns the peer port, the client port and the HTTP port. */
    List<Integer> ports(String id) {
        InetSocketAddress http = Objects.requireNonNull(node(id).httpAddress());
        return List.of(
                config(id).peerListen().port(), config(id).clientListen().port(), http.getPort());
    }

    ClientConnection client(String id) throws CallException {
        InetSocketAddress address = node(id).clientAddress();
        return ClientConnection.connect(address.getHostString(), address.getPort(), 10_000);
    }

    /**
     * Sends a request to the leader until it succeeds, and returns the result. The request may run
     * more than once.
     */
    Result call(Request request) throws Exception {
        return call(request, () -> false);
    }

    /**
     * @param hasHappened asked after an attempt without a success; if it holds, the result is
     *     "done"
     */
    Result call(Request request, Condition hasHappened) throws Exception {
        List<Result> results = new ArrayList<>();
        await(
                "answer to " + request,
                () -> {
                    try (ClientConnection client = client(awaitLeader())) {
                        if (client.call(request, 10_000) instanceof Reply.Ok ok) {
                            results.add(ok.result());
                        }
                    } catch (CallException e) {
                        // Try again.
                    }
                    if (results.isEmpty() && hasHappened.holds()) {
                        results.add(new Result.Done());
                    }
                    return !results.isEmpty();
                });
        return results.getFirst();
    }

    /** Repeats a handshake that the node has ended because it took more than a second. */
    <T> T awaitHandshake(Callable<T> handshake) throws Exception {
        List<T> answers = new ArrayList<>();
        await(
                "a handshake in time",
                () -> {
                    try {
                        answers.add(handshake.call());
                        return !String.valueOf(answers.getLast()).contains("no handshake within");
                    } catch (IOException e) {
                        return false;
                    }
                });
        return answers.getLast();
    }

    String http(String id, String path) throws IOException, InterruptedException {
        InetSocketAddress address = Objects.requireNonNull(node(id).httpAddress());
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + address.getPort() + path);
            HttpResponse<String> response =
                    client.send(
                            HttpRequest.newBuilder(uri).build(),
                            HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    /** Waits until exactly one running leader has committed its whole log, and returns its id. */
    String awaitLeader() throws Exception {
        List<String> leaders = new ArrayList<>();
        await(
                "a leader",
                () -> {
                    leaders.clear();
                    for (String id : nodes.keySet()) {
                        Status status = status(id);
                        if (status.role() == RoleName.LEADER
                                && status.commitIndex() == status.lastIndex()) {
                            leaders.add(id);
                        }
                    }
                    return leaders.size() == 1;
                });
        return leaders.getFirst();
    }

    /**
     * Waits until all running nodes have applied their whole log, and have the same last index and
     * state hash. Equal states alone are not enough: after a restart, all nodes agree that nothing
     * is applied yet.
     */
    void awaitConvergence() throws Exception {
        await(
                "convergence",
                () -> {
                    List<String> states = new ArrayList<>();
                    for (String id : nodes.keySet()) {
                        Status status = status(id);
                        if (status.appliedIndex() != status.lastIndex()) {
                            return false;
                        }
                        states.add(status.lastIndex() + " " + status.stateHash());
                    }
                    return states.stream().distinct().count() == 1;
                });
    }

    /** Polls until the condition holds. Fails after 120 s, or if a node has a fatal error. */
    void await(String what, Condition condition) throws Exception {
        long deadline = System.nanoTime() + AWAIT_NANOS;
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0 || !fatalities.isEmpty()) {
                throw new AssertionError("no " + what + "\n" + fatalities + "\n" + log);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    /** A condition that a test waits for. */
    @FunctionalInterface
    interface Condition {
        boolean holds() throws Exception;
    }

    List<String> fatalities() {
        return fatalities;
    }

    private NodeConfig config(String id) {
        return Objects.requireNonNull(configs.get(id), id);
    }

    @Override
    public void close() {
        // A leader that stops gracefully waits for a successor, for up to an election timeout.
        nodes.forEach((id, node) -> {
            if (config(id).electionTimeoutMillis() == STEADY_TIMEOUT_MILLIS) {
                node.kill();
            } else {
                node.close();
            }
        });
        nodes.clear();
    }
}
