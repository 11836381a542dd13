package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads a stream of Go's gob, and joins the headers of net/rpc with the values after them. */
final class GobReader extends Reader {
    /** Each further frame of one value makes the parser start again. */
    private static final int FRAMES = 64;

    private final Map<Integer, GobType> types = new HashMap<>();
    private final List<byte[]> frames = new ArrayList<>();
    private long frameBytes;
    private boolean hasRead;
    private @Nullable JsonNode header;

    GobReader(Input in) {
        super(in);
    }

    /** Reads bytes that are exactly one value with its types. */
    static Decoded read(byte[] bytes) {
        GobReader reader = new GobReader(Input.of(bytes));
        Decoded message = reader.next();
        if (message == null || !reader.isBetweenMessages()) {
            throw new Unreadable("it is not one gob value");
        }
        return message;
    }

    /** Returns the size of a frame's length, which starts with the given byte. */
    static int lengthBytes(int first) {
        return first < 0x80 ? 1 : 0x101 - first;
    }

    /** Returns whether a frame that starts with this byte can define a stream's first type. */
    static boolean startsDefinition(int first) {
        return first == 0x7f || first == 0xff;
    }

    @Override
    @Nullable Decoded next() {
        for (byte[] frame = frame(); frame != null; frame = frame()) {
            JsonNode value = value(frame);
            if (value == null) {
                continue;
            }
            hasRead = true;
            if (header != null) {
                return call(header, value);
            }
            if (!isHeader(value)) {
                return Decoded.of(value, "gob");
            }
            header = value;
        }
        return null;
    }

    private byte @Nullable [] frame() {
        int start = lengthBytes(in.at(0));
        Unreadable.unless(start <= 5 && in.at(0) != 0, "a gob length is out of range");
        if (in.size() <= start) {
            return null;
        }
        if (!hasRead && types.isEmpty()) {
            int id = in.at(start);
            boolean isPlain =
                    id > 0 && id <= 2 * GobType.INTERFACE && id % 2 == 0 && in.at(start + 1) <= 0;
            Unreadable.unless(isPlain || startsDefinition(id) || id == 0xfe, "it is not gob");
        }
        long length = start == 1 ? in.at(0) : in.bigEndian(1, start - 1);
        Unreadable.unless(
                frameBytes + length <= Limits.MESSAGE_BYTES, "a message is larger than 16 MB");
        if (in.size() < start + length) {
            return null;
        }
        in.skip(start);
        return in.take((int) length);
    }

    private @Nullable JsonNode value(byte[] frame) {
        frames.add(frame);
        frameBytes += frame.length;
        Unreadable.unless(frames.size() <= FRAMES, "a gob value defines too many types");
        try {
            JsonNode value = new GobValue(frames, types).read();
            frames.clear();
            frameBytes = 0;
            return value;
        } catch (GobValue.Continued e) {
            return null;
        }
    }

    private static boolean isHeader(JsonNode value) {
        int size = value.has("Error") ? 3 : 2;
        return value.size() == size
                && value.path("ServiceMethod").isString()
                && value.path("Seq").isIntegralNumber();
    }

    private Decoded call(JsonNode head, JsonNode value) {
        header = null;
        JsonNode body = head.path("Error").asString("").isEmpty() ? value : Values.MISSING;
        Part part = head.has("Error") ? Part.ANSWER : Part.REQUEST;
        return Decoded.of(body, "gob over net/rpc")
                .inCall(
                        head.path("ServiceMethod").stringValue(),
                        part,
                        head.path("Seq").longValue());
    }

    @Override
    boolean isCertain() {
        return !types.isEmpty();
    }

    @Override
    boolean isWeak(Decoded message) {
        return types.isEmpty();
    }

    @Override
    boolean isBetweenMessages() {
        return in.size() == 0 && header == null && frames.isEmpty();
    }

    @Override
    long heldBytes() {
        return frameBytes;
    }
}
