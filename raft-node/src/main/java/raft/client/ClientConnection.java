package raft.client;

import org.jspecify.annotations.Nullable;

import raft.client.CallException.Fate;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;

/**
 * A blocking connection to one node. It runs one call at a time; calls from several threads wait
 * for each other.
 *
 * <p>It never retries a request and never follows a leader hint: the caller decides what a refusal
 * or a lost connection means. Any failure, even a timeout, closes the connection, because a late
 * reply could be mistaken for the reply to the next request.
 */
public final class ClientConnection implements AutoCloseable {
    private final String address;
    private final Selector selector;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final FrameBuffer frames = new FrameBuffer();
    private Wire wire;
    private ServerHello.Accepted server = new ServerHello.Accepted(0, "", "");
    private long lastId;

    private ClientConnection(String address) throws IOException {
        this.address = address;
        selector = Selector.open();
        // Non-blocking with a selector: only then can a write time out too.
        channel = Opening.channel();
        wire = new Wire.Plain(channel);
        key = channel.register(selector, 0);
    }

    /**
     * Connects and performs the handshake.
     *
     * @param timeoutMillis for both together, > 0
     * @throws CallException with {@link Fate#NOT_SENT} if the server does not answer in time or
     *     refuses the connection
     */
    public static ClientConnection connect(String host, int port, long timeoutMillis)
            throws CallException {
        return connect(host, port, null, timeoutMillis);
    }

    /**
     * Like {@link #connect(String, int, long)}, but uses TLS if there are credentials. The server's
     * certificate must then contain the node id that the server reports.
     *
     * @param credentials null to connect without TLS
     */
    public static ClientConnection connect(
            String host, int port, @Nullable Credentials credentials, long timeoutMillis)
            throws CallException {
        String address = host + ":" + port;
        try {
            ClientConnection connection = new ClientConnection(address);
            try {
                connection.open(
                        new InetSocketAddress(host, port),
                        credentials,
                        deadlineNanos(timeoutMillis));
            } catch (IOException e) {
                connection.close();
                throw e;
            }
            return connection;
        } catch (IOException e) {
            throw new CallException(
                    Fate.NOT_SENT, "cannot talk to " + address + ": " + e.getMessage(), e);
        }
    }

    /**
     * Sends a request and waits for its reply.
     *
     * @param timeoutMillis how long to wait, > 0
     * @throws CallException if no reply arrives; the connection is then closed
     */
    public synchronized Reply call(Request request, long timeoutMillis) throws CallException {
        if (!channel.isOpen()) {
            throw new CallException(Fate.NOT_SENT, "the connection to " + address + " is closed");
        }
        long deadlineNanos = deadlineNanos(timeoutMillis);
        long id = ++lastId;
        try {
            write(ClientCodec.encodeCall(id, request), deadlineNanos);
            Answer answer =
                    ClientCodec.decodeAnswer(readFrame(Limits.FRAME_BYTES_MAX, deadlineNanos));
            if (answer.id() == id) {
                return answer.reply();
            }
            throw new IOException(
                    "expected a reply to request "
                            + id
                            + ", but got one to request "
                            + answer.id()
                            + ": "
                            + answer.reply());
        } catch (IOException e) {
            close();
            throw new CallException(
                    Fate.MAYBE_RECEIVED, "no reply from " + address + ": " + e.getMessage(), e);
        }
    }

    /** Returns what the server reported in the handshake: version, node id and cluster id. */
    public synchronized ServerHello.Accepted server() {
        return server;
    }

    /** Closes the connection; a waiting call fails. Idempotent. */
    @Override
    public void close() {
        try (selector;
                channel) {
            selector.wakeup();
        } catch (IOException ignored) {
            // The file descriptors are closed anyway, and the caller could not do anything about
            // it.
        }
    }

    private synchronized void open(
            InetSocketAddress target, @Nullable Credentials credentials, long deadlineNanos)
            throws IOException {
        Opening.Opened opened =
                new Opening(selector, channel, key, deadlineNanos)
                        .open(target, credentials, frames);
        wire = opened.wire();
        server = opened.server();
    }

    private void write(ByteBuffer frame, long deadlineNanos) throws IOException {
        wire.write(frame);
        while (frame.hasRemaining() || !wire.flush()) {
            Opening.await(selector, key, SelectionKey.OP_WRITE, deadlineNanos);
            wire.write(frame);
        }
    }

    private ByteBuffer readFrame(int frameBytesMax, long deadlineNanos) throws IOException {
        ByteBuffer frame = frames.next(frameBytesMax);
        while (frame == null) {
            if (!wire.hasInput()) {
                Opening.await(selector, key, SelectionKey.OP_READ, deadlineNanos);
            }
            if (wire.read(frames.space()) < 0) {
                throw new IOException("the server closed the connection");
            }
            frame = frames.next(frameBytesMax);
        }
        return frame;
    }

    private static long deadlineNanos(long timeoutMillis) {
        return System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }
}
