package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;

/**
 * Gives the requests in operations.json of etcd's robustness tests their meaning. Only puts, gets
 * and deletes of single keys can be read. A request with an error may have happened.
 */
final class EtcdRequests {
    /** etcd's tests replace a value of this many bytes or more by its hash. */
    private static final int HASHED_BYTES = 20;

    private static final int HASH_BITS = 24;

    private final Remarks remarks;

    // Hashes of the keys and values. A collision can hide that a value was never put, but cannot
    // invent that.
    private final BitSet put = new BitSet();
    private final BitSet got = new BitSet();
    private long changeCount;
    private long revision;

    EtcdRequests(Remarks remarks) {
        this.remarks = remarks;
    }

    static boolean isRequest(JsonObject input) {
        return input.peek("type") instanceof Value.Text
                && (input.peek("txn") != null
                        || input.peek("range") != null
                        || input.peek("leaseGrant") != null
                        || input.peek("leaseRevoke") != null
                        || input.peek("defragment") != null
                        || input.peek("compact") != null);
    }

    /**
     * @param output null if the request never returned
     */
    Request of(Cursor in, int at, JsonObject input, @Nullable JsonObject output)
            throws HistoryFormatException {
        remarks.warn("checked the values of the keys, but not etcd's revisions");
        String type = Value.plain(input.takeOrNil("type"));
        JsonObject answer = output == null ? JsonObject.of(null) : output;
        if (answer.take("revision") instanceof Value.Int(long number)) {
            revision = Math.max(revision, number);
        }
        if (type.equals("range")) {
            return get(in, at, part(input, "range"), answer, answer.take("range"));
        }
        if (!type.equals("txn")) {
            throw unsupported(in, at, "the request \"" + Value.shortened(type) + "\"");
        }
        JsonObject txn = part(input, "txn");
        List<Value> steps = Json.elements(txn.take("operationsOnSuccess", "operations", "ops"));
        if (!Json.elements(txn.take("conditions", "conds")).isEmpty()) {
            throw unsupported(in, at, "a txn with conditions");
        }
        if (steps.size() != 1) {
            throw unsupported(in, at, "a txn with " + steps.size() + " operations");
        }
        JsonObject step = JsonObject.of(steps.getFirst());
        List<Value> results = Json.elements(part(answer, "txn").take("results"));
        Value result = results.isEmpty() ? null : results.getFirst();
        String kind = Value.plain(step.takeOrNil("type"));
        return switch (kind) {
            case "range-operation" -> get(in, at, part(step, "range"), answer, result);
            case "put-operation" -> put(in, at, part(step, "put"), answer, answer.take("txn"));
            case "delete-operation" -> delete(in, at, part(step, "delete"), answer, result);
            default -> throw unsupported(in, at, "a txn with \"" + Value.shortened(kind) + "\"");
        };
    }

    /** Reports if the file seems to be only a part of a test. */
    void end() {
        got.andNot(put);
        if (!got.isEmpty() && revision > changeCount + 1) {
            remarks.doubt(
                    "etcd reached revision %d, but the history has only %s, so the operations of other clients seem to be missing; name the folder that has all folders client-N"
                            .formatted(revision, Remarks.counted(changeCount, "change")));
        }
    }

    private Request get(
            Cursor in, int at, JsonObject range, JsonObject answer, @Nullable Value result)
            throws HistoryFormatException {
        if (isSet(range.take("end")) || isSet(range.take("withPrefix"))) {
            throw unsupported(in, at, "a range over several keys");
        }
        if (isSet(range.take("revision"))) {
            throw unsupported(in, at, "a range at a given revision");
        }
        if (isSet(range.take("keysOnly"))) {
            throw unsupported(in, at, "a range without values");
        }
        Value key = key(in, at, range.take("start", "key"));
        List<Value> found = Json.elements(JsonObject.of(result).take("kvs"));
        Value value = Value.NIL;
        if (!found.isEmpty()) {
            value = value(JsonObject.of(found.getFirst()));
            got.set(hash(key, value));
        }
        return ended("get", key, Value.NIL, value, answer, result);
    }

    private Request put(
            Cursor in, int at, JsonObject request, JsonObject answer, @Nullable Value result)
            throws HistoryFormatException {
        if (isSet(request.take("leaseID"))) {
            throw unsupported(in, at, "a put with a lease");
        }
        Value key = key(in, at, request.take("key"));
        Value value = value(request);
        put.set(hash(key, value));
        changeCount++;
        return ended("put", key, value, value, answer, result);
    }

    private Request delete(
            Cursor in, int at, JsonObject request, JsonObject answer, @Nullable Value result)
            throws HistoryFormatException {
        changeCount++;
        // A delete that deleted nothing has only seen that the key does not exist.
        boolean nothing = Value.of(0).equals(JsonObject.of(result).take("deleted"));
        Value key = key(in, at, request.take("key"));
        Request delete = ended("delete", key, Value.NIL, Value.NIL, answer, answer.take("txn"));
        return nothing && delete.outcome() == Type.OK
                ? new Request("get", key, Value.NIL, Type.OK, Value.NIL, null)
                : delete;
    }

    private static Request ended(
            String f,
            Value key,
            Value argument,
            Value value,
            JsonObject answer,
            @Nullable Value result) {
        Value refused = answer.takeOrNil("clientError");
        if (isSet(refused)) {
            return new Request(f, key, argument, Type.FAIL, argument, Value.plain(refused));
        }
        Value error = answer.take("error", "err");
        if (isSet(error) || !isSet(result)) {
            String words = error != null && isSet(error) ? Value.plain(error) : null;
            return new Request(f, key, argument, Type.INFO, argument, words);
        }
        return new Request(f, key, argument, Type.OK, value, null);
    }

    private static Value key(Cursor in, int at, @Nullable Value key) throws HistoryFormatException {
        if (!(key instanceof Value.Text)) {
            throw in.errorAt(at, "this request to etcd names no key");
        }
        return key;
    }

    /** Returns a value as a text. A long value appears as its hash, as in the answers of gets. */
    private static Value value(JsonObject holder) {
        JsonObject value = part(holder, "value");
        String text = value.take("value") instanceof Value.Text(String given) ? given : "";
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length >= HASHED_BYTES) {
            // FNV-1a with 32 bits.
            int hash = 0x811c9dc5;
            for (byte one : bytes) {
                hash = (hash ^ (one & 0xff)) * 0x01000193;
            }
            return Value.of("a long value with hash " + Integer.toUnsignedLong(hash));
        }
        Value hash = value.take("hash");
        return Value.of(isSet(hash) ? "a long value with hash " + hash : text);
    }

    private static int hash(Value key, Value value) {
        return (Objects.hash(key, value) * 0x9e3779b9) >>> (Integer.SIZE - HASH_BITS);
    }

    private static JsonObject part(JsonObject object, String name) {
        return JsonObject.of(object.take(name));
    }

    /** Returns whether a field has another value than Go's default. */
    private static boolean isSet(@Nullable Value value) {
        return switch (value) {
            case null -> false;
            case Value.Nil ignored -> false;
            case Value.Int(long number) -> number != 0;
            case Value.Text(String text) -> !text.isEmpty();
            case Value.Bool(boolean truth) -> truth;
            case Value.Seq ignored -> true;
        };
    }

    private static HistoryFormatException unsupported(Cursor in, int at, String request) {
        return in.errorAt(
                at,
                request
                        + " is not supported; of etcd's requests, only puts, gets and deletes of"
                        + " single keys can be checked");
    }
}
