package raft.harness.system;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.StoredText;
import raft.harness.system.network.ClientNetwork;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Clients for a system whose Java library blocks. To test such a system, implement a {@link
 * Session} with one blocking call per operation. This class does the rest.
 *
 * <p>Every client process has its own session, which is opened before its first operation. Every
 * operation runs on its own thread and ends at the latest when its timeout expires, even if the
 * library hangs. If the node did not answer, the session is closed, and the next operation opens a
 * new one. So a late answer can never be mistaken for the answer to another request.
 */
public final class BlockingClients implements SystemClients {
    /** Key for workloads that use only one object. */
    private static final String ONLY_KEY = "register";

    /**
     * The connection of one client to one node. Its methods may block and may throw any exception.
     * {@link RequestException} says how the operation ended. After any other exception, the
     * operation may or may not have happened.
     *
     * <p>No method may repeat a request that may have taken effect.
     */
    public interface Session {
        /** Returns the value of a key, or null if the key does not exist. */
        @Nullable String read(String key) throws Exception;

        void write(String key, String value) throws Exception;

        /**
         * Writes {@code next} if the value is {@code expected}, in one atomic step.
         *
         * @param expected null if the key must not exist
         * @return whether the value was as expected
         */
        default boolean cas(String key, @Nullable String expected, String next) throws Exception {
            throw new RequestException(Ending.NOT_SUPPORTED, "cas");
        }

        /** Deletes a key. Also succeeds if the key does not exist. */
        default void delete(String key) throws Exception {
            throw new RequestException(Ending.NOT_SUPPORTED, "delete");
        }

        /** Closes the connection. May run while another method still blocks. */
        void close() throws Exception;
    }

    /** Opens sessions. */
    @FunctionalInterface
    public interface Opener {
        /**
         * Returns a connected session. An exception means that no request was sent.
         *
         * @param timeoutMillis time after which the result is not needed any more
         */
        Session open(InetSocketAddress address, long timeoutMillis) throws Exception;
    }

    /** Says how an operation ended, if the session knows more than "it may have happened". */
    public static final class RequestException extends Exception {
        private static final long serialVersionUID = 1;

        private final Ending ending;

        /**
         * @param detail details for the history, or ""
         */
        public RequestException(Ending ending, String detail) {
            super(detail);
            this.ending = ending;
        }
    }

    /** The progress of an operation. The thread that sets ENDED reports the completion. */
    private enum Stage {
        /** No request was sent yet. */
        OPENING,
        SENT,
        ENDED
    }

    private record Connection(String node, Session session) {}

    /** How an operation ended, and the value that it read. */
    private record Learnt(Ending ending, @Nullable Value value, String detail) {
        static Learnt of(Ending ending) {
            return new Learnt(ending, null, "");
        }

        /** Whether the node gave a definite answer. If not, the session is not used again. */
        boolean isAnswer() {
            return ending == Ending.DONE
                    || ending == Ending.COMPARE_FAILED
                    || ending == Ending.REFUSED;
        }
    }

    @FunctionalInterface
    private interface Call {
        Learnt on(Session session) throws Exception;
    }

    private final Map<String, InetSocketAddress> nodes;
    private final Opener opener;
    private final Consumer<Completion> sink;
    private final ClientNetwork network;

    /** Operations in progress, by process. */
    private final Map<Long, Request> requests = new ConcurrentHashMap<>();

    /** Sessions that no operation uses now, by process. */
    private final Map<Long, Connection> idle = new ConcurrentHashMap<>();

    /** Unused threads end automatically. A thread that hangs does not keep the program alive. */
    private final Executor threads;

    private volatile boolean closed;

    /**
     * @param nodes each node's name and client address
     * @param sink receives the completions
     */
    public BlockingClients(
            Map<String, InetSocketAddress> nodes, Opener opener, Consumer<Completion> sink) {
        this(nodes, opener, sink, ClientNetwork.real());
    }

    /** For the lab's built-in drivers, whose sessions use a network that may be virtual. */
    public BlockingClients(
            Map<String, InetSocketAddress> nodes,
            Opener opener,
            Consumer<Completion> sink,
            ClientNetwork network) {
        this.network = network;
        this.threads = network.timeline().newThreads("blocking-client");
        this.nodes = Map.copyOf(nodes);
        this.opener = opener;
        this.sink = sink;
    }

    @Override
    public void invoke(Invocation invocation) {
        InetSocketAddress address = nodes.get(invocation.node());
        if (address == null) {
            throw new IllegalArgumentException(
                    "no node " + invocation.node() + " among " + nodes.keySet());
        }
        Request request = new Request(invocation, address);
        if (requests.putIfAbsent(invocation.process(), request) != null) {
            throw new IllegalStateException(
                    "process " + invocation.process() + " has an operation in progress");
        }
        if (closed) {
            request.abort(Ending.CLOSED_UNSENT, Ending.CLOSED);
            return;
        }
        threads.execute(request.task);
        long timeoutMillis = Math.ceilDiv(invocation.timeoutNanos(), 1_000_000);
        var _ =
                network.orTimeout(request.ended, timeoutMillis)
                        .whenComplete(
                                (_, _) -> request.abort(Ending.TIMED_OUT_UNSENT, Ending.TIMED_OUT));
    }

    /** One operation. It ends once: by its own thread, by its timeout or by {@link #close}. */
    private final class Request {
        private final Invocation invocation;
        private final InetSocketAddress address;
        private final FutureTask<?> task = new FutureTask<>(this::run, null);
        private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.OPENING);
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private volatile @Nullable Connection connection;

        Request(Invocation invocation, InetSocketAddress address) {
            this.invocation = invocation;
            this.address = address;
        }

        private void run() {
            Call call;
            try {
                call = call(invocation);
            } catch (IllegalArgumentException e) {
                end(Stage.OPENING, new Learnt(Ending.NOT_SUPPORTED, null, message(e)));
                return;
            }
            Connection own;
            try {
                own = connect();
            } catch (Exception | LinkageError e) {
                end(Stage.OPENING, new Learnt(Ending.NOT_CONNECTED, null, message(e)));
                return;
            }
            connection = own;
            if (!stage.compareAndSet(Stage.OPENING, Stage.SENT)) {
                discard(own);
                return;
            }
            Learnt learnt;
            try {
                learnt = call.on(own.session());
            } catch (RequestException e) {
                learnt = new Learnt(e.ending, null, message(e));
            } catch (Exception | LinkageError e) {
                learnt = new Learnt(Ending.UNKNOWN, null, message(e));
            }
            end(Stage.SENT, learnt);
        }

        /** Returns the process's session, or opens one. */
        private Connection connect() throws Exception {
            Connection last = idle.remove(invocation.process());
            if (last != null && last.node().equals(invocation.node())) {
                return last;
            }
            if (last != null) {
                discard(last);
            }
            long timeoutMillis = TimeUnit.NANOSECONDS.toMillis(invocation.timeoutNanos());
            return new Connection(invocation.node(), opener.open(address, timeoutMillis));
        }

        /** Ends the operation now, whatever its thread does. */
        void abort(Ending unsent, Ending sent) {
            if (end(Stage.OPENING, Learnt.of(unsent)) || end(Stage.SENT, Learnt.of(sent))) {
                task.cancel(true);
            }
        }

        /** Ends the operation if it is still in the stage {@code expected}. */
        private boolean end(Stage expected, Learnt learnt) {
            if (!stage.compareAndSet(expected, Stage.ENDED)) {
                return false;
            }
            ended.complete(true);
            Connection used = expected == Stage.SENT ? connection : null;
            if (used != null && learnt.isAnswer()) {
                idle.put(invocation.process(), used);
            } else if (used != null) {
                discard(used);
            }
            requests.remove(invocation.process());
            sink.accept(
                    Completion.Operation.of(
                            invocation,
                            learnt.ending(),
                            learnt.value(),
                            learnt.detail(),
                            used != null && learnt.isAnswer() ? used.node() : null,
                            0,
                            0));
            if (closed) {
                discardIdle();
            }
            return true;
        }
    }

    private static Call call(Invocation invocation) {
        String key =
                invocation.key() instanceof Value.Nil ? ONLY_KEY : StoredText.of(invocation.key());
        Value value = invocation.value();
        return switch (invocation.f()) {
            case "read" ->
                    session -> {
                        String found = session.read(key);
                        return new Learnt(
                                Ending.DONE,
                                found == null ? Value.NIL : StoredText.value(found),
                                "");
                    };
            case "write" -> {
                String text = StoredText.of(value);
                yield session -> {
                    session.write(key, text);
                    return Learnt.of(Ending.DONE);
                };
            }
            case "cas" -> {
                if (!(value instanceof Value.Seq(List<Value> pair)) || pair.size() != 2) {
                    throw new IllegalArgumentException("a cas needs [expected, new], not " + value);
                }
                String expected =
                        pair.getFirst() instanceof Value.Nil
                                ? null
                                : StoredText.of(pair.getFirst());
                String next = StoredText.of(pair.getLast());
                yield session ->
                        Learnt.of(
                                session.cas(key, expected, next)
                                        ? Ending.DONE
                                        : Ending.COMPARE_FAILED);
            }
            case "delete" ->
                    session -> {
                        session.delete(key);
                        return Learnt.of(Ending.DONE);
                    };
            default -> throw new IllegalArgumentException("no operation '" + invocation.f() + "'");
        };
    }

    private void discardIdle() {
        for (Long process : List.copyOf(idle.keySet())) {
            Connection connection = idle.remove(process);
            if (connection != null) {
                discard(connection);
            }
        }
    }

    private void discard(Connection connection) {
        threads.execute(() -> {
            try {
                connection.session().close();
            } catch (Exception e) {
                // The session is not used any more, and the server ends it eventually.
            }
        });
    }

    private static String message(Throwable failure) {
        return failure.getMessage() == null ? failure.toString() : failure.getMessage();
    }

    @Override
    public void close() {
        closed = true;
        for (Request request : List.copyOf(requests.values())) {
            request.abort(Ending.CLOSED_UNSENT, Ending.CLOSED);
        }
        discardIdle();
    }
}
