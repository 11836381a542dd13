package raft.client;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Writes the fields of a frame in two passes: the first counts the bytes, the second fills a buffer
 * of exactly that size. So each layout is defined only once, and the buffer never has to grow.
 */
final class Output {
    private static final int LENGTH_BYTES = 4;

    /** Null in the counting pass. */
    private final @Nullable ByteBuffer buffer;

    private int sizeBytes;

    private Output(@Nullable ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /** Returns a whole frame, starting with its length, ready to be read. */
    static ByteBuffer frame(Consumer<Output> fields) {
        int bodyBytes = count(fields);
        ByteBuffer frame = ByteBuffer.allocate(LENGTH_BYTES + bodyBytes).putInt(bodyBytes);
        fields.accept(new Output(frame));
        return frame.flip();
    }

    /** Returns the fields without a frame length. */
    static Bytes bytes(Consumer<Output> fields) {
        ByteBuffer bytes = ByteBuffer.allocate(count(fields));
        fields.accept(new Output(bytes));
        return Bytes.wrap(bytes.array());
    }

    private static int count(Consumer<Output> fields) {
        Output counter = new Output(null);
        fields.accept(counter);
        return counter.sizeBytes;
    }

    Output u8(int value) {
        if (buffer == null) {
            sizeBytes += Byte.BYTES;
        } else {
            buffer.put((byte) value);
        }
        return this;
    }

    Output u16(int value) {
        if (buffer == null) {
            sizeBytes += Short.BYTES;
        } else {
            buffer.putShort((short) value);
        }
        return this;
    }

    Output u32(int value) {
        if (buffer == null) {
            sizeBytes += Integer.BYTES;
        } else {
            buffer.putInt(value);
        }
        return this;
    }

    Output u64(long value) {
        if (buffer == null) {
            sizeBytes += Long.BYTES;
        } else {
            buffer.putLong(value);
        }
        return this;
    }

    /** Writes a 16-bit length, then the key. */
    Output key(Bytes key) {
        return u16(key.sizeBytes()).bytes(key.unsafeArray());
    }

    /** Writes a 32-bit length, then the value. */
    Output value(Bytes value) {
        return u32(value.sizeBytes()).bytes(value.unsafeArray());
    }

    /**
     * Writes an 8-bit length, then the text.
     *
     * @throws IllegalArgumentException if it is longer than {@link Limits#ID_BYTES_MAX}
     */
    Output id(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Limits.ID_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "an id has at most "
                            + Limits.ID_BYTES_MAX
                            + " bytes, this one has "
                            + bytes.length);
        }
        return u8(bytes.length).bytes(bytes);
    }

    /**
     * Writes a 16-bit length, then the text. Truncates a long text, but never inside a character.
     */
    Output message(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Limits.MESSAGE_BYTES_MAX) {
            int end = Limits.MESSAGE_BYTES_MAX;
            while ((bytes[end] & 0xC0) == 0x80) {
                end--;
            }
            bytes = Arrays.copyOf(bytes, end);
        }
        return u16(bytes.length).bytes(bytes);
    }

    private Output bytes(byte[] bytes) {
        if (buffer == null) {
            sizeBytes += bytes.length;
        } else {
            buffer.put(bytes);
        }
        return this;
    }
}
