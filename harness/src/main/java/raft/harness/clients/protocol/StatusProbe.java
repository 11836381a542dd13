package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ScaledClock;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.Transition;
import raft.harness.system.SystemUnderTest;
import raft.harness.system.network.ClientNetwork;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Asks nodes for their status, Raft log and transitions (changes of state). Every request has a
 * timeout, so a node that hangs does not block the caller.
 */
public final class StatusProbe implements Inspection, AutoCloseable {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final SystemUnderTest system;
    private final Timeline timeline;
    private final ClientNetwork network;
    private final SortedMap<String, InetSocketAddress> addresses;

    /** Built beside the nodes' start, because that takes a third of a second. */
    private final CompletableFuture<HttpClient> http;

    private final String scheme;
    private final SampledStates sampled;
    private final ScaledClock clock;
    private final Map<String, TraceTimes> traceTimes = new ConcurrentHashMap<>();

    /** Checks whether a node's process accepts connections. Null if nodes report their status. */
    private final @Nullable Function<String, CompletableFuture<Boolean>> accepts;

    /**
     * @param system knows how to request a node's status
     * @param addresses address of each node's status port
     * @param credentials TLS credentials, or null to connect without TLS
     */
    public StatusProbe(
            SystemUnderTest system,
            Map<String, InetSocketAddress> addresses,
            @Nullable Credentials credentials) {
        this(system, addresses, credentials, null, ScaledClock.TRUE, ClientNetwork.real());
    }

    /**
     * Creates a probe that also supports nodes without a status endpoint.
     *
     * @param accepts checks whether a node's process accepts connections; if not, the node is
     *     unreachable. Null if the nodes report their own status
     */
    public StatusProbe(
            SystemUnderTest system,
            Map<String, InetSocketAddress> addresses,
            @Nullable Credentials credentials,
            @Nullable Function<String, CompletableFuture<Boolean>> accepts,
            ScaledClock clock,
            ClientNetwork network) {
        this.system = system;
        this.network = network;
        this.clock = clock;
        this.timeline = clock.timeline();
        this.accepts = accepts;
        this.addresses = new TreeMap<>(addresses);
        this.sampled = new SampledStates(addresses.keySet(), timeline);
        this.http =
                CompletableFuture.supplyAsync(
                        () -> network.newHttpClient(Duration.ofSeconds(1), credentials),
                        work -> Thread.ofPlatform().daemon().start(work));
        this.scheme = credentials == null ? "http" : "https";
    }

    /**
     * Asks all nodes at once. The result is sorted by node name. The future always completes
     * normally within the timeout.
     */
    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        List<CompletableFuture<NodeStatus>> answers = new ArrayList<>();
        addresses.keySet().forEach(node -> answers.add(ask(node, timeoutMillis)));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    /** Asks one node. The result is "unreachable" if the node gives no valid answer in time. */
    CompletableFuture<NodeStatus> ask(String node, long timeoutMillis) {
        InetSocketAddress address = addresses.get(node);
        if (address == null) {
            throw new IllegalArgumentException("no such node: " + node);
        }
        long askedNanos = timeline.nanoTime();
        long askedMillis = clock.utcMillis();
        CompletableFuture<NodeStatus> answer =
                accepts == null
                        ? system.status(http.join(), node, address, timeoutMillis)
                        : accepts.apply(node)
                                .thenCompose(yes ->
                                        yes
                                                ? system.status(
                                                        http.join(), node, address, timeoutMillis)
                                                : CompletableFuture.completedFuture(
                                                        NodeStatus.unreachable(node)));
        // The request's own timeout covers only the headers; the body may hang too.
        return timeline.orElse(answer, NodeStatus.unreachable(node), timeoutMillis)
                .thenApply(status ->
                        system.reportsRaftState() ? sampled.see(status, askedNanos) : status)
                .handle((status, failure) ->
                        status == null
                                ? NodeStatus.unreachable(node)
                                : compareClock(status, askedMillis));
    }

    /** Measures the offset against the run's clock, which may be fast or virtual. */
    private NodeStatus compareClock(NodeStatus status, long askedMillis) {
        NodeStatus.Clock shown = status.clock();
        if (shown == null) {
            return status;
        }
        long nowMillis = clock.utcMillis();
        if (!clock.isAdjustable()) {
            times(status.node()).compare(shown.utcMillis(), askedMillis, nowMillis);
        }
        return status.with(
                new NodeStatus.Clock(
                        shown.utcMillis(), shown.monotonicNanos(), shown.utcMillis() - nowMillis));
    }

    /** Takes the settings that a node's wall clock has from now on. */
    public void clockChanged(String node, long jumpMillis, int ratePercent) {
        times(node).clock.set(clock.utcMillis(), jumpMillis, ratePercent);
    }

    private TraceTimes times(String node) {
        return traceTimes.computeIfAbsent(node, _ -> new TraceTimes());
    }

    /**
     * Reads a part of every node's log. The result is sorted by node name. The future always
     * completes normally within the timeout.
     */
    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        if (!(system instanceof ProtocolSystem)) {
            return CompletableFuture.completedFuture(sampled.logs(fromIndex, count));
        }
        List<CompletableFuture<LogWindow>> answers = new ArrayList<>();
        addresses.forEach((node, address) -> {
            String path = "/log?from=" + fromIndex + "&count=" + count;
            answers.add(
                    read(address, path, timeoutMillis)
                            .handle((answer, failure) -> readLog(node, answer)));
        });
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<HttpResponse<String>> read(
            InetSocketAddress address, String path, long timeoutMillis) {
        URI uri =
                URI.create(
                        scheme
                                + "://"
                                + address.getAddress().getHostAddress()
                                + ":"
                                + address.getPort()
                                + path);
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofMillis(timeoutMillis)).build();
        return network.orTimeout(
                http.join().sendAsync(request, HttpResponse.BodyHandlers.ofString()),
                timeoutMillis);
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        if (!(system instanceof ProtocolSystem)) {
            return CompletableFuture.completedFuture(sampled.transitions(after));
        }
        List<CompletableFuture<List<Transition>>> answers = new ArrayList<>();
        addresses.forEach((node, address) -> {
            Transition last = after.get(node);
            answers.add(
                    last == null
                            ? allTransitions(node, address, timeoutMillis)
                            : transitionsSince(node, address, last, timeoutMillis));
        });
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(done -> answers.stream().flatMap(one -> one.join().stream()).toList());
    }

    /**
     * Reads the transitions after the last known one. A node numbers its transitions from 1 after
     * each restart, so the last known transition is requested once more. If it does not come back
     * unchanged, the node has restarted, and all its transitions are new.
     */
    private CompletableFuture<List<Transition>> transitionsSince(
            String node, InetSocketAddress address, Transition last, long timeoutMillis) {
        long askedMillis = clock.utcMillis();
        return transitions(node, address, last.number() - 1, timeoutMillis)
                .thenCompose(answer -> {
                    List<Transition> found = answer.orElse(null);
                    if (found == null) {
                        return CompletableFuture.completedFuture(List.of());
                    }
                    return !found.isEmpty() && times(node).isSame(found.getFirst(), last)
                            ? CompletableFuture.completedFuture(
                                    place(node, found.subList(1, found.size()), askedMillis))
                            : allTransitions(node, address, timeoutMillis);
                });
    }

    private CompletableFuture<List<Transition>> allTransitions(
            String node, InetSocketAddress address, long timeoutMillis) {
        long askedMillis = clock.utcMillis();
        return transitions(node, address, 0, timeoutMillis)
                .thenApply(answer ->
                        answer.map(found -> place(node, found, askedMillis)).orElse(List.of()));
    }

    private List<Transition> place(String node, List<Transition> stamped, long askedMillis) {
        return times(node).place(stamped, askedMillis, clock.utcMillis());
    }

    /** The result is an empty Optional if the request fails. */
    private CompletableFuture<Optional<List<Transition>>> transitions(
            String node, InetSocketAddress address, long after, long timeoutMillis) {
        return read(address, "/trace?after=" + after, timeoutMillis)
                .handle((answer, failure) ->
                        answer == null || answer.statusCode() != 200
                                ? Optional.empty()
                                : Optional.of(readTransitions(node, answer.body())));
    }

    private static List<Transition> readTransitions(String node, String lines) {
        List<Transition> found = new ArrayList<>();
        for (String line : lines.lines().toList()) {
            try {
                found.add(transition(node, JSON.readTree(line)));
            } catch (JacksonException e) {
                // Skip a line that was cut off; the others are still valid.
            }
        }
        return found;
    }

    private static Transition transition(String node, JsonNode json) {
        String topic = json.path("event").asString("");
        long number = json.path("n").asLong(0);
        long millis = json.path("utc").asLong(0);
        long term = json.path("term").asLong(0);
        return topic.equals("role")
                ? Transition.ofRole(
                        node,
                        number,
                        millis,
                        term,
                        json.path("from").asString(""),
                        json.path("to").asString(""),
                        json.path("reason").asString(""))
                : new Transition(
                        node,
                        number,
                        millis,
                        topic,
                        term,
                        value(topic, json),
                        words(topic, json),
                        "",
                        "",
                        json.path("what").asString("").equals(Transition.INSTALL)
                                ? Transition.INSTALL
                                : "");
    }

    private static String value(String topic, JsonNode json) {
        return switch (topic) {
            case "vote" -> json.path("votedFor").asString("");
            case "commit" -> json.path("index").asLong(0) + "";
            case "truncate" -> json.path("from").asLong(Long.MAX_VALUE) + "";
            default -> "";
        };
    }

    private static String words(String topic, JsonNode json) {
        return switch (topic) {
            case "term" -> "term " + json.path("term").asLong(0);
            case "vote" -> "votes for " + json.path("votedFor").asString("");
            case "commit" ->
                    "committed up to "
                            + json.path("index").asLong(0)
                            + " of "
                            + json.path("last").asLong(0);
            case "truncate" -> "truncates its log from " + json.path("from").asLong(0);
            case "config" ->
                    "configuration at "
                            + json.path("index").asLong(0)
                            + ": "
                            + json.path("members").asString("");
            case "snapshot" ->
                    json.path("what").asString("")
                            + "s a snapshot at "
                            + json.path("index").asLong(0);
            default -> json.toString();
        };
    }

    private static LogWindow readLog(String node, @Nullable HttpResponse<String> answer) {
        if (answer == null) {
            return LogWindow.missing(node, "no answer");
        }
        if (answer.statusCode() != 200) {
            return LogWindow.missing(node, "GET /log returned HTTP status " + answer.statusCode());
        }
        try {
            JsonNode json = JSON.readTree(answer.body());
            List<LogLine> entries = new ArrayList<>();
            for (JsonNode entry : json.path("entries")) {
                entries.add(
                        new LogLine(
                                entry.path("index").asLong(0),
                                entry.path("term").asLong(0),
                                entry.path("kind").asString(""),
                                entry.path("bytes").asInt(0),
                                entry.path("summary").asString("")));
            }
            return new LogWindow(
                    node,
                    "",
                    json.path("firstIndex").asLong(1),
                    json.path("commitIndex").asLong(0),
                    entries);
        } catch (JacksonException e) {
            return LogWindow.missing(node, "the answer to GET /log is not JSON");
        }
    }

    /** Asks one node and waits for the answer. */
    public NodeStatus askNow(String node, long timeoutMillis) {
        return timeline.join(ask(node, timeoutMillis));
    }

    /** Asks all nodes and waits for their answers. */
    List<NodeStatus> askAllNow(long timeoutMillis) {
        return timeline.join(statuses(timeoutMillis));
    }

    @Override
    public Timeline timeline() {
        return timeline;
    }

    /** Whether a node answers and reports that its Raft log needs no repair. */
    public boolean isRepaired(String node, long timeoutMillis) {
        NodeStatus status = askNow(node, timeoutMillis);
        return status.reachable()
                && !status.json().isEmpty()
                && JSON.readTree(status.json()).path("repair").isEmpty();
    }

    /** Reads the answer to {@code GET /status}, as the client protocol defines it. */
    static NodeStatus read(String node, HttpResponse<String> answer) {
        if (answer.statusCode() != 200) {
            return NodeStatus.unreachable(node);
        }
        try {
            return parse(node, answer.body());
        } catch (IOException e) {
            return NodeStatus.unreachable(node);
        }
    }

    /**
     * Reads a status document. Unknown fields are ignored, missing ones become 0 or "".
     *
     * @throws IOException if the text is not a JSON object
     */
    static NodeStatus parse(String node, String body) throws IOException {
        JsonNode json;
        try {
            json = JSON.readTree(body);
        } catch (JacksonException e) {
            throw new IOException("the status of " + node + " is not JSON", e);
        }
        if (!json.isObject()) {
            throw new IOException("the status of " + node + " is not a JSON object");
        }
        JsonNode leader = json.path("leader");
        return new NodeStatus(
                node,
                true,
                json.path("role").asString(""),
                json.path("term").asLong(0),
                leader.isString() && !leader.asString().isEmpty() ? leader.asString() : null,
                json.path("commitIndex").asLong(0),
                json.path("appliedIndex").asLong(0),
                json.path("lastIndex").asLong(0),
                voters(json),
                clock(json.path("clock")),
                body);
    }

    private static NodeStatus.@Nullable Clock clock(JsonNode clock) {
        if (!clock.path("utcMillis").isNumber()) {
            return null;
        }
        long utcMillis = clock.path("utcMillis").asLong();
        return new NodeStatus.Clock(
                utcMillis,
                clock.path("monotonicNanos").asLong(0),
                utcMillis - System.currentTimeMillis());
    }

    /**
     * Reads the voters of a configuration, for example {@code {"committed": true, "members":
     * [{"id": "n1", "voter": true}, …]}}. Returns an empty list if the configuration is not
     * committed yet, because it may still be discarded.
     */
    private static List<String> voters(JsonNode json) {
        List<String> voters = new ArrayList<>();
        JsonNode configuration = json.path("configuration");
        if (configuration.path("committed").asBoolean(false)) {
            for (JsonNode member : configuration.path("members")) {
                String name = member.path("id").asString("");
                if (member.path("voter").asBoolean(false) && !name.isEmpty()) {
                    voters.add(name);
                }
            }
        }
        return voters;
    }

    @Override
    public void close() {
        http.join().shutdownNow();
    }

    @Override
    public boolean isSampled() {
        return !(system instanceof ProtocolSystem);
    }
}
