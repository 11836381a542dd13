package raft.client;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;

import java.nio.ByteBuffer;

/**
 * Collects bytes from a connection and splits them into frames (u32 length, then that many bytes).
 *
 * <p>Memory grows with the bytes received, not with the announced length: a peer that announces 2
 * MiB and sends nothing costs nothing. A length above the limit is refused immediately. A server
 * can ask how much memory an unfinished frame will need ({@link #neededBytes}) and free the buffer
 * ({@link #release}). Not thread-safe.
 */
public final class FrameBuffer {
    /** Initial size. Enough for most frames; the buffer grows only for a larger one. */
    public static final int START_BYTES = 8192;

    private static final int LENGTH_BYTES = 4;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** Bytes [start, data.position()) were received but not returned as frames yet. */
    private ByteBuffer data = ByteBuffer.allocate(START_BYTES);

    private int start;

    /**
     * Returns the buffer to read the next bytes into. Call {@link #next} afterwards until it
     * returns null. The buffer is backed by an array and always has room. This call invalidates the
     * frame last returned.
     *
     * @throws IllegalStateException if the buffer is full of frames that the caller has not taken
     */
    public ByteBuffer space() {
        int pending = data.position() - start;
        if (pending == 0 && data.capacity() != START_BYTES) {
            data = ByteBuffer.allocate(START_BYTES);
            start = 0;
        } else if (pending == 0 || !data.hasRemaining()) {
            makeRoom(pending);
        }
        return data;
    }

    /**
     * Returns the next complete frame without its length, or null if more bytes are needed. The
     * frame is valid until {@link #space} is called.
     *
     * @param frameBytesMax maximum size of a frame, ≤ {@link Limits#FRAME_BYTES_MAX}
     * @throws ProtocolException with request id 0 if the announced length exceeds that maximum
     */
    public @Nullable ByteBuffer next(int frameBytesMax) throws ProtocolException {
        int pending = data.position() - start;
        if (pending < LENGTH_BYTES) {
            return null;
        }
        int length = data.getInt(start);
        if (length < 0 || length > frameBytesMax) {
            throw new ProtocolException(
                    0,
                    Refusal.TOO_LARGE,
                    "A frame of "
                            + Integer.toUnsignedString(length)
                            + " bytes was announced, at most "
                            + frameBytesMax
                            + " are allowed.");
        }
        if (pending < LENGTH_BYTES + length) {
            return null;
        }
        ByteBuffer frame = data.slice(start + LENGTH_BYTES, length);
        start += LENGTH_BYTES + length;
        return frame;
    }

    /** Returns the buffer size that the unfinished frame needs, but at least the current size. */
    public int neededBytes() {
        int pending = data.position() - start;
        return pending < LENGTH_BYTES
                ? data.capacity()
                : Math.max(data.capacity(), LENGTH_BYTES + data.getInt(start));
    }

    /** Returns whether no received bytes are waiting. */
    public boolean isEmpty() {
        return data.position() == start;
    }

    /** Frees the memory and drops all received bytes. The frame last returned stays valid. */
    public void release() {
        data = NOTHING;
        start = 0;
    }

    /**
     * Returns whether the received bytes are a TLS alert, which means that the server requires TLS.
     */
    boolean holdsTlsAlert() {
        return data.position() - start >= 2 && data.get(start) == 0x15 && data.get(start + 1) == 3;
    }

    private void makeRoom(int pending) {
        if (pending == data.capacity()) {
            int needed = neededBytes();
            if (needed == pending) {
                throw new IllegalStateException(
                        pending + " bytes are waiting, take the frames first");
            }
            ByteBuffer larger = ByteBuffer.allocate(Math.min(2 * pending, needed));
            larger.put(data.flip());
            data = larger;
        } else {
            data.limit(data.position()).position(start);
            data.compact();
            start = 0;
        }
    }
}
