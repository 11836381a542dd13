package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.harness.plan.Keyed;
import raft.peer.Frame;
import raft.peer.FrameBuffer;
import raft.peer.PeerCodec;
import raft.peer.PeerProtocolException;

import java.nio.ByteBuffer;

/** Checks that the codec between nodes detects a flipped bit. */
final class Corruption {
    private Corruption() {}

    /**
     * Flips one bit of the message's frame and decodes it. Returns "" if the codec delivers no
     * message, otherwise a sentence about the wrong message that it decoded.
     *
     * @param key random number that chooses the bit
     */
    static String accepted(Message message, long key) {
        ByteBuffer frame = ByteBuffer.allocate(PeerCodec.frameBytesBound(message));
        PeerCodec.encode(message, frame);
        frame.flip();
        int bit = Keyed.below(key, frame.limit() * 8);
        frame.put(bit / 8, (byte) (frame.get(bit / 8) ^ 1 << bit % 8));
        FrameBuffer buffer = new FrameBuffer();
        try {
            Frame read = next(buffer, frame);
            return read == null
                    ? "" // The flipped bit is in the length, so the codec waits for more bytes.
                    : "bit "
                            + bit
                            + " of "
                            + message
                            + " was flipped, and the codec decoded it as "
                            + PeerCodec.decode(read);
        } catch (PeerProtocolException e) {
            return "";
        }
    }

    private static @Nullable Frame next(FrameBuffer buffer, ByteBuffer bytes)
            throws PeerProtocolException {
        Frame read = null;
        while (read == null && bytes.hasRemaining()) {
            ByteBuffer space = buffer.space();
            int count = Math.min(space.remaining(), bytes.remaining());
            space.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            read = buffer.next(Frame.BODY_BYTES_MAX);
        }
        return read;
    }
}
