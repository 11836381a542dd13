package raft.harness.traffic.wire;

import com.google.common.primitives.Bytes;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The input and the output of harness/native/relay.c. */
final class RelayPipes implements AutoCloseable {
    /** This frame comes back after all packets that the nodes have sent before it. */
    static final byte[] MARK = {};

    /** After the receiver's address and the kernel's header. */
    private static final int ETHERNET_AT = 4 + 10;

    private static final int MAC_BYTES = 6;
    private static final int PACKET_AT = ETHERNET_AT + 14;

    private static final int BUFFER_BYTES = 1 << 16;

    private final DataInputStream input;
    private final DataOutputStream output;

    RelayPipes(InputStream fromRelay, OutputStream toRelay) {
        this.input = new DataInputStream(new BufferedInputStream(fromRelay, BUFFER_BYTES));
        this.output = new DataOutputStream(toRelay);
    }

    static int receiver(byte[] frame) {
        return ByteBuffer.wrap(frame).getInt();
    }

    static Packet packet(byte[] frame, long nanos) {
        return new Packet(Arrays.copyOfRange(frame, PACKET_AT, frame.length), nanos);
    }

    /** Returns the frame with another packet. */
    static byte[] with(byte[] frame, Packet packet) {
        return Bytes.concat(Arrays.copyOf(frame, PACKET_AT), packet.bytes);
    }

    /** Returns a frame that brings a packet to the sender of this frame. */
    static byte[] answering(byte[] frame, Packet packet) {
        return ByteBuffer.wrap(with(frame, packet))
                .putInt(packet.destination())
                .put(ETHERNET_AT, frame, ETHERNET_AT + MAC_BYTES, MAC_BYTES)
                .put(ETHERNET_AT + MAC_BYTES, frame, ETHERNET_AT, MAC_BYTES)
                .array();
    }

    /** Waits for the next frame. */
    byte[] read() throws IOException {
        byte[] frame = new byte[input.readInt()];
        input.readFully(frame);
        return frame;
    }

    void write(byte[] frame) {
        try {
            output.writeInt(frame.length);
            output.write(frame);
        } catch (IOException e) {
            // The program has ended, which its reader notices.
        }
    }

    void flush() {
        try {
            output.flush();
        } catch (IOException e) {
            // The program has ended, which its reader notices.
        }
    }

    /** Ends the program. */
    @Override
    public void close() {
        try {
            output.close();
        } catch (IOException e) {
            // It has ended already.
        }
    }
}
