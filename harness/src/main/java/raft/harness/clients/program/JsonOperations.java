package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.workload.LargeValue;
import raft.harness.workload.Workload;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Translates operations into requests of Maelstrom's lin-kv, txn-list-append and echo workloads.
 * Also translates the replies into results.
 */
public final class JsonOperations {
    /** The types of requests. */
    public static final Set<String> REQUESTS =
            Set.of("read", "write", "cas", TxnStep.FUNCTION, "echo");

    /** Error code for "the operation may have happened". */
    public static final int CRASH = 13;

    static final int NOT_SUPPORTED = 10;
    static final int TEMPORARILY_UNAVAILABLE = 11;
    static final int KEY_DOES_NOT_EXIST = 20;
    static final int PRECONDITION_FAILED = 22;

    /**
     * Error codes for "this did not happen and never will". After any other error, the operation
     * may have happened.
     */
    private static final Map<Integer, String> DEFINITE =
            Map.of(
                    1,
                    "node-not-found",
                    NOT_SUPPORTED,
                    "not-supported",
                    TEMPORARILY_UNAVAILABLE,
                    "temporarily-unavailable",
                    12,
                    "malformed-request",
                    14,
                    "abort",
                    KEY_DOES_NOT_EXIST,
                    "key-does-not-exist",
                    21,
                    "key-already-exists",
                    PRECONDITION_FAILED,
                    "precondition-failed",
                    30,
                    "txn-conflict");

    /**
     * @param value the value that was read, or null
     * @param detail details of an error, or ""
     * @param another whether another node is worth trying. This says nothing about the outcome
     */
    public record Answer(Ending ending, @Nullable Value value, String detail, boolean another) {
        private static Answer done(@Nullable Value value) {
            return new Answer(Ending.DONE, value, "", false);
        }
    }

    private JsonOperations() {}

    /**
     * Returns the body of a request without its msg_id, or null if the protocol has no such
     * operation.
     */
    public static @Nullable ObjectNode request(Invocation asked) {
        ObjectNode body = Message.JSON.createObjectNode();
        body.put("type", type(asked));
        switch (type(asked)) {
            case "read", Offer.LOCAL_READ, Workload.DELETE -> body.set("key", json(asked.key()));
            case "write" -> {
                body.set("key", json(asked.key()));
                body.set("value", json(asked.value()));
            }
            case "cas" -> {
                // Maelstrom has no compare-and-set for a key that does not exist.
                if (!(asked.value() instanceof Value.Seq(List<Value> pair))
                        || pair.size() != 2
                        || pair.getFirst() instanceof Value.Nil) {
                    return null;
                }
                body.set("key", json(asked.key()));
                body.set("from", json(pair.getFirst()));
                body.set("to", json(pair.getLast()));
            }
            case TxnStep.FUNCTION -> body.set("txn", json(asked.value()));
            case "echo" -> body.set("echo", json(asked.value()));
            default -> {
                return null;
            }
        }
        return body;
    }

    /** In a history, a delete is a write of nil. */
    private static String type(Invocation asked) {
        return asked.f().equals("write") && asked.value() instanceof Value.Nil
                ? Workload.DELETE
                : asked.f();
    }

    /** Returns what a reply means for the operation. */
    public static Answer answer(Invocation asked, JsonNode body) {
        String type = body.path("type").asString("");
        if (type.equals("error")) {
            return error(asked, body);
        }
        if (!type.equals(type(asked) + "_ok")) {
            return unintelligible(type(asked) + " was answered with type \"" + type + "\"");
        }
        return switch (asked.f()) {
            case "read", Offer.LOCAL_READ ->
                    body.has("value")
                            ? Answer.done(value(body.get("value")))
                            : unintelligible(type + " has no \"value\"");
            case "echo" ->
                    body.has("echo")
                            ? Answer.done(value(body.get("echo")))
                            : unintelligible("echo_ok has no \"echo\"");
            case TxnStep.FUNCTION -> transaction(asked.value(), body.path("txn"));
            default -> Answer.done(null);
        };
    }

    private static Answer transaction(Value asked, JsonNode answer) {
        try {
            List<TxnStep> steps = TxnStep.of(value(answer));
            if (TxnStep.answers(TxnStep.of(asked), steps)) {
                return Answer.done(TxnStep.value(steps));
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like an answer with other steps.
        }
        return unintelligible(
                "\"txn\" in txn_ok must repeat the steps of the request, with a list or null in"
                        + " each read");
    }

    private static Answer unintelligible(String why) {
        return new Answer(Ending.UNINTELLIGIBLE, null, why, false);
    }

    private static Answer error(Invocation asked, JsonNode body) {
        int code = body.path("code").asInt(-1);
        String text = body.path("text").asString("");
        String name = DEFINITE.get(code);
        if (name == null) {
            return new Answer(
                    Ending.UNKNOWN,
                    null,
                    "error " + code + " " + text,
                    body.path("try_another").asBoolean(false));
        }
        if (code == NOT_SUPPORTED) {
            return new Answer(Ending.NOT_SUPPORTED, null, text, false);
        }
        if (code == KEY_DOES_NOT_EXIST
                && (asked.f().equals("read") || asked.f().equals(Offer.LOCAL_READ))) {
            return Answer.done(Value.NIL);
        }
        if (asked.f().equals("cas")
                && (code == PRECONDITION_FAILED || code == KEY_DOES_NOT_EXIST)) {
            return new Answer(Ending.COMPARE_FAILED, null, "", false);
        }
        return new Answer(
                Ending.REFUSED,
                null,
                name + (text.isEmpty() ? "" : " " + text),
                code == TEMPORARILY_UNAVAILABLE);
    }

    private static JsonNode json(Value value) {
        JsonNodeFactory make = JsonNodeFactory.instance;
        return switch (value) {
            case Value.Nil() -> make.nullNode();
            case Value.Int(long number) -> make.numberNode(number);
            case Value.Text(String text) -> make.stringNode(LargeValue.expanded(text));
            case Value.Bool(boolean truth) -> make.booleanNode(truth);
            case Value.Seq(List<Value> values) -> {
                ArrayNode array = make.arrayNode();
                values.forEach(each -> array.add(json(each)));
                yield array;
            }
        };
    }

    private static Value value(JsonNode json) {
        if (json.isNull()) {
            return Value.NIL;
        }
        if (json.isIntegralNumber() && json.canConvertToLong()) {
            return Value.of(json.asLong());
        }
        if (json.isBoolean()) {
            return new Value.Bool(json.asBoolean());
        }
        if (json.isArray()) {
            List<Value> values = new ArrayList<>();
            json.forEach(each -> values.add(value(each)));
            return new Value.Seq(values);
        }
        return Value.of(json.isString() ? LargeValue.shortened(json.asString()) : json.toString());
    }
}
