package raft.harness.system.network;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.client.Wire;
import raft.harness.cluster.Timeline;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** Sockets of this machine, and their selector. */
final class RealSockets implements SocketGroup {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Selector selector;

    RealSockets() throws IOException {
        selector = Selector.open();
    }

    @Override
    public ClientSocket connect(
            InetSocketAddress address, @Nullable Credentials credentials, Runnable selected)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            Wire wire =
                    credentials == null
                            ? new Wire.Plain(channel)
                            : new Wire.Tls(channel, credentials.clientEngine());
            // A connection that is established at once never gets OP_CONNECT.
            int awaited =
                    channel.connect(address) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
            return new RealSocket(channel, wire, channel.register(selector, awaited, selected));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public void select(long nanos) throws IOException {
        // For the selector, 0 means no limit.
        long millis =
                nanos == Timeline.FOREVER ? 0 : Math.max(1, Math.ceilDiv(nanos, NANOS_PER_MILLI));
        selector.select(key -> ((Runnable) key.attachment()).run(), millis);
    }

    @Override
    public void wakeUp() {
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        selector.close();
    }

    private static final class RealSocket implements ClientSocket {
        private final SocketChannel channel;
        private final Wire wire;
        private final SelectionKey key;
        private ByteBuffer unsent = ByteBuffer.allocate(0);

        RealSocket(SocketChannel channel, Wire wire, SelectionKey key) {
            this.channel = channel;
            this.wire = wire;
            this.key = key;
        }

        @Override
        public boolean finishConnect() throws IOException {
            return channel.finishConnect();
        }

        @Override
        public boolean shakeHands(String node) throws IOException {
            if (!wire.shakeHands()) {
                key.interestOps(wire.flush() ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
                return false;
            }
            if (wire instanceof Wire.Tls secured && !Credentials.isFor(secured.session(), node)) {
                throw new IOException("its certificate does not name node " + node);
            }
            return true;
        }

        @Override
        public void send(ByteBuffer bytes) throws IOException {
            unsent = bytes;
            flush();
        }

        @Override
        public void flush() throws IOException {
            if (unsent.hasRemaining()) {
                wire.write(unsent);
            }
            boolean isSent = wire.flush() && !unsent.hasRemaining();
            key.interestOps(SelectionKey.OP_READ | (isSent ? 0 : SelectionKey.OP_WRITE));
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return wire.read(into);
        }

        @Override
        public boolean hasInput() throws IOException {
            return wire.hasInput();
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException ignored) {
                // The socket is gone either way.
            }
        }
    }
}
