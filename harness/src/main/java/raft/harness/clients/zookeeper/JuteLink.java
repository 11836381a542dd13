package raft.harness.clients.zookeeper;

import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.InputArchive;
import org.apache.jute.Record;

import raft.client.FrameBuffer;
import raft.client.Limits;
import raft.harness.cluster.Timeline;
import raft.harness.system.network.ClientNetwork;
import raft.harness.system.network.ClientSocket;
import raft.harness.system.network.SocketGroup;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * A connection that carries ZooKeeper's frames: a length, and then records. Its methods wait until
 * the thread is interrupted.
 */
final class JuteLink {
    private final SocketGroup sockets;
    private final ClientSocket socket;
    private final FrameBuffer input = new FrameBuffer();

    /** Starts connecting. */
    JuteLink(ClientNetwork network, InetSocketAddress address) throws IOException {
        sockets = network.newSockets();
        socket = sockets.connect(address, null, () -> {});
    }

    void awaitConnection() throws IOException, InterruptedException {
        while (!socket.finishConnect()) {
            awaitNews();
        }
    }

    private void awaitNews() throws IOException, InterruptedException {
        sockets.select(Timeline.FOREVER);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /** Returns whether the connection lasts, and has brought nothing unasked. */
    boolean isIdle() {
        try {
            return socket.read(input.space()) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    void send(Record... records) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryOutputArchive archive = BinaryOutputArchive.getArchive(bytes);
        archive.writeInt(0, "length");
        for (Record record : records) {
            record.serialize(archive, "");
        }
        socket.send(ByteBuffer.wrap(bytes.toByteArray()).putInt(0, bytes.size() - Integer.BYTES));
    }

    InputArchive receive() throws IOException, InterruptedException {
        ByteBuffer frame;
        while ((frame = input.next(Limits.FRAME_BYTES_MAX)) == null) {
            int count = socket.read(input.space());
            if (count < 0) {
                throw new EOFException("the node closed the connection");
            }
            if (count == 0) {
                socket.flush();
                awaitNews();
            }
        }
        return BinaryInputArchive.getArchive(
                new ByteArrayInputStream(frame.array(), frame.arrayOffset(), frame.remaining()));
    }

    void close() {
        try (sockets) {
            socket.close();
        } catch (IOException e) {
            // The connection is gone either way.
        }
    }
}
