package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.client.Credentials;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.VirtualTimeException;
import raft.harness.system.SystemClients;
import raft.harness.system.network.ClientNetwork;
import raft.harness.system.network.SocketGroup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The clients of a run, which use the client protocol. Every client process has its own
 * connections. One thread serves all of them and never blocks.
 *
 * <p>The thread notices at once when a connection ends, even an idle one. So if a node is killed
 * between two operations, the next operation opens a new connection and does not end with an
 * unknown outcome.
 *
 * <p>Every invocation ends with exactly one {@link Completion.Operation}; {@link Outcomes} decides
 * its type. The completion goes to the {@code sink} given to the constructor. The sink runs in the
 * clients' thread or, after {@link #close}, in the thread that calls {@link #invoke}. It must
 * neither block nor throw.
 */
public final class ProtocolClients implements SystemClients {

    private final Map<String, InetSocketAddress> nodes;
    private final @Nullable Credentials credentials;
    private final LongSupplier nowNanos;
    private final Consumer<Completion> sink;
    private final Timeline timeline;
    private final SocketGroup sockets;

    // ---- Shared by callers and the thread
    private final Set<Long> busyProcesses = ConcurrentHashMap.newKeySet();
    private final Object gate = new Object();
    private List<Started> started = new ArrayList<>();
    private boolean closed;
    private volatile @Nullable Thread thread;
    private final CompletableFuture<Boolean> threadEnd = new CompletableFuture<>();

    // ---- Used only by the thread
    private final Map<Long, ClientLane> lanes = new HashMap<>();

    /** The thread wakes up at this time to check for timeouts. No deadline is earlier than this. */
    private long nextDeadlineNanos = Long.MAX_VALUE;

    private record Started(Invocation invocation, long deadlineNanos) {}

    /** Starts clients that connect without TLS. */
    public ProtocolClients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink) {
        this(nodes, null, nowNanos, sink, ClientNetwork.real());
    }

    /**
     * Starts the thread. Connections are opened when they are first needed.
     *
     * @param nodes name and resolved client address of each node
     * @param credentials TLS credentials, or null to connect without TLS; a node's certificate must
     *     contain the node's name
     * @param nowNanos the run's monotonic clock; any thread may call it
     * @param sink receives the completions
     * @throws UncheckedIOException if a selector cannot be opened
     */
    public ProtocolClients(
            Map<String, InetSocketAddress> nodes,
            @Nullable Credentials credentials,
            LongSupplier nowNanos,
            Consumer<Completion> sink,
            ClientNetwork network) {
        nodes.forEach((node, address) -> {
            if (address.isUnresolved()) {
                throw new IllegalArgumentException(
                        "the address of " + node + " is not resolved: " + address);
            }
        });
        this.nodes = Map.copyOf(nodes);
        this.credentials = credentials;
        this.nowNanos = nowNanos;
        this.sink = sink;
        this.timeline = network.timeline();
        try {
            sockets = network.newSockets();
        } catch (IOException e) {
            throw new UncheckedIOException("the clients could not open a selector", e);
        }
        timeline.startThread("protocol-clients", this::run);
    }

    /**
     * Starts an operation and returns at once. After {@link #close}, the operation fails
     * immediately.
     *
     * @throws IllegalArgumentException if the node is unknown
     * @throws IllegalStateException if the process already has an operation in progress
     */
    @Override
    public void invoke(Invocation invocation) {
        if (!nodes.containsKey(invocation.node())) {
            throw new IllegalArgumentException(
                    "no node " + invocation.node() + " among " + nodes.keySet());
        }
        if (!busyProcesses.add(invocation.process())) {
            throw new IllegalStateException(
                    "process " + invocation.process() + " has an operation in progress");
        }
        long deadlineNanos = nowNanos.getAsLong() + invocation.timeoutNanos();
        synchronized (gate) {
            if (!closed) {
                started.add(new Started(invocation, deadlineNanos));
                if (started.size() == 1) {
                    sockets.wakeUp();
                }
                return;
            }
        }
        refuse(invocation);
    }

    /**
     * Ends all operations in progress and closes all connections. Waits for the thread to end.
     * Idempotent.
     */
    @Override
    public void close() {
        synchronized (gate) {
            closed = true;
        }
        sockets.wakeUp();
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        try {
            timeline.join(threadEnd);
        } catch (VirtualTimeException e) {
            // The thread ends with the virtual time.
        }
    }

    private void run() {
        thread = Thread.currentThread();
        try (sockets) {
            while (!isClosed()) {
                sockets.select(nanosToDeadline());
                takeStarted().forEach(this::start);
                expire();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the clients failed", e);
        } finally {
            // Complete all operations, even after an exception, so that no caller waits forever.
            try {
                endAll();
            } finally {
                threadEnd.complete(true);
            }
        }
    }

    private boolean isClosed() {
        synchronized (gate) {
            return closed;
        }
    }

    private List<Started> takeStarted() {
        synchronized (gate) {
            if (started.isEmpty()) {
                return List.of();
            }
            List<Started> taken = started;
            started = new ArrayList<>();
            return taken;
        }
    }

    private long nanosToDeadline() {
        return nextDeadlineNanos == Long.MAX_VALUE
                ? Timeline.FOREVER
                : nextDeadlineNanos - nowNanos.getAsLong();
    }

    private void start(Started op) {
        lanes.computeIfAbsent(
                        op.invocation().process(),
                        _ ->
                                new ClientLane(
                                        nodes,
                                        credentials,
                                        sockets,
                                        nowNanos,
                                        this::wakeAt,
                                        this::complete))
                .start(op.invocation(), op.deadlineNanos());
    }

    private void wakeAt(long nanos) {
        nextDeadlineNanos = Math.min(nextDeadlineNanos, nanos);
    }

    private void expire() {
        long now = nowNanos.getAsLong();
        if (now < nextDeadlineNanos) {
            return;
        }
        lanes.values().stream()
                .filter(lane -> lane.deadlineNanos() <= now)
                .toList()
                .forEach(ClientLane::expire);
        nextDeadlineNanos =
                lanes.values().stream()
                        .mapToLong(ClientLane::deadlineNanos)
                        .min()
                        .orElse(Long.MAX_VALUE);
    }

    private void complete(Completion.Operation completion) {
        long process = completion.invocation().process();
        if (completion.type() == HistoryEvent.Type.INFO) {
            lanes.remove(process);
        }
        busyProcesses.remove(process);
        sink.accept(completion);
    }

    private void endAll() {
        synchronized (gate) {
            closed = true;
        }
        for (ClientLane lane : List.copyOf(lanes.values())) {
            lane.close();
        }
        takeStarted().forEach(op -> refuse(op.invocation()));
    }

    private void refuse(Invocation invocation) {
        busyProcesses.remove(invocation.process());
        sink.accept(
                Completion.Operation.of(invocation, Ending.CLOSED_UNSENT, null, "", null, 0, 0));
    }
}
