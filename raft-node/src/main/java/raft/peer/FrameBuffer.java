package raft.peer;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Collects bytes from a connection and splits them into frames. Not thread-safe.
 *
 * <p>The buffer starts at 64 KiB and grows with the bytes that have arrived, to at most twice their
 * size. The length in a frame's header is never used to allocate memory. A length above the limit
 * is refused at once.
 */
public final class FrameBuffer {
    private static final int START_BYTES = 64 << 10;
    private static final int CAPACITY_BYTES_MAX = Frame.HEADER_BYTES + Frame.BODY_BYTES_MAX;

    /** Bytes [start, data.position()) have arrived but were not returned yet. */
    private ByteBuffer data = ByteBuffer.allocate(START_BYTES);

    private int start;

    /**
     * Returns the buffer for the next bytes. Read into it, then call {@link #next} until it returns
     * null. The buffer is backed by an array and always has room. This call invalidates all earlier
     * frames.
     */
    public ByteBuffer space() {
        int pendingBytes = data.position() - start;
        if (pendingBytes == 0) {
            if (data.capacity() > START_BYTES) {
                data = ByteBuffer.allocate(START_BYTES);
            }
            data.clear();
        } else if (start > 0) {
            data.flip().position(start);
            data.compact();
        }
        start = 0;
        if (!data.hasRemaining()) {
            int capacityBytes = Math.min(2 * pendingBytes, CAPACITY_BYTES_MAX);
            if (capacityBytes == pendingBytes) {
                throw new IllegalStateException("whole frames are waiting, take them first");
            }
            data = ByteBuffer.allocate(capacityBytes).put(data.flip());
        }
        return data;
    }

    /**
     * Returns the next whole frame, or null if more bytes are needed. Its body is a view, valid
     * until {@link #space} is called.
     *
     * @param bodyBytesMax maximum size of the body, ≤ {@link Frame#BODY_BYTES_MAX}
     * @throws PeerProtocolException if the bytes cannot be a frame; the connection must be closed
     */
    public @Nullable Frame next(int bodyBytesMax) throws PeerProtocolException {
        int pendingBytes = data.position() - start;
        if (pendingBytes < Frame.HEADER_BYTES) {
            return null;
        }
        int bodyBytes = data.getInt(start);
        if (bodyBytes < 0 || bodyBytes > bodyBytesMax) {
            throw new PeerProtocolException(
                    "a frame of "
                            + Integer.toUnsignedString(bodyBytes)
                            + " bytes was announced, at most "
                            + bodyBytesMax
                            + " are allowed");
        }
        if ((data.getInt(start + 4) & 0xFFFFFF) != 0) {
            throw new PeerProtocolException("reserved bytes of a frame's header are not zero");
        }
        if (pendingBytes < Frame.HEADER_BYTES + bodyBytes) {
            return null;
        }
        if (data.getInt(start + 8) != Frame.checksum(data, start, bodyBytes)) {
            throw new PeerProtocolException("a frame's checksum does not match", true);
        }
        int type = data.get(start + 4) & 0xFF;
        ByteBuffer body = data.slice(start + Frame.HEADER_BYTES, bodyBytes);
        start += Frame.HEADER_BYTES + bodyBytes;
        return new Frame(type, body);
    }
}
