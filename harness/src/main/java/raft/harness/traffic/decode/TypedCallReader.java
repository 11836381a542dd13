package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Connection.Side;
import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the NetworkTransport of hashicorp/raft. A request is a type byte and a MessagePack struct.
 * An answer is an error string and a struct, and answers come in the order of the requests.
 */
final class TypedCallReader extends Reader {
    private static final String ENCODING = "MessagePack of hashicorp/raft";

    /** The names of the requests, by their first byte. */
    private static final List<String> TYPES =
            List.of(
                    "AppendEntries",
                    "RequestVote",
                    "InstallSnapshot",
                    "TimeoutNow",
                    "RequestPreVote");

    private static final int LAST_TYPE = TYPES.size() - 1;

    /** The type of request that is followed by as many raw bytes as its field Size says. */
    private static final int TYPE_WITH_DATA = 2;

    /** Less than a packet holds. */
    private static final int HEAD_BYTES = 1_000;

    /** The field Entries, the header of its list, and the first field of a struct Log. */
    private static final Pattern ENTRIES =
            Pattern.compile("(?s)\\xa7Entries.{2,6}(\\xa4Data|\\xaaAppendedAt)");

    private final Side side;
    private final Link link;
    private Format.@Nullable Scanner scanner;
    private long exchange;
    private @Nullable String error;
    private @Nullable Decoded request;
    private long rawBytes;

    /** Other readers would find short messages in a large first request before it ends. */
    private boolean beginsWithEntries;

    TypedCallReader(Input in, Side side, Link link) {
        super(in);
        this.side = side;
        this.link = link;
    }

    @Override
    @Nullable Decoded next() {
        return side == Side.CALLER ? nextRequest() : nextAnswer();
    }

    private @Nullable Decoded nextRequest() {
        if (request == null && (request = header()) == null) {
            return null;
        }
        int skipped = (int) Math.min(rawBytes, in.size());
        in.skip(skipped);
        rawBytes -= skipped;
        if (rawBytes > 0) {
            return null;
        }
        Decoded whole = request;
        request = null;
        return whole;
    }

    private @Nullable Decoded header() {
        if (in.size() < 2) {
            return null;
        }
        // Consul and rqlite start the connection with a byte that selects the service.
        int start = exchange == 0 && in.at(1) <= LAST_TYPE ? 2 : 1;
        int type = in.at(start - 1);
        boolean isCall = type <= LAST_TYPE && (in.at(start) < 0 || MessagePack.isMap(in.at(start)));
        Unreadable.unless(isCall, "a request of hashicorp/raft is malformed");
        JsonNode body = value(start);
        if (body == null) {
            beginsWithEntries |= exchange == 0 && in.size() >= HEAD_BYTES && hasEntries();
            return null;
        }
        // Two bytes in front of another struct are more likely its length.
        boolean isKnown = body.has("ProtocolVersion") || (start == 1 && body.has("Term"));
        Unreadable.unless(exchange > 0 || isKnown, "it is not hashicorp/raft");
        link.hasTypedCalls = true;
        link.opened(exchange, TYPES.get(type));
        Decoded message =
                Decoded.of(body, ENCODING).inCall(TYPES.get(type), Part.REQUEST, exchange++);
        rawBytes = type == TYPE_WITH_DATA ? body.path("Size").longValue() : 0;
        Unreadable.unless(rawBytes >= 0, "a size is negative");
        return message;
    }

    private boolean hasEntries() {
        return ENTRIES.matcher(new String(in.copy(0, HEAD_BYTES), ISO_8859_1)).find();
    }

    private @Nullable Decoded nextAnswer() {
        if (error == null) {
            JsonNode text = value(0);
            if (text == null) {
                return null;
            }
            error = text.isNull() ? "" : text.stringValue();
        }
        JsonNode body = value(0);
        if (body == null) {
            return null;
        }
        Link.Call call = link.answered(exchange);
        if (call == null) {
            throw new Unreadable("an answer has no request");
        }
        Decoded answer = Decoded.of(error.isEmpty() ? body : Values.MISSING, ENCODING);
        error = null;
        return answer.inCall(call.label(), Part.ANSWER, exchange++);
    }

    private @Nullable JsonNode value(int start) {
        if (scanner == null) {
            scanner = new MessagePackScanner(start);
        }
        int end = scanner.end(in);
        if (end < 0) {
            return null;
        }
        scanner = null;
        in.skip(start);
        return MessagePack.read(in.take(Limits.checkSize(end - start)));
    }

    @Override
    boolean isCertain() {
        return side == Side.LISTENER || exchange > 0 || beginsWithEntries;
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0 && request == null && error == null;
    }
}
