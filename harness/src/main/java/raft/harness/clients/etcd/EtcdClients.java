package raft.harness.clients.etcd;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.StoredText;
import raft.harness.system.Operator;
import raft.harness.system.SystemClients;
import raft.harness.system.network.ClientNetwork;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Clients that use etcd's JSON gateway, or another store with the same protocol. All of them share
 * one HTTP client, which never repeats a POST request.
 *
 * <p>A client sends each request to one node. That node forwards writes to the leader. A
 * compare-and-set is a transaction that compares the key's value, or checks that the key does not
 * exist.
 */
final class EtcdClients implements SystemClients {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    /** Key for workloads that use only one object. */
    private static final String ONLY_KEY = "register";

    /**
     * Errors that etcd reports before it proposes a write, so the write certainly does not happen.
     * After any other error, especially a timeout, it may still happen later.
     */
    private static final Set<String> CERTAIN =
            Set.of("etcdserver: too many requests", "etcdserver: no leader");

    private final Map<String, InetSocketAddress> nodes;
    private final boolean serializableReads;
    private final Consumer<Completion> sink;
    private final Set<Long> busyProcesses = ConcurrentHashMap.newKeySet();
    private final ClientNetwork network;
    private final HttpClient http;
    private final Operator operator;
    private volatile boolean closed;

    /** The request for an operation: path and body. */
    private record Call(String path, String body) {}

    /** The meaning of an answer. */
    private record Learnt(Ending ending, @Nullable Value value, String detail) {
        static Learnt of(Ending ending) {
            return new Learnt(ending, null, "");
        }
    }

    EtcdClients(
            Map<String, InetSocketAddress> nodes,
            boolean serializableReads,
            Consumer<Completion> sink) {
        this(nodes, Map.of(), serializableReads, sink, ClientNetwork.real());
    }

    /**
     * @param peerUrls by node; empty for a store without etcd's administrative requests
     */
    EtcdClients(
            Map<String, InetSocketAddress> nodes,
            Map<String, String> peerUrls,
            boolean serializableReads,
            Consumer<Completion> sink,
            ClientNetwork network) {
        this.network = network;
        this.http = network.newHttpClient(Duration.ofSeconds(2), null);
        this.operator = new EtcdOperator(http, nodes, peerUrls);
        this.nodes = Map.copyOf(nodes);
        this.serializableReads = serializableReads;
        this.sink = sink;
    }

    @Override
    public void invoke(Invocation invocation) {
        InetSocketAddress address = nodes.get(invocation.node());
        if (address == null) {
            throw new IllegalArgumentException(
                    "no node " + invocation.node() + " among " + nodes.keySet());
        }
        if (!busyProcesses.add(invocation.process())) {
            throw new IllegalStateException(
                    "process " + invocation.process() + " has an operation in progress");
        }
        Call call;
        try {
            call = call(invocation);
        } catch (IllegalArgumentException e) {
            end(invocation, null, new Learnt(Ending.NOT_SUPPORTED, null, message(e)));
            return;
        }
        if (closed) {
            end(invocation, null, Learnt.of(Ending.CLOSED_UNSENT));
            return;
        }
        long timeoutMillis = TimeUnit.NANOSECONDS.toMillis(invocation.timeoutNanos());
        var response =
                http.sendAsync(
                        Gateway.request(address, call.path(), call.body(), timeoutMillis),
                        HttpResponse.BodyHandlers.ofString());
        // The request's own timeout covers only the headers; the body may hang too.
        var ending =
                network.orTimeout(response, timeoutMillis + 50)
                        .handle((answer, failure) -> {
                            String node = answer == null ? null : invocation.node();
                            end(
                                    invocation,
                                    node,
                                    answer == null ? learnt(failure) : learnt(invocation, answer));
                            return node;
                        });
        assert ending != null;
    }

    @Override
    public Operator operator() {
        return operator;
    }

    private Call call(Invocation invocation) {
        String key =
                base64(
                        invocation.key() instanceof Value.Nil
                                ? Value.of(ONLY_KEY)
                                : invocation.key());
        return switch (invocation.f()) {
            case "read" -> {
                ObjectNode body = JSON.createObjectNode().put("key", key);
                if (serializableReads) {
                    body.put("serializable", true);
                }
                yield new Call("/v3/kv/range", body.toString());
            }
            case "write" -> new Call("/v3/kv/put", put(key, invocation.value()).toString());
            case "delete" ->
                    new Call(
                            "/v3/kv/deleterange",
                            JSON.createObjectNode().put("key", key).toString());
            case "cas" -> new Call("/v3/kv/txn", transaction(key, invocation.value()).toString());
            case TxnStep.FUNCTION ->
                    new Call(
                            "/v3/kv/txn",
                            ListTransactions.request(
                                    TxnStep.of(invocation.value()), serializableReads));
            default ->
                    throw new IllegalArgumentException(
                            "the etcd client has no operation '" + invocation.f() + "'");
        };
    }

    private static ObjectNode put(String key, Value value) {
        return JSON.createObjectNode().put("key", key).put("value", base64(value));
    }

    private static ObjectNode transaction(String key, Value change) {
        if (!(change instanceof Value.Seq(List<Value> values)) || values.size() != 2) {
            throw new IllegalArgumentException("a cas needs [expected, new], not " + change);
        }
        ObjectNode body = JSON.createObjectNode();
        compare(body.putArray("compare").addObject().put("key", key), values.getFirst());
        body.putArray("success").addObject().set("request_put", put(key, values.getLast()));
        return body;
    }

    /** Adds a condition. It needs no field "result", because equality is the default. */
    private static void compare(ObjectNode compare, Value expected) {
        if (expected instanceof Value.Nil) {
            compare.put("target", "CREATE").put("create_revision", "0");
        } else {
            compare.put("target", "VALUE").put("value", base64(expected));
        }
    }

    private static String base64(Value value) {
        return Gateway.encoded(StoredText.of(value));
    }

    private static Learnt learnt(Invocation asked, HttpResponse<String> answer) {
        JsonNode json;
        try {
            json = JSON.readTree(answer.body());
        } catch (JacksonException e) {
            return new Learnt(Ending.UNINTELLIGIBLE, null, "HTTP " + answer.statusCode());
        }
        // antietcd 1.1 reports the timeout of a forwarded request with the status 200.
        if (answer.statusCode() != 200 || json.has("error")) {
            String error = json.path("error").asString("HTTP " + answer.statusCode());
            return new Learnt(
                    CERTAIN.contains(error) ? Ending.REFUSED : Ending.UNKNOWN, null, error);
        }
        return switch (asked.f()) {
            case "read" -> {
                JsonNode found = json.path("kvs").path(0);
                // The gateway omits an empty value. For a missing key there is no entry at all.
                yield new Learnt(
                        Ending.DONE,
                        found.isMissingNode()
                                ? Value.NIL
                                : StoredText.value(
                                        Gateway.decoded(found.path("value").asString(""))),
                        "");
            }
            case "cas" ->
                    Learnt.of(
                            json.path("succeeded").asBoolean(false)
                                    ? Ending.DONE
                                    : Ending.COMPARE_FAILED);
            case TxnStep.FUNCTION -> {
                Value steps = ListTransactions.answer(TxnStep.of(asked.value()), json);
                yield steps == null
                        ? new Learnt(Ending.UNINTELLIGIBLE, null, "not one response for each step")
                        : new Learnt(Ending.DONE, steps, "");
            }
            default -> Learnt.of(Ending.DONE);
        };
    }

    /**
     * Returns how an operation without an answer ended. Only a failure to connect proves that the
     * request was never sent.
     */
    private Learnt learnt(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException wrapped && wrapped.getCause() != null
                        ? wrapped.getCause()
                        : failure;
        Ending ending =
                switch (cause) {
                    case HttpConnectTimeoutException _ -> Ending.TIMED_OUT_UNSENT;
                    case ConnectException _ -> Ending.NOT_CONNECTED;
                    case HttpTimeoutException _ -> Ending.TIMED_OUT;
                    case java.util.concurrent.TimeoutException _ -> Ending.TIMED_OUT;
                    default -> closed ? Ending.CLOSED : Ending.CONNECTION_LOST;
                };
        return new Learnt(ending, null, ending == Ending.CONNECTION_LOST ? message(cause) : "");
    }

    private static String message(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    private void end(Invocation invocation, @Nullable String node, Learnt learnt) {
        busyProcesses.remove(invocation.process());
        sink.accept(
                Completion.Operation.of(
                        invocation, learnt.ending(), learnt.value(), learnt.detail(), node, 0, 0));
    }

    @Override
    public void close() {
        closed = true;
        http.shutdownNow();
    }
}
