package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.checker.history.Value;
import raft.client.Consistency;
import raft.client.Request;
import raft.client.Result;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.StoredText;

import java.util.HexFormat;
import java.util.List;

/**
 * Translates the operations of a history into requests of the client protocol, and their results
 * back into values.
 */
public final class Translation {
    /** Key for workloads that use only one object. */
    private static final Bytes ONLY_KEY = Bytes.ofText("register");

    /** Default limit when listing keys. */
    private static final long KEY_COUNT = 100;

    private Translation() {}

    /** How an operation ended, and the value that the client learned, or null. */
    public record Learnt(Ending ending, @Nullable Value value) {}

    /**
     * Returns the request for an operation. Some operations use a versioned register, which counts
     * its writes. Their value has the form [version, value] for a read or write, and [version,
     * [expected, new]] for a compare-and-set.
     *
     * @throws IllegalArgumentException if the protocol has no such request
     */
    public static Request request(Invocation invocation) {
        Bytes key = key(invocation.key());
        Value value = invocation.value();
        return switch (invocation.f()) {
            case "read" ->
                    value instanceof Value.Seq
                            ? new Request.GetVersioned(key, Consistency.LINEARIZABLE)
                            : new Request.Get(key);
            case "lease-read" -> new Request.Get(key, Consistency.LEASE);
            case "stale-read" -> new Request.Get(key, Consistency.STALE);
            case "keys" ->
                    new Request.ListKeys(
                            invocation.key() instanceof Value.Nil ? Bytes.ofText("") : key,
                            Bytes.ofText(""),
                            Math.toIntExact(amount(value, KEY_COUNT)),
                            Consistency.LINEARIZABLE);
            case "write" -> write(key, value);
            case "cas" -> cas(key, value);
            case "delete" -> new Request.Delete(key);
            case "append" -> new Request.Append(key, present(value));
            case "increment" -> new Request.Increment(key, amount(value, 1));
            case "add" -> new Request.AddToSet(key, present(value));
            case "enqueue" -> new Request.Enqueue(key, present(value));
            case "dequeue" -> new Request.Dequeue(key);
            case "acquire" -> new Request.Acquire(key, owner(invocation.process()));
            case "release" ->
                    new Request.Release(
                            key,
                            owner(invocation.process()),
                            value instanceof Value.Int(long token) ? token : 0);
            default ->
                    throw new IllegalArgumentException(
                            "the client protocol has no operation '" + invocation.f() + "'");
        };
    }

    /**
     * Returns what a result means for a request. The ending is UNINTELLIGIBLE if the result does
     * not match the request.
     */
    public static Learnt learnt(Request request, Result result) {
        return switch (request) {
            case Request.InSession inSession -> learnt(inSession.write(), result);
            case Request.Get _ ->
                    switch (result) {
                        case Result.Found(Bytes value) -> new Learnt(Ending.DONE, value(value));
                        case Result.Number(long number) ->
                                new Learnt(Ending.DONE, Value.of(number));
                        case Result.Elements(List<Bytes> elements) ->
                                new Learnt(Ending.DONE, values(elements));
                        case Result.Held(long token, Bytes owner) ->
                                new Learnt(Ending.DONE, Value.of(Value.of(token), value(owner)));
                        case Result.Absent() -> new Learnt(Ending.DONE, Value.NIL);
                        default -> nonsense();
                    };
            case Request.ListKeys _ ->
                    result instanceof Result.Keys(List<Bytes> keys, _)
                            ? new Learnt(Ending.DONE, values(keys))
                            : nonsense();
            case Request.GetVersioned _ ->
                    switch (result) {
                        case Result.Versioned(long version, Bytes value) ->
                                new Learnt(Ending.DONE, Value.of(Value.of(version), value(value)));
                        case Result.Absent() ->
                                new Learnt(Ending.DONE, Value.of(Value.of(0), Value.NIL));
                        default -> nonsense();
                    };
            case Request.Put _ -> result instanceof Result.Done ? done() : nonsense();
            case Request.Cas _, Request.Release _ ->
                    switch (result) {
                        case Result.Done() -> done();
                        case Result.CompareFailed() -> new Learnt(Ending.COMPARE_FAILED, null);
                        default -> nonsense();
                    };
            case Request.PutIfVersion put ->
                    switch (result) {
                        case Result.Number(long version) ->
                                put.version() == Request.PutIfVersion.ANY_VERSION
                                        ? new Learnt(
                                                Ending.DONE,
                                                Value.of(Value.of(version), value(put.value())))
                                        : done();
                        case Result.CompareFailed() -> new Learnt(Ending.COMPARE_FAILED, null);
                        default -> nonsense();
                    };
            case Request.Delete _ ->
                    switch (result) {
                        case Result.Done(), Result.Absent() -> done();
                        default -> nonsense();
                    };
            // The result is the new number of elements. No model checks it, so it is ignored.
            case Request.Append _, Request.AddToSet _, Request.Enqueue _ ->
                    result instanceof Result.Number ? done() : nonsense();
            case Request.Increment increment ->
                    result instanceof Result.Number(long total)
                            ? new Learnt(
                                    Ending.DONE,
                                    Value.of(Value.of(increment.delta()), Value.of(total)))
                            : nonsense();
            case Request.Dequeue _ ->
                    switch (result) {
                        case Result.Found(Bytes element) -> new Learnt(Ending.DONE, value(element));
                        case Result.Absent() -> new Learnt(Ending.DONE, Value.NIL);
                        default -> nonsense();
                    };
            case Request.Acquire _ ->
                    switch (result) {
                        case Result.Number(long token) -> new Learnt(Ending.DONE, Value.of(token));
                        case Result.CompareFailed() -> new Learnt(Ending.COMPARE_FAILED, null);
                        default -> nonsense();
                    };
            case Request.Session _, Request.Admin _ -> nonsense();
        };
    }

    private static Learnt done() {
        return new Learnt(Ending.DONE, null);
    }

    private static Learnt nonsense() {
        return new Learnt(Ending.UNINTELLIGIBLE, null);
    }

    /**
     * Returns the request for a write. A pair [version, value] is written to a versioned register.
     * The version in the pair is ignored.
     */
    private static Request write(Bytes key, Value value) {
        return value instanceof Value.Seq(List<Value> values) && values.size() == 2
                ? new Request.PutIfVersion(
                        key, Request.PutIfVersion.ANY_VERSION, present(values.getLast()))
                : new Request.Put(key, present(value));
    }

    private static Request cas(Bytes key, Value value) {
        if (value instanceof Value.Seq(List<Value> values) && values.size() == 2) {
            if (values.getFirst() instanceof Value.Int(long version)
                    && values.getLast() instanceof Value.Seq(List<Value> change)
                    && change.size() == 2) {
                return new Request.PutIfVersion(key, version, present(change.getLast()));
            }
            return new Request.Cas(key, bytes(values.getFirst()), present(values.getLast()));
        }
        throw new IllegalArgumentException("a cas needs [expected, new], not " + value);
    }

    private static long amount(Value value, long usual) {
        return switch (value) {
            case Value.Int(long number) -> number;
            case Value.Nil() -> usual;
            default -> throw new IllegalArgumentException("a number is needed, not " + value);
        };
    }

    /** Returns the name under which a client process holds locks. */
    private static Bytes owner(long process) {
        return Bytes.ofText("p" + process);
    }

    private static Value values(List<Bytes> elements) {
        return new Value.Seq(elements.stream().map(Translation::value).toList());
    }

    private static Bytes key(Value key) {
        Bytes bytes = bytes(key);
        return bytes == null ? ONLY_KEY : bytes;
    }

    private static Bytes present(Value value) {
        Bytes bytes = bytes(value);
        if (bytes == null) {
            throw new IllegalArgumentException("this operation needs a value other than nil");
        }
        return bytes;
    }

    /** Returns null for nil. */
    private static @Nullable Bytes bytes(Value value) {
        return switch (value) {
            case Value.Nil() -> null;
            case Value.Int _, Value.Text _, Value.Bool _, Value.Seq _ ->
                    Bytes.ofText(StoredText.of(value));
        };
    }

    private static Value value(Bytes bytes) {
        String text = bytes.text();
        if (text.indexOf('\uFFFD') >= 0 && !Bytes.ofText(text).equals(bytes)) {
            // Our clients never write invalid UTF-8. Show it in hex, so that different values stay
            // different.
            return Value.of("0x" + HexFormat.of().formatHex(bytes.unsafeArray()));
        }
        return StoredText.value(text);
    }
}
