package raft.harness.virtual.scheduled;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.system.network.ClientSocket;
import raft.harness.system.network.SocketGroup;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.SequencedSet;

/** Connections of the {@link Dialer} that one thread serves, in the order of their news. */
final class DialedSockets implements SocketGroup {
    private final VirtualTimeline timeline;
    private final Dialer dialer;
    private final SequencedSet<DialedSocket> withNews = new LinkedHashSet<>();
    private volatile boolean isWoken;

    DialedSockets(VirtualTimeline timeline, Dialer dialer) {
        this.timeline = timeline;
        this.dialer = dialer;
    }

    @Override
    public ClientSocket connect(
            InetSocketAddress address, @Nullable Credentials credentials, Runnable selected) {
        DialedNetwork.requirePlainText(credentials);
        DialedSocket socket = new DialedSocket(selected);
        socket.number = dialer.connect(address, socket);
        return socket;
    }

    @Override
    public void select(long nanos) {
        try {
            timeline.awaitCondition(() -> isWoken || !withNews.isEmpty(), nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        isWoken = false;
        while (!withNews.isEmpty()) {
            withNews.removeFirst().selected.run();
        }
    }

    @Override
    public void wakeUp() {
        isWoken = true;
    }

    @Override
    public void close() {}

    private final class DialedSocket implements ClientSocket, Dialer.Listener {
        private final Runnable selected;
        private final Queue<ByteBuffer> input = new ArrayDeque<>();
        private int number;
        private boolean isConnected;

        /** Null while the connection lasts, and "" after an orderly end. */
        private @Nullable String error;

        DialedSocket(Runnable selected) {
            this.selected = selected;
        }

        @Override
        public void connected() {
            isConnected = true;
            withNews.add(this);
        }

        @Override
        public void received(byte[] bytes) {
            input.add(ByteBuffer.wrap(bytes));
            withNews.add(this);
        }

        @Override
        public void ended(String why) {
            error = why;
            withNews.add(this);
        }

        @Override
        public boolean finishConnect() throws IOException {
            if (!isConnected && error != null) {
                throw new ConnectException(error.isEmpty() ? "Connection closed" : error);
            }
            return isConnected;
        }

        @Override
        public boolean shakeHands(String node) {
            return true;
        }

        @Override
        public void send(ByteBuffer bytes) throws IOException {
            if (error != null) {
                throw new IOException(error.isEmpty() ? "Broken pipe" : error);
            }
            dialer.send(number, bytes);
        }

        @Override
        public void flush() {}

        @Override
        public int read(ByteBuffer into) throws IOException {
            ByteBuffer first = input.peek();
            if (first == null) {
                if (error != null && !error.isEmpty()) {
                    throw new IOException(error);
                }
                return error == null ? 0 : -1;
            }
            int count = Math.min(first.remaining(), into.remaining());
            into.put(first.slice(first.position(), count));
            if (!first.position(first.position() + count).hasRemaining()) {
                input.remove();
            }
            return count;
        }

        @Override
        public boolean hasInput() {
            return !input.isEmpty() || error != null;
        }

        @Override
        public void close() {
            error = "Socket closed";
            dialer.close(number);
        }
    }
}
