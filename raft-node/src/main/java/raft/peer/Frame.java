package raft.peer;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A frame between nodes: a header and a body. All numbers are big-endian.
 *
 * <pre>
 * offset  content
 *      0  int: length of the body in bytes
 *      4  byte: type
 *      5  three zero bytes
 *      8  int: CRC32C of bytes 0 to 7 and the body
 *     12  body
 * </pre>
 *
 * @param type type of the message, defined in {@link PeerCodec}
 * @param body a view of the body in the receive buffer, starting at position 0; valid until the
 *     next call of {@link FrameBuffer#space}
 */
public record Frame(int type, ByteBuffer body) {
    public static final int HEADER_BYTES = 12;

    /**
     * Maximum size of a body. An AppendEntries holds up to 1 MiB of entries, or a single entry,
     * which may be as large as the largest request.
     */
    public static final int BODY_BYTES_MAX = 4 << 20;

    /**
     * Maximum body size of a connection's first frame. It is small, so that an unknown sender
     * cannot make this node allocate much memory.
     */
    public static final int HANDSHAKE_BYTES_MAX = 1024;

    /**
     * Fills in the header in front of a body.
     *
     * @param bytes contains the frame, from {@code start} to the current position
     */
    static void seal(ByteBuffer bytes, int start, int type) {
        int bodyBytes = bytes.position() - start - HEADER_BYTES;
        bytes.putInt(start, bodyBytes).putInt(start + 4, type << 24);
        bytes.putInt(start + 8, checksum(bytes, start, bodyBytes));
    }

    /** Returns the checksum of the body and of the header fields before the checksum. */
    static int checksum(ByteBuffer bytes, int start, int bodyBytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, 8));
        crc.update(bytes.slice(start + HEADER_BYTES, bodyBytes));
        return (int) crc.getValue();
    }
}
