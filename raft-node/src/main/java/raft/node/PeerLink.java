package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.Message;
import raft.core.NodeId;
import raft.peer.Frame;
import raft.peer.FrameBuffer;
import raft.peer.Handshake;
import raft.peer.Handshake.Goodbye;
import raft.peer.Handshake.Hello;
import raft.peer.PeerCodec;
import raft.peer.PeerProtocolException;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import javax.net.ssl.SSLException;

/**
 * Sends Raft messages to one peer. The peer sends its own Raft messages over another connection.
 *
 * <p>Messages may get lost, as Raft allows. The queue is limited, and messages that do not fit are
 * dropped and counted. Messages are also dropped while there is no connection, because Raft will
 * send newer ones later. Votes, heartbeats and acknowledgements overtake entries.
 *
 * <p>If the network drops all packets, the connection still looks alive, and TCP waits longer and
 * longer before it tries again. So the peer must answer pings over the same connection. On a slow
 * network, a ping may be stuck behind a large message, so the peer also reports that it is still
 * receiving. If the peer sends nothing for {@link #SILENCE_MILLIS_MAX}, the link reconnects.
 */
final class PeerLink implements Peers.Link {
    static final int SILENCE_MILLIS_MAX = 1000;
    static final int PING_MILLIS = 200;

    private static final int CONTROL_COUNT_MAX = 4096;
    private static final long BULK_BYTES_MAX = 32 << 20;
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int CONNECT_MILLIS_MAX = 500;
    private static final int BACKOFF_MILLIS_MIN = 20;
    private static final int BACKOFF_MILLIS_MAX = 250;

    private final NodeId peer;
    private final NodeConfig.Address address;
    private final Supplier<Hello> hello;
    private final PeerIdentities identities;
    private final @Nullable Certificates certificates;
    private final NodeClock clock;
    private final Counters counters;
    private final Log log;
    private final Random jitter;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // Guarded by the lock.
    private ArrayDeque<Message> control = new ArrayDeque<>();
    private final ArrayDeque<Message> bulk = new ArrayDeque<>();
    private long bulkBytes;
    private boolean waiting;
    private boolean connected;
    private boolean stopped;
    private @Nullable SocketChannel channel;

    // Used by the sending thread and by the thread that reads the answers to pings.
    /** When each unanswered ping was sent, oldest first. */
    private final Queue<Long> pingNanos = new ConcurrentLinkedQueue<>();

    private volatile String lastTrouble = "";
    private volatile long rttNanos = -1;

    // Used only by the sending thread.
    private ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private long nextPingNanos;
    private long peerDataId;

    /** Whether the peer ended the last connection with a goodbye. */
    private volatile boolean refused;

    PeerLink(
            NodeId peer,
            NodeConfig.Address address,
            Supplier<Hello> hello,
            PeerIdentities identities,
            @Nullable Certificates certificates,
            NodeClock clock,
            Counters counters,
            Log log,
            long seed) {
        this.peer = peer;
        this.address = address;
        this.hello = hello;
        this.identities = identities;
        this.certificates = certificates;
        this.clock = clock;
        this.counters = counters;
        this.log = log;
        this.jitter = new Random(seed);
    }

    @Override
    public void send(Message message) {
        boolean isBulk =
                message instanceof Message.InstallSnapshot
                        || (message instanceof Message.AppendEntries append
                                && !append.entries().isEmpty());
        long sizeBytes = isBulk ? PeerCodec.frameBytesBound(message) : 0;
        lock.lock();
        try {
            if (!connected
                    || (isBulk
                            ? bulkBytes + sizeBytes > BULK_BYTES_MAX
                            : control.size() >= CONTROL_COUNT_MAX)) {
                counters.framesDropped.incrementAndGet();
                return;
            }
            if (isBulk) {
                bulk.add(message);
                bulkBytes += sizeBytes;
            } else {
                control.add(message);
            }
            if (waiting) {
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    boolean isConnected() {
        lock.lock();
        try {
            return connected;
        } finally {
            lock.unlock();
        }
    }

    int queuedCount() {
        lock.lock();
        try {
            return control.size() + bulk.size();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the round-trip time of the last answered ping, or -1 if there was none. */
    long rttMicros() {
        long nanos = rttNanos;
        return nanos < 0 ? -1 : TimeUnit.NANOSECONDS.toMicros(nanos);
    }

    NodeId peer() {
        return peer;
    }

    @Override
    public void reconnect() {
        lock.lock();
        try {
            closeQuietly(channel);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void stop() {
        lock.lock();
        try {
            stopped = true;
            changed.signal();
            closeQuietly(channel);
        } finally {
            lock.unlock();
        }
    }

    /** Runs the sending thread until {@link #stop}. */
    void run() {
        int backoffMillis = BACKOFF_MILLIS_MIN;
        while (!isStopped()) {
            try (SocketChannel connection = SocketChannel.open()) {
                FrameBuffer in = new FrameBuffer();
                PeerWire wire = connect(connection, in);
                long connectedNanos = clock.nanoTime();
                try {
                    serve(wire, in);
                } finally {
                    long lastedMillis = (clock.nanoTime() - connectedNanos) / 1_000_000;
                    // If the connection did not last long, keep increasing the backoff: the peer
                    // may be closing each new connection immediately.
                    backoffMillis =
                            lastedMillis < SILENCE_MILLIS_MAX ? backoffMillis : BACKOFF_MILLIS_MIN;
                }
            } catch (IOException e) {
                trouble(e);
            } catch (InterruptedException e) {
                return;
            } finally {
                disconnected();
            }
            sleep(backoffMillis / 2 + jitter.nextInt(backoffMillis));
            backoffMillis = Math.min(2 * backoffMillis, BACKOFF_MILLIS_MAX);
        }
    }

    private PeerWire connect(SocketChannel connection, FrameBuffer in) throws IOException {
        lock.lock();
        try {
            if (stopped) {
                throw new EOFException("stopped");
            }
            channel = connection;
        } finally {
            lock.unlock();
        }
        connection.setOption(StandardSocketOptions.TCP_NODELAY, true);
        // Resolve the name each time, because a restarted container may have another address.
        InetSocketAddress target = new InetSocketAddress(address.host(), address.port());
        if (target.isUnresolved()) {
            throw new UnknownHostException("cannot resolve " + address.host());
        }
        connection.socket().connect(target, CONNECT_MILLIS_MAX);
        connection.socket().setSoTimeout(SILENCE_MILLIS_MAX);
        PeerWire wire = PeerWire.over(connection, certificates, true);
        if (!wire.isFrom(peer)) {
            throw new PeerProtocolException("its certificate does not name node " + peer);
        }
        Hello mine = hello.get();
        wire.write(PeerCodec.encode(mine));
        wire.setReadMillisMax(SILENCE_MILLIS_MAX);
        InputStream stream = wire.in();
        Frame frame;
        while ((frame = in.next(Frame.HANDSHAKE_BYTES_MAX)) == null) {
            fill(in, stream);
        }
        switch (PeerCodec.decodeHandshake(frame)) {
            case Hello theirs -> {
                String mismatch = Handshake.mismatch(mine, theirs, peer);
                if (mismatch != null) {
                    throw new PeerProtocolException(mismatch);
                }
                peerDataId = theirs.dataId();
                String objection = identities.objection(peer, peerDataId);
                if (objection != null) {
                    log.warn("rejecting votes and acknowledgements: " + objection);
                }
            }
            case Goodbye goodbye ->
                    throw new PeerProtocolException("it refuses: " + goodbye.reason());
        }
        return wire;
    }

    /**
     * The peer may have refused the last connection because it does not know that this node was
     * added again.
     */
    private void explainRefusal(PeerWire connection) throws IOException {
        long addedIndex = identities.addedIndex(hello.get().nodeId());
        boolean wasRefused = refused;
        refused = false;
        if (wasRefused && addedIndex > 0) {
            connection.write(PeerCodec.encodeAddedAt(addedIndex));
        }
    }

    private void serve(PeerWire connection, FrameBuffer in)
            throws IOException, InterruptedException {
        counters.peerConnects.incrementAndGet();
        lastTrouble = "";
        pingNanos.clear();
        explainRefusal(connection);
        log.info("connected to " + peer + " at " + address);
        Thread listener = Threads.start("pongs-" + peer, () -> listenForPongs(connection, in));
        nextPingNanos = clock.nanoTime();
        lock.lock();
        try {
            connected = !stopped;
        } finally {
            lock.unlock();
        }
        try {
            List<Message> messages = new ArrayList<>();
            while (takeBatch(messages, connection)) {
                boolean trusted = identities.objection(peer, peerDataId) == null;
                int sentCount = 0;
                for (Message message : messages) {
                    if (trusted || PeerIdentities.mayGoToAnyone(message)) {
                        put(message, connection);
                        sentCount++;
                    }
                }
                counters.framesSent.addAndGet(sentCount);
                counters.framesDropped.addAndGet(messages.size() - sentCount);
                messages.clear();
                ping();
                flush(connection);
            }
        } finally {
            closeQuietly(connection);
            listener.join();
        }
    }

    /**
     * Takes all control messages but only some bulk messages (entries and snapshots), so that new
     * control messages do not wait long.
     */
    private boolean takeBatch(List<Message> messages, PeerWire connection)
            throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left;
            waiting = true;
            while (control.isEmpty()
                    && bulk.isEmpty()
                    && !stopped
                    && connection.isOpen()
                    && (left = nextPingNanos - clock.nanoTime()) > 0) {
                changed.awaitNanos(left);
            }
            waiting = false;
            if (stopped || !connection.isOpen()) {
                return false;
            }
            messages.addAll(control);
            control.clear();
            if (control.size() == 0 && messages.size() > 1024) {
                control = new ArrayDeque<>();
            }
            long takenBytes = 0;
            while (!bulk.isEmpty() && takenBytes < BUFFER_BYTES) {
                Message message = bulk.remove();
                takenBytes += PeerCodec.frameBytesBound(message);
                messages.add(message);
            }
            bulkBytes -= takenBytes;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void put(Message message, PeerWire connection) throws IOException {
        int boundBytes = PeerCodec.frameBytesBound(message);
        if (out.remaining() < boundBytes) {
            flush(connection);
        }
        if (boundBytes > out.capacity()) {
            ByteBuffer large = ByteBuffer.allocate(boundBytes);
            PeerCodec.encode(message, large);
            connection.write(large.flip());
        } else {
            PeerCodec.encode(message, out);
        }
    }

    private void ping() {
        long now = clock.nanoTime();
        if (now - nextPingNanos >= 0) {
            if (out.remaining() >= Frame.HEADER_BYTES) {
                PeerCodec.encodeEmpty(PeerCodec.PING, out);
                pingNanos.add(now);
            }
            nextPingNanos = now + TimeUnit.MILLISECONDS.toNanos(PING_MILLIS);
        }
    }

    private void flush(PeerWire connection) throws IOException {
        connection.write(out.flip());
        out.clear();
    }

    private static void fill(FrameBuffer in, InputStream stream) throws IOException {
        ByteBuffer space = in.space();
        int got =
                stream.read(
                        space.array(), space.arrayOffset() + space.position(), space.remaining());
        if (got < 0) {
            throw new EOFException("the other side closed the connection");
        }
        space.position(space.position() + got);
    }

    /**
     * Reads the peer's answers to pings. Closes the connection if the peer goes silent. This also
     * frees the sending thread from a write that would block forever.
     */
    private void listenForPongs(PeerWire connection, FrameBuffer in) {
        try {
            InputStream stream = connection.in();
            while (true) {
                Frame frame = in.next(Frame.HANDSHAKE_BYTES_MAX);
                if (frame == null) {
                    fill(in, stream);
                } else if (frame.type() == PeerCodec.PONG) {
                    Long sentNanos = pingNanos.poll();
                    if (sentNanos != null) {
                        rttNanos = clock.nanoTime() - sentNanos;
                    }
                } else if (frame.type() != PeerCodec.RECEIVING) {
                    refused = true;
                    throw PeerCodec.decodeHandshake(frame) instanceof Goodbye goodbye
                            ? new PeerProtocolException("it refuses: " + goodbye.reason())
                            : new PeerProtocolException("it sent a second hello");
                }
            }
        } catch (SocketTimeoutException e) {
            trouble(new IOException("no answer for " + SILENCE_MILLIS_MAX + " ms", e));
        } catch (IOException e) {
            trouble(e);
        } finally {
            closeQuietly(connection);
            lock.lock();
            try {
                changed.signal();
            } finally {
                lock.unlock();
            }
        }
    }

    private void disconnected() {
        lock.lock();
        try {
            counters.framesDropped.addAndGet(control.size() + bulk.size());
            connected = false;
            channel = null;
            control.clear();
            bulk.clear();
            bulkBytes = 0;
        } finally {
            lock.unlock();
        }
        out.clear();
    }

    /** Logs why there is no connection, once per outage. */
    private synchronized void trouble(IOException e) {
        if (isStopped() || e instanceof ClosedChannelException) {
            // This node closed the connection itself. If there was an error, it is already logged.
            return;
        }
        if (e instanceof PeerProtocolException wrong) {
            counters.peerProtocolErrors.incrementAndGet();
            if (wrong.isChecksum()) {
                counters.checksumErrors.incrementAndGet();
            }
        }
        String trouble =
                e instanceof SSLException ssl
                        ? Certificates.explain(ssl)
                        : e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
        if (lastTrouble.isEmpty()) {
            log.warn("no connection to " + peer + " at " + address + ": " + trouble);
        }
        lastTrouble = trouble;
    }

    private boolean isStopped() {
        lock.lock();
        try {
            return stopped;
        } finally {
            lock.unlock();
        }
    }

    private void sleep(int millis) {
        lock.lock();
        try {
            long left = TimeUnit.MILLISECONDS.toNanos(millis);
            while (!stopped && left > 0) {
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            stopped = true;
        } finally {
            lock.unlock();
        }
    }

    private static void closeQuietly(@Nullable Closeable connection) {
        if (connection != null) {
            try {
                connection.close();
            } catch (IOException e) {
                // The file descriptor is closed anyway.
            }
        }
    }
}
