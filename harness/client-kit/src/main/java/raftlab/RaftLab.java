package raftlab;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Turns a few functions into a client of the Raft lab.
 *
 * <pre>{@code
 * new RaftLab()
 *         .read((node, key) -> node.ask("get " + key))
 *         .write((node, key, value) -> node.ask("set " + key + " " + value))
 *         .serve();
 * }</pre>
 *
 * <p>One process serves all clients, so the functions run in many threads, each with a {@link Node}
 * of its own. Throw {@link NotLeader} or {@link Aborted} only if the node has said that it did
 * nothing.
 */
public final class RaftLab {
    /** Returns the value, or null or "" if the key has none. */
    public interface Read {
        @Nullable Object apply(Node node, String key) throws Exception;
    }

    /** Returns when the store has confirmed the write. */
    public interface Write {
        void apply(Node node, String key, String value) throws Exception;
    }

    /** Returns when the store has confirmed that the key has no value. */
    public interface Delete {
        void apply(Node node, String key) throws Exception;
    }

    /** Writes the value if the key has the old one, and returns whether it had. */
    public interface Cas {
        boolean apply(Node node, String key, String old, String value) throws Exception;
    }

    /** Runs a transaction, and returns one list for each of its reads. */
    public interface Txn {
        List<? extends List<?>> apply(Node node, List<Step> steps) throws Exception;
    }

    /**
     * A part of a transaction.
     *
     * @param element what to append to the key's list, or null to read the list
     */
    public record Step(String key, @Nullable String element) {}

    /** Asks a node something. */
    public interface Question<T extends @Nullable Object> {
        T apply(Node node) throws Exception;
    }

    /** Does something at a node. */
    public interface Action {
        void apply(Node node) throws Exception;
    }

    /** Asks a node to do something about another one. */
    public interface Change {
        void apply(Node node, Node other) throws Exception;
    }

    /**
     * Returns the first message between nodes in some bytes, or null if they are only its start.
     */
    public interface Decode {
        @Nullable Decoded apply(byte[] data) throws Exception;
    }

    /**
     * @param message maps, lists, strings, numbers and booleans; null to skip these bytes
     * @param length how many bytes it takes
     */
    public record Decoded(@Nullable Map<String, ?> message, int length) {}

    /** Carries out a request, and returns the fields of its answer. */
    interface Handler {
        Map<?, ?> answer(Node node, Map<?, ?> request) throws Exception;
    }

    private final Map<String, Handler> handlers = new HashMap<>();
    private final Map<String, Object> traits = new HashMap<>();

    /** Begins a client. From now on, what it prints goes to its log, and cannot disturb the lab. */
    public RaftLab() {
        System.setOut(System.err);
    }

    public RaftLab read(Read function) {
        return reading("read", function);
    }

    /** The function reads this node's own copy, however old it is. */
    public RaftLab readLocal(Read function) {
        return reading("read_local", function);
    }

    private RaftLab reading(String type, Read function) {
        return on(
                type,
                (node, request) -> {
                    Object found = value(function.apply(node, text(request.get("key"))));
                    if (found == null && node.answerMayBeCut()) {
                        throw new IOException(
                                "the answer has neither a text nor a Content-Length, so it may be"
                                        + " cut off");
                    }
                    return field("value", found);
                });
    }

    public RaftLab write(Write function) {
        return on(
                "write",
                (node, request) -> {
                    function.apply(node, text(request.get("key")), text(request.get("value")));
                    return Map.of();
                });
    }

    public RaftLab delete(Delete function) {
        return on(
                "delete",
                (node, request) -> {
                    function.apply(node, text(request.get("key")));
                    return Map.of();
                });
    }

    public RaftLab cas(Cas function) {
        return on(
                "cas",
                (node, request) ->
                        function.apply(
                                        node,
                                        text(request.get("key")),
                                        text(request.get("from")),
                                        text(request.get("to")))
                                ? Map.of()
                                : Session.error(Session.OTHER_VALUE, "the key has another value"));
    }

    public RaftLab txn(Txn function) {
        return on("txn", (node, request) -> field("txn", transact(function, node, request)));
    }

    /** The function returns a map with "role" and perhaps "term" and more, or the same as JSON. */
    public RaftLab status(Question<?> function) {
        return on(
                "status",
                (node, request) -> {
                    Object state = function.apply(node);
                    return state instanceof Map<?, ?> fields
                            ? fields
                            : Json.object(String.valueOf(state));
                });
    }

    /** The function reads an encoding that the lab does not know; see docs/messages.md. */
    public RaftLab decode(Decode function) {
        traits.put("decodes", true);
        return on(
                "decode",
                (node, request) -> {
                    Decoded first =
                            function.apply(Base64.getDecoder().decode(text(request.get("bytes"))));
                    if (first == null) {
                        return field("length", 0);
                    }
                    return first.message == null
                            ? field("length", first.length)
                            : Map.of("length", first.length, "message", first.message);
                });
    }

    /** The function returns the members, with the names that the lab has for them. */
    public RaftLab members(Question<? extends Collection<String>> function) {
        return on("members", (node, request) -> field("members", function.apply(node)));
    }

    public RaftLab addMember(Change function) {
        return change("add_member", function);
    }

    public RaftLab removeMember(Change function) {
        return change("remove_member", function);
    }

    public RaftLab transferLeader(Change function) {
        return change("transfer_leader", function);
    }

    /** Says that a removed node must lose its files before it returns. */
    public RaftLab rejoinsEmpty() {
        traits.put("rejoins_empty", true);
        return this;
    }

    /** Says that such a node must run before it can be added, because it must catch up first. */
    public RaftLab rejoinsRunning() {
        traits.put("rejoins_running", true);
        return this;
    }

    /** The function sets the cluster up, once. It returns null, or the {@link Node#secret}. */
    public RaftLab afterFirstStart(Question<@Nullable String> function) {
        return on("after_first_start", (node, request) -> field("secret", function.apply(node)));
    }

    /** The function runs after each start of a node. */
    public RaftLab afterEachStart(Action function) {
        return acting("after_each_start", function);
    }

    /** The function asks for the store's own maintenance, such as a compaction or a snapshot. */
    public RaftLab maintain(Action function) {
        return acting("maintain", function);
    }

    private RaftLab acting(String type, Action function) {
        return on(
                type,
                (node, request) -> {
                    function.apply(node);
                    return Map.of();
                });
    }

    /** The test begins when the function has returned true for each node. */
    public RaftLab isReadyToServe(Question<Boolean> function) {
        return on("is_ready_to_serve", (node, request) -> field("ready", function.apply(node)));
    }

    /** Answers the lab's requests until it ends the process. */
    public void serve() {
        if (!handlers.containsKey("txn")
                && !handlers.keySet().containsAll(List.of("read", "write"))) {
            throw new IllegalStateException(
                    "the client needs 'read' and 'write', or 'txn'; add them before serve()");
        }
        new Sessions(Map.copyOf(handlers), Map.copyOf(traits)).serve();
    }

    private RaftLab on(String type, Handler handler) {
        handlers.put(type, handler);
        return this;
    }

    private RaftLab change(String type, Change function) {
        return on(
                type,
                (node, request) -> {
                    Node other = node.all().get(node.names().indexOf(text(request.get("node"))));
                    try {
                        function.apply(node, other);
                    } finally {
                        other.closeAll();
                    }
                    return Map.of();
                });
    }

    private static List<List<?>> transact(Txn function, Node node, Map<?, ?> request)
            throws Exception {
        List<List<?>> asked = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (Object one : Session.list(request.get("txn"))) {
            List<?> step = Session.list(one);
            asked.add(step);
            steps.add(
                    new Step(
                            text(step.get(1)), "r".equals(step.get(0)) ? null : text(step.get(2))));
        }
        List<? extends List<?>> lists = function.apply(node, List.copyOf(steps));
        long readCount = steps.stream().filter(step -> step.element == null).count();
        if (lists.size() != readCount) {
            throw new AssertionError(
                    "txn returned %s for %d reads; it must return one list for each read, in their order"
                            .formatted(lists, readCount));
        }
        Iterator<? extends List<?>> found = lists.iterator();
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i).element == null) {
                List<?> elements = found.next().stream().map(RaftLab::value).toList();
                asked.set(i, Arrays.asList("r", asked.get(i).get(1), elements));
            }
        }
        return asked;
    }

    private static Map<?, ?> field(String name, @Nullable Object value) {
        Map<String, @Nullable Object> fields = new HashMap<>();
        fields.put(name, value);
        return fields;
    }

    private static String text(@Nullable Object value) {
        return value instanceof String text ? text : Json.text(value);
    }

    /** The lab writes numbers, and most stores return text. */
    private static @Nullable Object value(@Nullable Object found) {
        if (found == null || found instanceof Number) {
            return found;
        }
        String text = found instanceof byte[] bytes ? new String(bytes, UTF_8) : found.toString();
        if (text.matches("-?[0-9]{1,18}\\s*")) {
            return Long.valueOf(text.strip());
        }
        return text.isEmpty() ? null : text;
    }
}
