package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdTxn.Answer;
import raft.checker.history.EtcdTxn.Condition;
import raft.checker.history.EtcdTxn.Delete;
import raft.checker.history.EtcdTxn.KeyValue;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Range;
import raft.checker.history.EtcdTxn.Result;
import raft.checker.history.EtcdTxn.Step;
import raft.checker.history.HistoryEvent.Type;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Reads the requests in operations.json of etcd's robustness tests as operations of the model etcd.
 * A request with an error may have happened.
 */
final class EtcdJson {
    /** etcd's tests replace a value of this many bytes or more by its hash. */
    private static final int HASHED_BYTES = 20;

    private final Map<KeyValue, Value> foundKeys = new HashMap<>();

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
     * @throws IllegalArgumentException if the request is of an unknown kind
     */
    Request read(JsonObject input, JsonObject answer) {
        String type = text(input, "type");
        long revision = number(answer, "revision");
        Value result = answer.take(type);
        JsonObject request = part(input, type);
        if (type.equals("range")) {
            var txn =
                    new EtcdTxn(
                            List.of(),
                            List.of(range(request)),
                            List.of(),
                            number(request, "revision"));
            var found = new Answer(revision, true, List.of(result(JsonObject.of(result), request)));
            return ended(EtcdTxn.FUNCTION, txn.value(), found.value(foundKeys), answer, result);
        }
        if (type.equals("txn")) {
            return txn(request, answer);
        }
        if (!EtcdTxn.FUNCTIONS.contains(type)) {
            throw unknown("the request \"" + Value.shortened(type) + "\"");
        }
        return ended(
                type,
                Value.of(number(request, "leaseID", "revision")),
                Value.of(revision),
                answer,
                result);
    }

    private Request txn(JsonObject request, JsonObject answer) {
        List<JsonObject> onSuccess = objects(request, "operationsOnSuccess", "operations", "ops");
        List<JsonObject> onFailure = objects(request, "operationsOnFailure");
        var txn =
                new EtcdTxn(
                        objects(request, "conditions", "conds").stream()
                                .map(EtcdJson::condition)
                                .toList(),
                        onSuccess.stream().map(EtcdJson::step).toList(),
                        onFailure.stream().map(EtcdJson::step).toList(),
                        0);
        JsonObject response = part(answer, "txn");
        boolean succeeded = !isSet(response.take("failure"));
        Iterator<JsonObject> steps = (succeeded ? onSuccess : onFailure).iterator();
        List<Result> results = new ArrayList<>();
        for (JsonObject result : objects(response, "results")) {
            results.add(
                    result(
                            result,
                            steps.hasNext() ? part(steps.next(), "range") : JsonObject.of(null)));
        }
        return ended(
                EtcdTxn.FUNCTION,
                txn.value(),
                new Answer(number(answer, "revision"), succeeded, results).value(foundKeys),
                answer,
                answer.take("txn"));
    }

    private static Condition condition(JsonObject json) {
        return whole(
                json,
                new Condition(
                        key(json),
                        number(json, "expectedRevision"),
                        number(json, "expectedVersion")));
    }

    private static Step step(JsonObject json) {
        String type = text(json, "type");
        JsonObject options = part(json, type.replace("-operation", ""));
        return switch (type) {
            case "range-operation" -> range(options);
            case "put-operation" ->
                    new Put(key(options), value(options), number(options, "leaseID"));
            case "delete-operation" -> new Delete(key(options));
            default -> throw unknown("a txn with \"" + Value.shortened(type) + "\"");
        };
    }

    private static Range range(JsonObject json) {
        String key = key(json);
        String end = text(json, "end");
        if (isSet(json.take("withPrefix"))) {
            int last = key.length() - 1;
            end = last < 0 ? "\0" : key.substring(0, last) + (char) (key.charAt(last) + 1);
        }
        json.take("revision", "keysOnly");
        var range = new Range(key, end, number(json, "limit"));
        return end.isEmpty() ? range : whole(json, range);
    }

    /** Refuses an option that was not read, because it may change what the right answer is. */
    private static <T> T whole(JsonObject json, T read) {
        for (String name : json.rest()) {
            if (isSet(json.peek(name))) {
                throw unknown("the option \"" + Value.shortened(name) + "\"");
            }
        }
        return read;
    }

    private static Result result(JsonObject json, JsonObject range) {
        boolean hasValues = !isSet(range.take("keysOnly"));
        List<KeyValue> found =
                objects(json, "kvs").stream()
                        .map(one ->
                                new KeyValue(
                                        text(one, "key"),
                                        hasValues ? value(one) : Value.NIL,
                                        number(one, "modRevision"),
                                        number(one, "version")))
                        .toList();
        return new Result(Math.max(number(json, "count"), number(json, "deleted")), found);
    }

    private static String key(JsonObject json) {
        if (!(json.take("start", "key") instanceof Value.Text(String key))) {
            throw new IllegalArgumentException("this request to etcd names no key");
        }
        return key;
    }

    private static List<JsonObject> objects(JsonObject json, String... names) {
        return Json.elements(json.take(names)).stream().map(JsonObject::of).toList();
    }

    private static String text(JsonObject json, String name) {
        return json.take(name) instanceof Value.Text(String text) ? text : "";
    }

    static long number(JsonObject json, String... names) {
        return json.take(names) instanceof Value.Int(long number) ? number : 0;
    }

    private static IllegalArgumentException unknown(String what) {
        return new IllegalArgumentException(
                what + " is not supported; check this report with etcd's own tests");
    }

    private static Request ended(
            String f, Value argument, Value value, JsonObject answer, @Nullable Value result) {
        Value refused = answer.takeOrNil("clientError");
        if (isSet(refused)) {
            return new Request(f, Value.NIL, argument, Type.FAIL, argument, Value.plain(refused));
        }
        Value error = answer.take("error", "err");
        if (isSet(error) || !isSet(result)) {
            String words = error != null && isSet(error) ? Value.plain(error) : null;
            return new Request(f, Value.NIL, argument, Type.INFO, argument, words);
        }
        return new Request(f, Value.NIL, argument, Type.OK, value, null);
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
}
