package raft.client;

import raft.base.Bytes;
import raft.base.Refusal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the fields of a frame. A malformed field, or a key or value that exceeds {@link Limits},
 * causes a {@link ProtocolException}. No input makes this class allocate more than a small multiple
 * of the frame's size.
 */
final class Fields {
    private final ByteBuffer in;
    private final long requestId;

    /**
     * Starts at the buffer's position.
     *
     * @param requestId id that exceptions carry; 0 if an error concerns the whole connection
     */
    Fields(ByteBuffer in, long requestId) {
        this.in = in;
        this.requestId = requestId;
    }

    int u8(String what) throws ProtocolException {
        need(Byte.BYTES, what);
        return Byte.toUnsignedInt(in.get());
    }

    int u16(String what) throws ProtocolException {
        need(Short.BYTES, what);
        return Short.toUnsignedInt(in.getShort());
    }

    /** Returns a signed int; the caller must refuse negative values. */
    int u32(String what) throws ProtocolException {
        need(Integer.BYTES, what);
        return in.getInt();
    }

    long u64(String what) throws ProtocolException {
        need(Long.BYTES, what);
        return in.getLong();
    }

    boolean bool(String what) throws ProtocolException {
        int value = u8(what);
        if (value > 1) {
            throw invalid("Expected 0 or 1 for " + what + ", not " + value + ".");
        }
        return value == 1;
    }

    /** Reads a key of at least 1 byte. */
    Bytes key() throws ProtocolException {
        Bytes key = prefix("the key");
        if (key.sizeBytes() == 0) {
            throw invalid("A key must not be empty.");
        }
        return key;
    }

    /** Reads a key that may be empty. */
    Bytes prefix(String what) throws ProtocolException {
        int sizeBytes = u16(what + "'s length");
        if (sizeBytes > Limits.KEY_BYTES_MAX) {
            throw new ProtocolException(
                    requestId,
                    Refusal.TOO_LARGE,
                    "A key has at most "
                            + Limits.KEY_BYTES_MAX
                            + " bytes, this one has "
                            + sizeBytes
                            + ".");
        }
        return take(sizeBytes, what);
    }

    Bytes value() throws ProtocolException {
        int sizeBytes = u32("the value's length");
        if (sizeBytes < 0 || sizeBytes > Limits.VALUE_BYTES_MAX) {
            throw new ProtocolException(
                    requestId,
                    Refusal.TOO_LARGE,
                    "A value has at most "
                            + Limits.VALUE_BYTES_MAX
                            + " bytes, this one has "
                            + Integer.toUnsignedString(sizeBytes)
                            + ".");
        }
        return take(sizeBytes, "the value");
    }

    List<Bytes> values() throws ProtocolException {
        int count = count("elements", Integer.BYTES);
        List<Bytes> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(value());
        }
        return values;
    }

    List<Bytes> keys() throws ProtocolException {
        int count = count("keys", Short.BYTES);
        List<Bytes> keys = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            keys.add(key());
        }
        return keys;
    }

    /**
     * Reads how many elements follow. Refuses a number that the frame has no room for.
     *
     * @param bytesMin minimum size of one element
     */
    int count(String what, int bytesMin) throws ProtocolException {
        int count = u32("the number of " + what);
        if (count < 0 || count > in.remaining() / bytesMin) {
            throw invalid(
                    "The frame has no room for "
                            + Integer.toUnsignedString(count)
                            + " "
                            + what
                            + ".");
        }
        return count;
    }

    String id() throws ProtocolException {
        return take(u8("an id's length"), "an id").text();
    }

    String message() throws ProtocolException {
        return take(u16("a message's length"), "a message").text();
    }

    /** Refuses extra bytes after the last field. */
    void end(String what) throws ProtocolException {
        if (in.hasRemaining()) {
            throw invalid(in.remaining() + " bytes are left over after the " + what + ".");
        }
    }

    ProtocolException invalid(String sentence) {
        return new ProtocolException(requestId, Refusal.INVALID, sentence);
    }

    ProtocolException unsupported(String sentence) {
        return new ProtocolException(requestId, Refusal.UNSUPPORTED, sentence);
    }

    private Bytes take(int sizeBytes, String what) throws ProtocolException {
        // Check before allocating, so that a wrong length cannot cost memory.
        need(sizeBytes, what);
        byte[] bytes = new byte[sizeBytes];
        in.get(bytes);
        return Bytes.wrap(bytes);
    }

    private void need(int sizeBytes, String what) throws ProtocolException {
        if (in.remaining() < sizeBytes) {
            throw invalid(
                    "The frame ends inside "
                            + what
                            + ": "
                            + sizeBytes
                            + " bytes needed, "
                            + in.remaining()
                            + " left.");
        }
    }
}
