package raft.harness.clients.program;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maelstrom's services, on which programs can build transactions: three key-value stores and a
 * source of timestamps. No fault affects them.
 */
public final class Services {

    /** How many writes old the state may be that a request to a weak store sees. */
    private static final int SEQUENTIAL_LAG = 32;

    private static final int EVENTUAL_LAG = 2;

    private static final String TIMESTAMPS = "lin-tso";

    private final Map<String, Store> stores =
            Map.of(
                    "lin-kv",
                    new Store(0, true),
                    "seq-kv",
                    new Store(SEQUENTIAL_LAG, true),
                    "lww-kv",
                    new Store(EVENTUAL_LAG, false));
    private long nextTimestamp;

    public boolean has(String name) {
        return stores.containsKey(name) || name.equals(TIMESTAMPS);
    }

    /**
     * @param draw a random number, which decides how old the state is that the request sees
     */
    public Message answer(String node, Message request, long draw) {
        Store store = stores.get(request.to());
        ObjectNode body;
        if (store != null && request.type().matches("read|write|cas")) {
            body = store.answer(node, request, draw);
        } else if (store == null && request.type().equals("ts")) {
            body = reply("ts_ok").put("ts", nextTimestamp++);
        } else {
            body =
                    error(
                            JsonOperations.NOT_SUPPORTED,
                            request.to() + " has no request " + request.type());
        }
        if (request.body().has("msg_id")) {
            body.set("in_reply_to", request.body().get("msg_id"));
        }
        return Message.of(request.to(), node, body);
    }

    private static ObjectNode reply(String type) {
        return Message.JSON.createObjectNode().put("type", type);
    }

    private static ObjectNode error(int code, String text) {
        return reply("error").put("code", code).put("text", text);
    }

    /** Keeps the recent values of each key, by the number of their write. */
    private static final class Store {
        private final int lag;

        /**
         * Whether a node never sees an older state than before, and changes only the latest one.
         */
        private final boolean sequential;

        private final Map<JsonNode, TreeMap<Long, JsonNode>> values = new HashMap<>();
        private final Map<String, Long> seen = new HashMap<>();
        private long writeCount;

        Store(int lag, boolean sequential) {
            this.lag = lag;
            this.sequential = sequential;
        }

        ObjectNode answer(String node, Message request, long draw) {
            boolean reads = request.type().equals("read");
            long oldest = Math.max(writeCount - lag, sequential ? seen.getOrDefault(node, 0L) : 0);
            long state =
                    sequential && !reads
                            ? writeCount
                            : oldest + Math.floorMod(draw, writeCount - oldest + 1);
            JsonNode body = request.body();
            TreeMap<Long, JsonNode> ofKey =
                    values.computeIfAbsent(body.path("key"), _ -> new TreeMap<>());
            Map.Entry<Long, JsonNode> found = ofKey.floorEntry(state);
            seen.put(node, state);
            boolean compares = request.type().equals("cas");
            if (found == null
                    && (reads
                            || (compares && !body.path("create_if_not_exists").asBoolean(false)))) {
                return error(JsonOperations.KEY_DOES_NOT_EXIST, "key does not exist");
            }
            if (found != null && reads) {
                return reply("read_ok").set("value", found.getValue());
            }
            if (found != null && compares && !found.getValue().equals(body.path("from"))) {
                return error(JsonOperations.PRECONDITION_FAILED, "the key has another value");
            }
            JsonNode value = body.path(compares ? "to" : "value");
            ofKey.put(++writeCount, value.isMissingNode() ? NullNode.getInstance() : value);
            seen.put(node, writeCount);
            Long oldestNeeded = ofKey.floorKey(writeCount - lag);
            if (oldestNeeded != null) {
                ofKey.headMap(oldestNeeded).clear();
            }
            return reply(request.type() + "_ok");
        }
    }
}
