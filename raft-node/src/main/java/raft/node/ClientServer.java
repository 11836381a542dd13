package raft.node;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.Answer;
import raft.client.Call;
import raft.client.ClientCodec;
import raft.client.FrameBuffer;
import raft.client.Limits;
import raft.client.ProtocolException;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.client.ServerHello;
import raft.client.Wire;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/**
 * Serves all client connections on one thread. In each round, it reads from every client that has
 * sent something, hands all requests to the event loop together, and writes the answers in as few
 * packets as possible.
 *
 * <p>It limits the number of connections, the time for the handshake, and the number and total size
 * of unanswered requests. If too many requests or bytes are waiting, a new request is refused as
 * busy, so it is certainly not applied. If there are too many connections, the one that has been
 * idle for the longest time is closed. If a client does not fetch its answers, the server stops
 * reading from it.
 *
 * <p>Partly transferred requests and answers share a limited amount of memory. If there is none
 * left, a client waits for it, and clients that hold memory without making progress are closed.
 * Clients with only small requests and answers do not wait.
 */
final class ClientServer implements Closeable {
    static final int OUTSTANDING_PER_CONNECTION_MAX = 1024;
    static final int OUTSTANDING_MAX = 16_384;

    /** Time that a client gets to read the last answer before the server closes its connection. */
    private static final int FAREWELL_MILLIS_MAX = 5000;

    private static final int UNFETCHED_ANSWERS_MAX = 2 * OUTSTANDING_PER_CONNECTION_MAX;
    private static final int WRITE_BYTES = 256 << 10;
    private static final int SWEEP_MILLIS = 1000;

    /** How long a client may stall in the middle of a request or an answer. */
    private static final int STALL_MILLIS_MAX = 30_000;

    /** How long a client may stall if it holds memory for which others wait. */
    private static final int STALL_MILLIS_MAX_IF_OTHERS_WAIT = 300;

    /** How long a client may hold memory for which others wait, even if it makes progress. */
    private static final int HOLD_MILLIS_MAX_IF_OTHERS_WAIT = 5000;

    private static final int MEMORY_CHECK_MILLIS = 50;

    private final ServerSocketChannel listener;
    private final Selector selector;
    private final SelectionKey acceptKey;
    private final ServerHello.Accepted welcome;
    private final long outstandingBytesMax;
    private final Mailbox<Input> inbox;
    private final NodeClock clock;
    private final NodeConfig.Limits limits;
    private final @Nullable Certificates certificates;
    private final Counters counters;
    private final Timings timings;
    private final Log log;

    /** Guards the outbox, which holds the answers from the event loop. */
    private final Object outboxLock = new Object();

    private List<NodeCore.Answered> outbox = new ArrayList<>();
    private long outboxNanos;
    private boolean stopping;
    private volatile boolean refusing;

    // Used only by the server's thread.
    private final Set<Connection> connections = new LinkedHashSet<>();
    private final Set<Connection> dirty = new LinkedHashSet<>();
    private final List<ClientCall> calls = new ArrayList<>();
    private final ByteBuffer scratch = ByteBuffer.allocateDirect(WRITE_BYTES);
    private int outstandingCount;
    private long outstandingBytes;

    /** Memory that all clients hold for partly transferred requests and answers. */
    private long heldBytes;

    /** Clients that wait for memory, in the order in which they get it. */
    private final Set<Connection> waiting = new LinkedHashSet<>();

    private boolean memoryWasFreed;
    private long nextMemoryCheckNanos;
    private long nextSweepNanos;
    private long nextTlsLineNanos;

    /** Start of the current round; everything read in it counts as received at this time. */
    private long roundNanos;

    private int roundAnswerCount;
    private long roundAnsweredNanos;

    /** A request that waits for an answer from the event loop. */
    private final class WaitingCall extends ClientCall {
        private final Connection connection;
        private final long id;

        /**
         * @param id chosen by the client and repeated in the answer
         */
        WaitingCall(Connection connection, long id, Request request, Bytes command) {
            super(request, command, roundNanos);
            this.connection = connection;
            this.id = id;
        }

        @Override
        protected void deliver(Reply reply) {
            connection.outstandingCount--;
            outstandingCount--;
            outstandingBytes -= command().sizeBytes();
            if (!connection.closed) {
                send(connection, new Answer(id, reply));
            }
        }
    }

    /** A client's connection. Only the server's thread uses it. */
    static final class Connection {
        private final SocketChannel channel;
        private final Wire wire;
        private final FrameBuffer frames = new FrameBuffer();

        /** Answers that are not encoded yet. */
        private final ArrayDeque<Answer> answers = new ArrayDeque<>();

        private final ArrayDeque<ByteBuffer> unsent = new ArrayDeque<>();
        private @Nullable SelectionKey key;
        private boolean greeted;
        private boolean closeWhenSent;

        /**
         * Everything was sent. Incoming bytes are discarded until the client closes the connection.
         * If the server closed first, a TCP reset could destroy the last answer.
         */
        private boolean draining;

        /** Deadline for the handshake or, after {@link #giveUp}, for reading the last answer. */
        private long closeNanos;

        private boolean closed;
        private int outstandingCount;

        /**
         * When bytes were last received. {@link #movedNanos} is when bytes were last received or
         * sent.
         */
        private long heardNanos;

        private long movedNanos;

        /** Memory for a partly received request, beyond the buffer that every connection has. */
        private long frameBytes;

        /** Memory for a partly received request and for the answers in {@link #unsent}. */
        private long heldBytes;

        private long holdsSinceNanos;

        private Connection(SocketChannel channel, Wire wire, long nowNanos, long closeNanos) {
            this.channel = channel;
            this.wire = wire;
            this.heardNanos = nowNanos;
            this.movedNanos = nowNanos;
            this.closeNanos = closeNanos;
        }

        /** Returns whether closing the connection would lose nothing. */
        private boolean isUnused() {
            return outstandingCount == 0
                    && answers.isEmpty()
                    && unsent.isEmpty()
                    && frames.isEmpty();
        }
    }

    /**
     * Registers the listener; {@link #run} does the work.
     *
     * @param outstandingBytesMax maximum size of all unanswered requests. Partly transferred
     *     requests and answers have a separate limit of the same size
     */
    ClientServer(
            ServerSocketChannel listener,
            ServerHello.Accepted welcome,
            long outstandingBytesMax,
            NodeConfig.Limits limits,
            @Nullable Certificates certificates,
            Mailbox<Input> inbox,
            NodeClock clock,
            Counters counters,
            Timings timings,
            Log log)
            throws IOException {
        this.listener = listener;
        this.selector = Selector.open();
        this.welcome = welcome;
        this.outstandingBytesMax = outstandingBytesMax;
        this.limits = limits;
        this.certificates = certificates;
        this.inbox = inbox;
        this.clock = clock;
        this.counters = counters;
        this.timings = timings;
        this.log = log;
        listener.configureBlocking(false);
        acceptKey = listener.register(selector, SelectionKey.OP_ACCEPT);
    }

    /** Closes the listener. Only for a server whose thread never started. */
    @Override
    public void close() {
        closeAll();
    }

    /** Queues the answers of one turn of the event loop. */
    void answer(List<NodeCore.Answered> answers) {
        synchronized (outboxLock) {
            if (outbox.isEmpty()) {
                outboxNanos = clock.nanoTime();
            }
            outbox.addAll(answers);
        }
        selector.wakeup();
    }

    /** Refuses all new requests from now on. */
    void refuseNew() {
        refusing = true;
    }

    /** Asks the server's thread to end. It first sends as many answers as the sockets take. */
    void stop() {
        synchronized (outboxLock) {
            stopping = true;
        }
        selector.wakeup();
    }

    /**
     * Runs the server until {@link #stop}.
     *
     * @throws UncheckedIOException if the selector fails, which should never happen
     */
    void run() {
        nextSweepNanos = clock.nanoTime();
        nextTlsLineNanos = nextSweepNanos;
        try {
            while (true) {
                selector.select(
                        waiting.isEmpty()
                                ? SWEEP_MILLIS
                                : memoryWasFreed ? 1 : MEMORY_CHECK_MILLIS);
                roundNanos = clock.nanoTime();
                for (SelectionKey key : selector.selectedKeys()) {
                    ready(key);
                }
                selector.selectedKeys().clear();
                shareMemory();
                if (!calls.isEmpty()) {
                    inbox.putAll(calls);
                    calls.clear();
                }
                boolean last = takeOutbox();
                for (Connection connection : dirty) {
                    write(connection);
                }
                dirty.clear();
                if (roundAnswerCount > 0) {
                    // Record one latency sample for all answers of this round.
                    timings.reply.record(clock.nanoTime() - roundAnsweredNanos);
                }
                if (last) {
                    break;
                }
                sweep();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            closeAll();
        }
    }

    private void ready(SelectionKey key) {
        try {
            if (key.isAcceptable()) {
                accept();
                return;
            }
            Connection connection = (Connection) key.attachment();
            if (key.isReadable()) {
                read(connection);
            }
            if (key.isValid() && key.isWritable()) {
                dirty.add(connection);
            }
        } catch (CancelledKeyException e) {
            // The connection was closed earlier in this round.
        }
    }

    private long inMillis(int millis) {
        return clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void accept() {
        try {
            SocketChannel channel;
            while ((channel = listener.accept()) != null) {
                channel.configureBlocking(false);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                Wire wire =
                        certificates == null
                                ? new Wire.Plain(channel)
                                : new Wire.Tls(channel, certificates.serverEngine());
                Connection connection =
                        new Connection(
                                channel, wire, roundNanos, inMillis(limits.handshakeMillis()));
                connection.key = channel.register(selector, SelectionKey.OP_READ, connection);
                connections.add(connection);
                counters.clientConnections.incrementAndGet();
                if (connections.size() > limits.clientConnectionCountMax()
                        && !closeIdlest(connection)) {
                    refuse(connection, "This node has too many connections.");
                }
            }
        } catch (IOException e) {
            log.warn("cannot accept a client: " + e);
            if (!closeIdlest(null)) {
                // The error may last, for example if no file descriptors are left. To avoid a busy
                // loop, accept no clients until the next sweep().
                acceptKey.interestOps(0);
            }
        }
    }

    /**
     * Closes the client that has been idle for the longest time. Returns false if all clients
     * except {@code newcomer} are busy.
     */
    private boolean closeIdlest(@Nullable Connection newcomer) {
        Connection idlest = null;
        for (Connection connection : connections) {
            if (connection != newcomer
                    && connection.isUnused()
                    && (idlest == null || connection.heardNanos - idlest.heardNanos < 0)) {
                idlest = connection;
            }
        }
        if (idlest == null) {
            return false;
        }
        counters.clientsClosedIdle.incrementAndGet();
        close(idlest);
        return true;
    }

    private void read(Connection connection) {
        try {
            if (connection.draining) {
                if (connection.wire.read(scratch.clear()) < 0) {
                    close(connection);
                }
                return;
            }
            // Read from the socket only once per round, so that no client starves the others. The
            // loop repeats only for bytes that TLS has buffered.
            do {
                if (!reserveFrame(connection)) {
                    return;
                }
                int got = connection.wire.read(connection.frames.space());
                if (got < 0) {
                    close(connection);
                    return;
                }
                if (got > 0) {
                    connection.heardNanos = roundNanos;
                    connection.movedNanos = roundNanos;
                }
                takeFrames(connection);
                if (connection.frameBytes > 0 && connection.frames.isEmpty()) {
                    releaseFrame(connection);
                }
            } while (!connection.closeWhenSent && connection.wire.hasInput());
            if (!connection.wire.flush()) {
                // TLS has to send something itself, for example a part of the handshake.
                dirty.add(connection);
            }
        } catch (ProtocolException e) {
            counters.clientProtocolErrors.incrementAndGet();
            if (connection.greeted) {
                send(connection, e.answer());
                giveUp(connection);
            } else {
                refuse(connection, String.valueOf(e.getMessage()));
            }
        } catch (SSLException e) {
            refuseTls(connection, e);
        } catch (IOException e) {
            close(connection);
        }
    }

    private void takeFrames(Connection connection) throws ProtocolException {
        ByteBuffer frame;
        while (!connection.closeWhenSent
                && (frame = connection.frames.next(frameBytesMax(connection))) != null) {
            if (connection.greeted) {
                call(connection, frame);
            } else {
                greet(connection, frame);
            }
        }
    }

    /**
     * Closes a connection after a TLS error, such as a failed handshake. Logs at most one warning
     * per second.
     */
    private void refuseTls(Connection connection, SSLException why) {
        counters.clientRefusals.incrementAndGet();
        if (roundNanos - nextTlsLineNanos >= 0) {
            nextTlsLineNanos = roundNanos + TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS);
            log.warn("refused a client: " + Certificates.explain(why));
        }
        close(connection);
    }

    private static int frameBytesMax(Connection connection) {
        return connection.greeted ? Limits.FRAME_BYTES_MAX : Limits.HELLO_BYTES_MAX;
    }

    private void greet(Connection connection, ByteBuffer frame) throws ProtocolException {
        int version = ClientCodec.decodeClientHello(frame);
        if (version != ClientCodec.VERSION) {
            refuse(
                    connection,
                    "This node speaks version "
                            + ClientCodec.VERSION
                            + " of the client protocol, not "
                            + version
                            + ".");
            return;
        }
        connection.greeted = true;
        send(connection, ClientCodec.encodeServerHello(welcome));
    }

    private void refuse(Connection connection, String reason) {
        counters.clientRefusals.incrementAndGet();
        ServerHello refusal = new ServerHello.Refused(ClientCodec.VERSION, reason);
        send(connection, ClientCodec.encodeServerHello(refusal));
        giveUp(connection);
    }

    // ---- memory for partly transferred requests and answers

    /**
     * Reserves memory for the whole of a large request before more of it is read. Otherwise many
     * clients could each hold a part, and none could finish.
     *
     * @return false if the client must wait for memory
     */
    private boolean reserveFrame(Connection connection) {
        int neededBytes = connection.frames.neededBytes() - FrameBuffer.START_BYTES;
        long moreBytes = neededBytes - connection.frameBytes;
        if (moreBytes <= 0) {
            return true;
        }
        if (heldBytes > 0 && heldBytes + moreBytes > outstandingBytesMax) {
            waitForMemory(connection);
            return false;
        }
        connection.frameBytes += moreBytes;
        hold(connection, moreBytes);
        return true;
    }

    private void releaseFrame(Connection connection) {
        connection.frames.release();
        hold(connection, -connection.frameBytes);
        connection.frameBytes = 0;
    }

    private void hold(Connection connection, long moreBytes) {
        if (connection.heldBytes == 0) {
            connection.holdsSinceNanos = roundNanos;
        }
        connection.heldBytes += moreBytes;
        heldBytes += moreBytes;
        memoryWasFreed |= moreBytes < 0;
    }

    private void waitForMemory(Connection connection) {
        waiting.add(connection);
        // write() then tells the selector to stop reading from this client.
        dirty.add(connection);
    }

    /** Closes clients that keep others waiting for memory, then lets the waiting ones continue. */
    private void shareMemory() {
        if (waiting.isEmpty()) {
            return;
        }
        if (roundNanos - nextMemoryCheckNanos >= 0) {
            nextMemoryCheckNanos = inMillis(MEMORY_CHECK_MILLIS);
            for (Connection connection : List.copyOf(connections)) {
                boolean stalled =
                        !waiting.contains(connection)
                                && isStalled(connection, STALL_MILLIS_MAX_IF_OTHERS_WAIT);
                if (connection.heldBytes > 0
                        && (stalled
                                || isOver(
                                        connection.holdsSinceNanos,
                                        HOLD_MILLIS_MAX_IF_OTHERS_WAIT))) {
                    closeSlow(connection);
                }
            }
        }
        if (memoryWasFreed) {
            memoryWasFreed = false;
            List<Connection> next = List.copyOf(waiting);
            waiting.clear();
            for (Connection connection : next) {
                connection.movedNanos = roundNanos;
                dirty.add(connection);
                if (!connection.closeWhenSent) {
                    read(connection);
                }
            }
        }
    }

    private boolean isStalled(Connection connection, int millisMax) {
        return isOver(connection.movedNanos, millisMax);
    }

    private boolean isOver(long sinceNanos, int millisMax) {
        return roundNanos - sinceNanos > TimeUnit.MILLISECONDS.toNanos(millisMax);
    }

    private void closeSlow(Connection connection) {
        counters.clientsClosedSlow.incrementAndGet();
        if (!connection.greeted || connection.closeWhenSent || !connection.unsent.isEmpty()) {
            // Send no error message: the client does not expect one now, or would not read it.
            close(connection);
            return;
        }
        Reply busy = new Reply.Refused(Refusal.BUSY, null, "The request came too slowly.");
        send(connection, new Answer(0, busy));
        giveUp(connection);
    }

    private void giveUp(Connection connection) {
        releaseFrame(connection);
        connection.closeWhenSent = true;
        connection.closeNanos = inMillis(FAREWELL_MILLIS_MAX);
    }

    private void call(Connection connection, ByteBuffer frame) throws ProtocolException {
        counters.requests.incrementAndGet();
        Call call;
        try {
            call = ClientCodec.decodeCall(frame);
        } catch (ProtocolException e) {
            if (e.requestId() == 0) {
                throw e;
            }
            counters.repliesRefused.incrementAndGet();
            send(connection, e.answer());
            return;
        }
        if (refusing) {
            counters.repliesRefused.incrementAndGet();
            Reply refusal = new Reply.Refused(Refusal.STOPPING, null, "This node is stopping.");
            send(connection, new Answer(call.id(), refusal));
            return;
        }
        if (connection.outstandingCount >= OUTSTANDING_PER_CONNECTION_MAX
                || outstandingCount >= OUTSTANDING_MAX
                || outstandingBytes >= outstandingBytesMax) {
            counters.repliesRefused.incrementAndGet();
            Reply busy = new Reply.Refused(Refusal.BUSY, null, "Too many requests are waiting.");
            send(connection, new Answer(call.id(), busy));
            return;
        }
        Bytes command = call.command();
        connection.outstandingCount++;
        outstandingCount++;
        outstandingBytes += command.sizeBytes();
        calls.add(new WaitingCall(connection, call.id(), call.request(), command));
    }

    /**
     * Queues the event loop's answers for their clients. Returns whether the server must stop after
     * this round.
     */
    private boolean takeOutbox() {
        List<NodeCore.Answered> answers;
        boolean last;
        synchronized (outboxLock) {
            last = stopping;
            // Never iterate over the outbox itself, not even if it is empty: the event loop may add
            // to it at the same time.
            answers = outbox.isEmpty() ? List.of() : outbox;
            if (!answers.isEmpty()) {
                outbox = new ArrayList<>();
            }
            roundAnswerCount = answers.size();
            roundAnsweredNanos = outboxNanos;
        }
        answers.forEach(NodeCore.Answered::deliver);
        return last;
    }

    private void send(Connection connection, Answer answer) {
        connection.answers.add(answer);
        dirty.add(connection);
    }

    private void send(Connection connection, ByteBuffer hello) {
        enqueue(connection, hello);
        dirty.add(connection);
    }

    private void enqueue(Connection connection, ByteBuffer frame) {
        if (connection.unsent.isEmpty()) {
            connection.movedNanos = roundNanos;
        }
        connection.unsent.add(frame);
        hold(connection, frame.remaining());
    }

    private void write(Connection connection) {
        if (connection.closed) {
            return;
        }
        try {
            boolean taken = connection.wire.flush();
            while (taken && !(connection.unsent.isEmpty() && connection.answers.isEmpty())) {
                encodeSome(connection);
                if (connection.unsent.isEmpty()) {
                    waitForMemory(connection);
                    break;
                }
                taken = writeSome(connection);
            }
            boolean allSent =
                    connection.unsent.isEmpty()
                            && connection.answers.isEmpty()
                            && connection.wire.flush();
            if (allSent && connection.closeWhenSent && !connection.draining) {
                // Closing with unread bytes in the socket would reset the connection, and the
                // reset could destroy the last answer.
                connection.wire.shutdownOutput();
                connection.draining = true;
            }
            boolean waits = waiting.contains(connection);
            int interest = allSent || waits ? 0 : SelectionKey.OP_WRITE;
            boolean mayRead =
                    connection.closeWhenSent
                            ? connection.draining
                            : !waits && connection.answers.size() < UNFETCHED_ANSWERS_MAX;
            SelectionKey key = connection.key;
            if (key != null) {
                key.interestOps(interest | (mayRead ? SelectionKey.OP_READ : 0));
            }
        } catch (IOException | CancelledKeyException e) {
            close(connection);
        }
    }

    /** Encodes as many answers as fit into one write and into the available memory. */
    private void encodeSome(Connection connection) {
        int bytes = 0;
        for (ByteBuffer frame : connection.unsent) {
            bytes += frame.remaining();
        }
        Answer answer;
        while (bytes < WRITE_BYTES
                && (answer = connection.answers.peek()) != null
                && (heldBytes < outstandingBytesMax || (bytes == 0 && isSmall(answer.reply())))) {
            connection.answers.remove();
            ByteBuffer frame = ClientCodec.encodeAnswer(answer.id(), answer.reply());
            bytes += frame.remaining();
            enqueue(connection, frame);
        }
    }

    private static boolean isSmall(Reply reply) {
        return !(reply instanceof Reply.Ok(Result result, _, _))
                || switch (result) {
                    case Result.Found(Bytes value) -> isSmall(value);
                    case Result.Versioned(_, Bytes value) -> isSmall(value);
                    case Result.Held(_, Bytes owner) -> isSmall(owner);
                    case Result.Elements _, Result.Keys _ -> false;
                    case Result.Done _,
                            Result.Absent _,
                            Result.CompareFailed _,
                            Result.Number _,
                            Result.Configuration _ ->
                            true;
                };
    }

    private static boolean isSmall(Bytes value) {
        return value.sizeBytes() <= FrameBuffer.START_BYTES;
    }

    /**
     * Sends many small answers with one system call. Returns whether the socket took everything.
     */
    private boolean writeSome(Connection connection) throws IOException {
        ArrayDeque<ByteBuffer> unsent = connection.unsent;
        ByteBuffer head = unsent.getFirst();
        if (unsent.size() == 1 || head.remaining() > scratch.capacity()) {
            wrote(connection, connection.wire.write(head));
            if (head.hasRemaining()) {
                return false;
            }
            unsent.removeFirst();
            return true;
        }
        scratch.clear();
        for (ByteBuffer frame : unsent) {
            if (frame.remaining() > scratch.remaining()) {
                break;
            }
            scratch.put(frame.duplicate());
        }
        scratch.flip();
        int offered = scratch.remaining();
        int written = connection.wire.write(scratch);
        wrote(connection, written);
        for (int left = written; left > 0; ) {
            ByteBuffer frame = unsent.getFirst();
            int step = Math.min(left, frame.remaining());
            frame.position(frame.position() + step);
            left -= step;
            if (!frame.hasRemaining()) {
                unsent.removeFirst();
            }
        }
        return written == offered;
    }

    private void wrote(Connection connection, int bytes) {
        if (bytes > 0) {
            connection.movedNanos = roundNanos;
            hold(connection, -bytes);
        }
    }

    private void sweep() {
        long now = clock.nanoTime();
        if (now - nextSweepNanos < 0) {
            return;
        }
        nextSweepNanos = now + TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS);
        acceptKey.interestOps(SelectionKey.OP_ACCEPT);
        for (Connection connection : List.copyOf(connections)) {
            boolean late = now - connection.closeNanos > 0;
            if (connection.closeWhenSent ? late : isIdle(connection, now)) {
                close(connection);
            } else if (late && !connection.greeted) {
                refuse(connection, "No handshake within " + limits.handshakeMillis() + " ms.");
                write(connection);
            } else if (!waiting.contains(connection)
                    && !(connection.frames.isEmpty() && connection.unsent.isEmpty())
                    && isStalled(connection, STALL_MILLIS_MAX)) {
                closeSlow(connection);
                write(connection);
            } else if (connection.frames.isEmpty() && isOver(connection.heardNanos, SWEEP_MILLIS)) {
                connection.frames.release();
            }
        }
        dirty.clear();
    }

    /**
     * Returns whether the client has been silent for too long, with no request or answer pending.
     */
    private boolean isIdle(Connection connection, long now) {
        return limits.clientIdleMillis() > 0
                && connection.greeted
                && connection.isUnused()
                && now - connection.heardNanos
                        > TimeUnit.MILLISECONDS.toNanos(limits.clientIdleMillis());
    }

    private void close(Connection connection) {
        connection.closed = true;
        hold(connection, -connection.heldBytes);
        waiting.remove(connection);
        connection.frames.release();
        connection.unsent.clear();
        connection.answers.clear();
        connections.remove(connection);
        closeQuietly(connection.channel);
    }

    private void closeAll() {
        List.copyOf(connections).forEach(this::close);
        closeQuietly(listener);
        closeQuietly(selector);
    }

    private static void closeQuietly(Closeable closeable) {
        try {
            closeable.close();
        } catch (IOException e) {
            // The file descriptor is closed anyway.
        }
    }
}
