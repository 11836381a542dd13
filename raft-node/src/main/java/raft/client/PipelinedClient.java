package raft.client;

import org.jspecify.annotations.Nullable;

import raft.client.CallException.Fate;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends many requests at once, over one or more connections that share one thread.
 *
 * <p>Requests made while the thread is busy are sent together, which saves system calls. Like
 * {@link ClientConnection}, this client never retries a request and never follows a leader hint.
 * Requests have no timeout: a request waits until its reply arrives or its connection closes.
 */
public final class PipelinedClient implements AutoCloseable {
    private static final int SEND_BYTES = 256 << 10;

    private final Selector selector;
    private final Thread thread;
    private final AtomicBoolean woken = new AtomicBoolean();

    // Work handed over by other threads; guarded by this lock.
    private final Object lock = new Object();
    private List<Runnable> handedOver = new ArrayList<>();
    private boolean closed;

    // Used only by the client's thread.
    private final ByteBuffer sendBuffer = ByteBuffer.allocateDirect(SEND_BYTES);
    private final List<Connection> open = new ArrayList<>();
    private final List<Connection> dirty = new ArrayList<>();

    /**
     * Receives the outcome of a request. It must not block, because it usually runs on the client's
     * thread.
     */
    public interface Callback {
        /** The node answered. */
        void replied(Reply reply);

        /**
         * No reply will come. {@link CallException#fate} says whether the node may have run the
         * request.
         */
        void failed(CallException cause);
    }

    /** Starts the thread, without any connection. */
    public PipelinedClient() {
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open a selector", e);
        }
        thread = new Thread(this::run, "raft-client");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Connects and performs the handshake; blocks.
     *
     * @param timeoutMillis total time limit for connecting and the handshake; must be positive
     * @throws CallException like {@link ClientConnection#connect}
     */
    public Connection connect(String host, int port, long timeoutMillis) throws CallException {
        return connect(host, port, null, timeoutMillis);
    }

    /** Like {@link ClientConnection#connect(String, int, Credentials, long)}. */
    public Connection connect(
            String host, int port, @Nullable Credentials credentials, long timeoutMillis)
            throws CallException {
        String address = host + ":" + port;
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        SocketChannel channel = null;
        try {
            channel = Opening.channel();
            FrameBuffer frames = new FrameBuffer();
            InetSocketAddress target = new InetSocketAddress(host, port);
            Wire wire = open(channel, target, credentials, frames, deadlineNanos);
            Connection connection = new Connection(address, channel, wire, frames);
            hand(() -> register(connection));
            return connection;
        } catch (IOException e) {
            closeQuietly(channel);
            throw new CallException(
                    Fate.NOT_SENT, "cannot talk to " + address + ": " + e.getMessage(), e);
        }
    }

    /** Connects and performs the handshake with a temporary selector, on the caller's thread. */
    private static Wire open(
            SocketChannel channel,
            InetSocketAddress target,
            @Nullable Credentials credentials,
            FrameBuffer frames,
            long deadlineNanos)
            throws IOException {
        try (Selector selector = Selector.open()) {
            SelectionKey key = channel.register(selector, 0);
            return new Opening(selector, channel, key, deadlineNanos)
                    .open(target, credentials, frames)
                    .wire();
        }
    }

    /**
     * Runs {@code work} on the client's thread, which also runs the callbacks. Does nothing if the
     * client is closed.
     */
    public void execute(Runnable work) {
        hand(work);
    }

    /** Closes all connections; waiting requests fail. Idempotent. */
    @Override
    public void close() {
        synchronized (lock) {
            closed = true;
        }
        selector.wakeup();
    }

    /** One connection to one node. */
    public final class Connection {
        private final String address;
        private final SocketChannel channel;
        private final Wire wire;
        private final FrameBuffer frames;

        // Used only by the client's thread.
        private final Map<Long, Callback> waiting = new HashMap<>();
        private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
        private @Nullable SelectionKey key;
        private long lastId;
        private boolean isDirty;
        private boolean ended;

        private Connection(String address, SocketChannel channel, Wire wire, FrameBuffer frames) {
            this.address = address;
            this.channel = channel;
            this.wire = wire;
            this.frames = frames;
        }

        /** Sends a request. May be called from any thread, even in a callback. Never blocks. */
        public void call(Request request, Callback callback) {
            if (Thread.currentThread().equals(thread)) {
                start(request, callback);
            } else if (!hand(() -> start(request, callback))) {
                callback.failed(notSent());
            }
        }

        private void start(Request request, Callback callback) {
            if (ended) {
                callback.failed(notSent());
                return;
            }
            long id = ++lastId;
            unsent.add(ClientCodec.encodeCall(id, request));
            waiting.put(id, callback);
            markDirty();
        }

        private CallException notSent() {
            return new CallException(Fate.NOT_SENT, "the connection to " + address + " is closed");
        }

        private void markDirty() {
            if (!isDirty) {
                isDirty = true;
                dirty.add(this);
            }
        }

        private void read() throws IOException {
            do {
                if (wire.read(frames.space()) < 0) {
                    throw new IOException("the server closed the connection");
                }
                takeFrames();
            } while (wire.hasInput());
            if (!wire.flush()) {
                // TLS has to send something itself, for example a key update.
                markDirty();
            }
        }

        private void takeFrames() throws IOException {
            ByteBuffer frame;
            while ((frame = frames.next(Limits.FRAME_BYTES_MAX)) != null) {
                Answer answer = ClientCodec.decodeAnswer(frame);
                Callback callback = waiting.remove(answer.id());
                if (callback == null) {
                    throw new IOException(
                            "unexpected reply to request " + answer.id() + ": " + answer.reply());
                }
                callback.replied(answer.reply());
            }
        }

        private void write() throws IOException {
            isDirty = false;
            boolean taken = wire.flush();
            while (taken && !unsent.isEmpty()) {
                taken = writeSome();
            }
            SelectionKey own = key;
            if (own != null) {
                int wish = SelectionKey.OP_READ | (taken ? 0 : SelectionKey.OP_WRITE);
                if (own.interestOps() != wish) {
                    own.interestOps(wish);
                }
            }
        }

        /**
         * Sends many small frames with one system call. Returns whether the socket took everything.
         */
        private boolean writeSome() throws IOException {
            sendBuffer.clear();
            for (ByteBuffer frame : unsent) {
                int bytes = Math.min(frame.remaining(), sendBuffer.remaining());
                sendBuffer.put(frame.slice(frame.position(), bytes));
                if (!sendBuffer.hasRemaining()) {
                    break;
                }
            }
            int offered = sendBuffer.flip().remaining();
            int written = wire.write(sendBuffer);
            for (int left = written; left > 0; ) {
                ByteBuffer head = unsent.getFirst();
                int step = Math.min(left, head.remaining());
                head.position(head.position() + step);
                left -= step;
                if (!head.hasRemaining()) {
                    unsent.removeFirst();
                }
            }
            return written == offered && wire.flush();
        }

        private void end(Exception cause) {
            if (ended) {
                return;
            }
            ended = true;
            closeQuietly(channel);
            open.remove(this);
            unsent.clear();
            List<Callback> lost = new ArrayList<>(waiting.values());
            waiting.clear();
            CallException failure =
                    new CallException(
                            Fate.MAYBE_RECEIVED,
                            "no reply from " + address + ": " + cause.getMessage(),
                            cause);
            lost.forEach(callback -> callback.failed(failure));
        }
    }

    /** Hands work to the client's thread. Returns false if the client is closed. */
    private boolean hand(Runnable work) {
        synchronized (lock) {
            if (closed) {
                return false;
            }
            handedOver.add(work);
        }
        // If the flag is already set, the thread is about to look for work anyway.
        if (woken.compareAndSet(false, true)) {
            selector.wakeup();
        }
        return true;
    }

    private void register(Connection connection) {
        try {
            connection.key =
                    connection.channel.register(selector, SelectionKey.OP_READ, connection);
            open.add(connection);
        } catch (IOException e) {
            connection.end(e);
        }
    }

    private void run() {
        IOException reason = new IOException("the client was closed");
        try {
            while (turn()) {
                selector.select();
                woken.set(false);
                for (SelectionKey key : selector.selectedKeys()) {
                    ready(key);
                }
                selector.selectedKeys().clear();
            }
        } catch (IOException e) {
            reason = e;
        } finally {
            synchronized (lock) {
                closed = true;
            }
            turn();
            for (Connection connection : List.copyOf(open)) {
                connection.end(reason);
            }
            closeQuietly(selector);
        }
    }

    /**
     * Runs the work handed over and sends the resulting requests. Returns false if the client is
     * closed.
     */
    private boolean turn() {
        List<Runnable> works;
        boolean goOn;
        synchronized (lock) {
            works = handedOver;
            handedOver = new ArrayList<>();
            goOn = !closed;
        }
        works.forEach(Runnable::run);
        for (int i = 0; i < dirty.size(); i++) {
            Connection connection = dirty.get(i);
            if (!connection.ended) {
                try {
                    connection.write();
                } catch (IOException | CancelledKeyException e) {
                    connection.end(e);
                }
            }
        }
        dirty.clear();
        return goOn;
    }

    private static void ready(SelectionKey key) {
        Connection connection = (Connection) key.attachment();
        try {
            if (key.isReadable()) {
                connection.read();
            }
            if (key.isWritable()) {
                connection.markDirty();
            }
        } catch (IOException | CancelledKeyException e) {
            connection.end(e);
        }
    }

    private static void closeQuietly(@Nullable AutoCloseable closeable) {
        if (closeable != null) {
            try {
                closeable.close();
            } catch (Exception e) {
                // The file descriptor is closed anyway.
            }
        }
    }
}
