package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;

/**
 * Reads one HTTP body of etcd's transport. A node asks each peer for two endless answers: one with
 * appends in a short form, and one with all other messages. Snapshots come as requests, and so does
 * everything else while such a stream is down.
 */
final class EtcdBody {
    private static final int SKIPPED_BYTES = 1 << 16;

    /** What the next bytes are. */
    private enum Step {
        /**
         * In the stream of appends: 0 keeps it alive, 1 continues the last append, and 2 is a whole
         * message.
         */
        FORM,
        LENGTH,
        MESSAGE,
        ENTRY_COUNT,
        ENTRY_LENGTH,
        ENTRY,
        COMMIT,
        REST
    }

    private final HttpBody body;
    private final Protos protos;
    private final Step afterMessage;
    private Step step;
    private int length;
    private long entriesLeft;
    private long entryBytes;

    /** The append that continues the last one. */
    private ObjectNode append = NODES.objectNode();

    private EtcdBody(HttpBody body, Protos protos, Step first, Step afterMessage) {
        this.body = body;
        this.protos = protos;
        this.step = first;
        this.afterMessage = afterMessage;
    }

    /** Returns whether a request belongs to this transport. */
    static boolean isAskedBy(String path, Map<String, String> headers) {
        return path.equals("/raft/probing")
                || (path.startsWith("/raft") && headers.containsKey("x-etcd-cluster-id"));
    }

    static EtcdBody ofRequest(
            String path, Map<String, String> headers, HttpBody body, Protos protos) {
        Step first =
                switch (path) {
                    case "/raft" -> Step.MESSAGE;
                    case "/raft/snapshot" -> Step.LENGTH;
                    default -> Step.REST;
                };
        EtcdBody request = new EtcdBody(body, protos, first, Step.REST);
        request.length =
                first == Step.MESSAGE
                        ? Integer.parseInt(headers.getOrDefault("content-length", ""))
                        : 0;
        return request;
    }

    static EtcdBody ofAnswer(String path, int status, HttpBody body, Protos protos) {
        Step first =
                status != 200 || !path.startsWith("/raft/stream/")
                        ? Step.REST
                        : path.contains("/msgapp/") ? Step.FORM : Step.LENGTH;
        return new EtcdBody(body, protos, first, first);
    }

    /** Returns null if more bytes are needed, or if the body has ended. */
    @Nullable Decoded next(Input in) {
        for (byte[] part = body.readPart(in, wanted());
                part != null;
                part = body.readPart(in, wanted())) {
            ObjectNode message = take(part);
            // A heartbeat from nobody only keeps the stream alive.
            if (message != null && !message.path("from").equals(Values.number(0))) {
                return Decoded.of(message, "protobuf over etcd's streams")
                        .inCall("", Decoded.Part.REQUEST, -1);
            }
        }
        return null;
    }

    private int wanted() {
        return switch (step) {
            case FORM -> 1;
            case LENGTH, ENTRY_COUNT, ENTRY_LENGTH, COMMIT -> Long.BYTES;
            case MESSAGE, ENTRY -> length;
            case REST -> SKIPPED_BYTES;
        };
    }

    private @Nullable ObjectNode take(byte[] part) {
        long number = Input.of(part).bigEndian(0, Math.min(part.length, Long.BYTES));
        switch (step) {
            case FORM -> step = List.of(Step.FORM, Step.ENTRY_COUNT, Step.LENGTH).get((int) number);
            case LENGTH, ENTRY_LENGTH -> {
                length = Limits.checkSize(number);
                step = step == Step.LENGTH ? Step.MESSAGE : Step.ENTRY;
            }
            case MESSAGE -> {
                return ended(parse(part, "Message"));
            }
            case ENTRY_COUNT -> {
                Unreadable.unless(
                        !append.isEmpty() && number <= Limits.VALUES / 5,
                        "an append of etcd is malformed");
                awaitEntries(number);
            }
            case ENTRY -> {
                entryBytes = Limits.checkSize(entryBytes + part.length);
                append.withArrayProperty("entries").add(parse(part, "Entry"));
                awaitEntries(entriesLeft - 1);
            }
            case COMMIT -> {
                return ended(append.set("commit", Values.number(number)));
            }
            case REST -> {}
        }
        return null;
    }

    private void awaitEntries(long count) {
        entriesLeft = count;
        step = count > 0 ? Step.ENTRY_LENGTH : Step.COMMIT;
    }

    private ObjectNode ended(ObjectNode message) {
        step = afterMessage;
        entryBytes = 0;
        if (step == Step.FORM) {
            append = NODES.objectNode().setAll(message);
            append.set("logTerm", message.path("term"));
            append.set(
                    "index",
                    Values.number(
                            message.path("index").asLong(0) + message.path("entries").size()));
            append.putArray("entries");
        }
        return message;
    }

    private ObjectNode parse(byte[] bytes, String type) {
        Protobuf message = Protobuf.read(bytes, protos.ofEtcd(type), protos);
        if (message == null) {
            throw new Unreadable("a message of etcd is malformed");
        }
        if (message.body.at("/snapshot/metadata/index").asLong(0) == 0) {
            message.body.remove("snapshot");
        }
        return message.body;
    }

    long heldBytes() {
        return entryBytes + body.heldBytes();
    }
}
