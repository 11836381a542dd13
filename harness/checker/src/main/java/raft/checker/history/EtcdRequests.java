package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.EtcdTxn.Answer;
import raft.checker.history.EtcdTxn.Delete;
import raft.checker.history.EtcdTxn.Put;
import raft.checker.history.EtcdTxn.Range;
import raft.checker.history.EtcdTxn.Result;
import raft.checker.history.HistoryEvent.Type;

import java.io.Serial;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Gives the requests of a report of etcd's robustness tests their meaning. A report with only puts,
 * gets and deletes of single keys is one of the model key-value. Any other needs the model etcd.
 */
final class EtcdRequests {

    private static final int HASH_BITS = 24;

    private final Remarks remarks;
    private final boolean withRevisions;
    private final EtcdJson json = new EtcdJson();

    // Hashes of the keys and values. A collision can hide that a value was never put, but cannot
    // invent that.
    private final BitSet put = new BitSet();
    private final BitSet got = new BitSet();
    private long changeCount;
    private long revision;

    /** Says that the report must be read again, for the model etcd. */
    static final class NeedsRevisions extends RuntimeException {
        @Serial private static final long serialVersionUID = 1L;

        NeedsRevisions() {
            super("the model key-value lacks a request", null, false, false);
        }
    }

    EtcdRequests(Reading reading, Remarks remarks) {
        this.withRevisions = reading.etcdRevisions();
        this.remarks = remarks;
    }

    /**
     * @param output null if the request never returned
     */
    Request of(Cursor in, int at, JsonObject input, @Nullable JsonObject output)
            throws HistoryFormatException {
        JsonObject answer = output == null ? JsonObject.of(null) : output;
        revision = Math.max(revision, EtcdJson.number(answer, "revision"));
        Request request;
        try {
            request = json.read(input, answer);
        } catch (IllegalArgumentException e) {
            throw in.errorAt(at, String.valueOf(e.getMessage()));
        }
        changeCount += mayChange(request) ? 1 : 0;
        if (withRevisions) {

            return request;
        }
        remarks.warn(
                "checked the values of the keys, but not etcd's revisions and watches; --model etcd"
                        + " checks the revisions too");
        return ofOneKey(request);
    }

    private static boolean mayChange(Request request) {
        if (!request.f().equals(EtcdTxn.FUNCTION)) {
            return request.f().equals(EtcdTxn.REVOKE);
        }
        EtcdTxn txn = EtcdTxn.of(request.argument());
        return !Stream.concat(txn.onSuccess().stream(), txn.onFailure().stream())
                .allMatch(Range.class::isInstance);
    }

    private Request ofOneKey(Request request) {
        EtcdTxn txn = request.f().equals(EtcdTxn.FUNCTION) ? EtcdTxn.of(request.argument()) : null;
        if (txn == null
                || !txn.conditions().isEmpty()
                || txn.onSuccess().size() != 1
                || txn.revision() != 0) {
            throw new NeedsRevisions();
        }
        List<Result> results =
                request.outcome() == Type.OK ? Answer.of(request.result()).results() : List.of();
        Value key = Value.of(txn.onSuccess().getFirst().key());
        return switch (txn.onSuccess().getFirst()) {
            case Range range when range.end().isEmpty() -> get(request, key, results);
            case Put write when write.lease() == 0 -> {
                put.set(hash(key, write.value()));
                yield new Request(
                        "put",
                        key,
                        write.value(),
                        request.outcome(),
                        write.value(),
                        request.error());
            }
            case Delete ignored -> {
                // A delete that deleted nothing has only seen that the key does not exist.
                boolean nothing = !results.isEmpty() && results.getFirst().count() == 0;
                yield new Request(
                        nothing ? "get" : "delete",
                        key,
                        Value.NIL,
                        request.outcome(),
                        Value.NIL,
                        request.error());
            }
            default -> throw new NeedsRevisions();
        };
    }

    private Request get(Request request, Value key, List<Result> results) {
        Value value = Value.NIL;
        if (!results.isEmpty() && !results.getFirst().found().isEmpty()) {
            value = results.getFirst().found().getFirst().value();
            if (value instanceof Value.Nil) {
                throw new NeedsRevisions();
            }
            got.set(hash(key, value));
        }
        Type outcome =
                request.outcome() == Type.OK && results.isEmpty() ? Type.INFO : request.outcome();
        return new Request("get", key, Value.NIL, outcome, value, request.error());
    }

    /** Reports if the file seems to be only a part of a test. */
    void end() {
        got.andNot(put);
        if ((withRevisions || !got.isEmpty()) && revision > changeCount + 1) {
            remarks.doubt(
                    "etcd reached revision %d, but the history has only %s, so the operations of other clients seem to be missing; name the folder that has all folders client-N"
                            .formatted(revision, Remarks.counted(changeCount, "change")));
        }
    }

    private static int hash(Value key, Value value) {
        return (Objects.hash(key, value) * 0x9e3779b9) >>> (Integer.SIZE - HASH_BITS);
    }
}
