package raft.harness.virtual.sim.world;

import raft.client.ClientCodec;
import raft.client.ProtocolException;
import raft.client.Reply;
import raft.core.Message;
import raft.peer.Frame;
import raft.peer.FrameBuffer;
import raft.peer.PeerCodec;
import raft.peer.PeerProtocolException;

import java.nio.ByteBuffer;

/** Encodes and decodes what the simulated network carries, with the node's own code. */
final class Encoding {
    private static final int LENGTH_BYTES = 4;

    private FrameBuffer frames = new FrameBuffer();

    /** Checks that the receiver of a message reads what was sent. */
    void check(Message message) {
        ByteBuffer sent = ByteBuffer.allocate(PeerCodec.frameBytesBound(message));
        PeerCodec.encode(message, sent);
        sent.flip();
        try {
            Frame frame = null;
            while (frame == null && sent.hasRemaining()) {
                ByteBuffer space = frames.space();
                int count = Math.min(space.remaining(), sent.remaining());
                space.put(sent.slice(sent.position(), count));
                sent.position(sent.position() + count);
                frame = frames.next(Frame.BODY_BYTES_MAX);
            }
            if (frame == null) {
                throw new IllegalStateException("encoding: no whole frame was sent: " + message);
            }
            Message read = PeerCodec.decode(frame);
            if (!read.equals(message)) {
                throw new IllegalStateException("encoding: " + message + " arrives as " + read);
            }
        } catch (PeerProtocolException e) {
            frames = new FrameBuffer();
            throw new IllegalStateException("encoding: " + e.getMessage() + ": " + message, e);
        }
    }

    /** Encodes and decodes a reply, as if it had crossed the network. */
    static Reply overNetwork(Reply reply) {
        ByteBuffer frame = ClientCodec.encodeAnswer(1, reply);
        frame.position(frame.position() + LENGTH_BYTES);
        try {
            return ClientCodec.decodeAnswer(frame).reply();
        } catch (ProtocolException e) {
            throw new IllegalStateException("encoding: " + e.getMessage() + ": " + reply, e);
        }
    }
}
