package raft.checker.junit;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.ExplanationText;
import raft.checker.Successes;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Models;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Records operations that run at the same time, and checks that they are linearizable: each must
 * seem to happen at one moment between its call and its answer. Example:
 *
 * <pre>{@code
 * @ExtendWith(HistoryExtension.class)
 * class ClientTest {
 *     @Test
 *     void registerIsLinearizable(HistoryRecorder history) throws Exception {
 *         history.inThreads(4, number -> {
 *             Client client = new Client(server);
 *             for (int i = 0; i < 100; i++) {
 *                 int value = 100 * number + i;
 *                 history.call("write", value, () -> client.put("x", value));
 *                 history.call("read", () -> client.get("x"));
 *             }
 *         });
 *     } // Now the extension checks the history.
 * }
 * }</pre>
 *
 * <p>The {@link #model(Model) model} defines the operations and their correct answers. The default
 * is a register with "read", "write" and "cas". If an operation throws an exception, it may or may
 * not have happened.
 */
public final class HistoryRecorder {
    /** An operation of a client, such as a request to a server. */
    @FunctionalInterface
    public interface Operation<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    /** An operation that returns no value. */
    @FunctionalInterface
    public interface Command<E extends Exception> {
        void run() throws E;
    }

    /** What one thread of a test does. */
    @FunctionalInterface
    public interface Work {
        /** Runs in the thread with this number: 0, 1, 2, … */
        void run(int number) throws Exception;
    }

    /** What all recorders of one history share. */
    private static final class Log {
        final long startNanos = System.nanoTime();
        final Queue<Client> clients = new ConcurrentLinkedQueue<>();
        final Map<Thread, Client> byThread = new ConcurrentHashMap<>();
        volatile Model model = Models.CAS_REGISTER;

        Client add() {
            var client = new Client();
            clients.add(client);
            return client;
        }
    }

    /**
     * The operations of one thread. After an unknown outcome, the thread continues as a new client.
     * Each thread has its own list, so that recording does not synchronise the threads under test.
     */
    private static final class Client {
        private final List<Call> calls = new ArrayList<>();
        private long lastNanos = Long.MIN_VALUE;

        synchronized Call begin(String f, Value key, Value argument) {
            long nanos = System.nanoTime();
            while (nanos == lastNanos) {
                // Wait until the clock advances. With equal times, this call would be sorted
                // before the answer to the previous call.
                nanos = System.nanoTime();
            }
            Call call = new Call(f, key, argument, nanos);
            calls.add(call);
            return call;
        }

        synchronized void end(Call call, Type type, Value answer) {
            lastNanos = System.nanoTime();
            call.end = new End(type, answer, lastNanos);
        }

        synchronized void addTo(List<HistoryEvent> events, long process) {
            for (Call call : calls) {
                events.add(event(call, process, Type.INVOKE, call.argument, call.nanos));
                if (call.end != null) {
                    End end = call.end;
                    events.add(event(call, process, end.type, end.answer, end.nanos));
                }
            }
        }

        private static HistoryEvent event(
                Call call, long process, Type type, Value value, long nanos) {
            return new HistoryEvent(
                    0, nanos, process, type, call.f, call.key, value, null, null, 0, 0);
        }
    }

    private record End(Type type, Value answer, long nanos) {}

    private static final class Call {
        final String f;
        final Value key;
        final Value argument;
        final long nanos;
        @Nullable End end;

        Call(String f, Value key, Value argument, long nanos) {
            this.f = f;
            this.key = key;
            this.argument = argument;
            this.nanos = nanos;
        }
    }

    private final Log log;
    private final Value key;

    /** Creates an empty history. Tests with {@link HistoryExtension} get one as a parameter. */
    public HistoryRecorder() {
        this(new Log(), Value.NIL);
    }

    private HistoryRecorder(Log log, Value key) {
        this.log = log;
        this.key = key;
    }

    /**
     * Chooses what the operations are checked against, for example {@link Models#KEY_VALUE}. The
     * default is a register with "read", "write" and "cas".
     */
    public HistoryRecorder model(Model model) {
        log.model = model;
        return this;
    }

    /** Returns a recorder for the operations on one key. They go into the same history. */
    public HistoryRecorder key(Object name) {
        return new HistoryRecorder(log, value(name));
    }

    /** Runs and records an operation without an argument. Returns its answer. */
    public <T extends @Nullable Object, E extends Exception> T call(
            String f, Operation<T, E> operation) throws E {
        return call(f, null, operation);
    }

    /**
     * Runs and records an operation. Returns its answer. A "cas" has the argument {@code
     * List.of(expected, replacement)} and answers whether it replaced the value.
     *
     * <p>If the answer means nothing to the model, such as the old value that {@code Map.put}
     * returns, use a lambda that returns nothing: <code>() -> { map.put(key, value); }</code>.
     */
    public <T extends @Nullable Object, E extends Exception> T call(
            String f, @Nullable Object argument, Operation<T, E> operation) throws E {
        Value sent = value(argument);
        return record(
                f,
                key,
                sent,
                operation,
                answer -> {
                    boolean refused = f.equals("cas") && Boolean.FALSE.equals(answer);
                    return new Ending(
                            refused ? Type.FAIL : Type.OK,
                            f.equals("cas") || answer == null ? sent : value(answer));
                });
    }

    /** What an answer means for the history. */
    record Ending(Type type, Value value) {}

    <T extends @Nullable Object, E extends Exception> T record(
            String f,
            Value ofKey,
            Value sent,
            Operation<T, E> operation,
            Function<T, Ending> meaning)
            throws E {
        Client client = log.byThread.computeIfAbsent(Thread.currentThread(), thread -> log.add());
        Call call = client.begin(f, ofKey, sent);
        boolean answered = false;
        try {
            T answer = operation.run();
            Ending ending = meaning.apply(answer);
            client.end(call, ending.type, ending.value);
            answered = true;
            return answer;
        } finally {
            if (!answered) {
                client.end(call, Type.INFO, sent);
                log.byThread.remove(Thread.currentThread());
            }
        }
    }

    /** Runs and records an operation that returns no value. */
    public <E extends Exception> void call(String f, @Nullable Object argument, Command<E> command)
            throws E {
        Value sent = value(argument);
        call(
                f,
                sent,
                () -> {
                    command.run();
                    return sent;
                });
    }

    /**
     * Returns an empty transaction on lists. It changes the default model to strict
     * serializability.
     */
    public RecordedTransaction transaction() {
        if (log.model.equals(Models.CAS_REGISTER)) {
            log.model = Isolation.STRICT_SERIALIZABLE.model();
        }
        return new RecordedTransaction(this);
    }

    /**
     * Runs the same work in several threads at the same time, and waits for all of them. If some
     * fail, the others continue. Then this method throws the exception of the failed thread with
     * the lowest number.
     */
    public void inThreads(int count, Work work) throws Exception {
        var start = new CountDownLatch(count);
        List<Future<Integer>> threads = new ArrayList<>();
        try (ExecutorService pool = Executors.newFixedThreadPool(count)) {
            for (int i = 0; i < count; i++) {
                int number = i;
                threads.add(
                        pool.submit(() -> {
                            start.countDown();
                            start.await();
                            work.run(number);
                            return null;
                        }));
            }
        }
        for (Future<?> thread : threads) {
            if (thread.state() == Future.State.FAILED) {
                Throwable failure = thread.exceptionNow();
                if (failure instanceof Error error) {
                    throw error;
                }
                throw (Exception) failure;
            }
        }
    }

    boolean isEmpty() {
        return log.clients.isEmpty();
    }

    /** Returns what was recorded so far. Operations that are still running have no completion. */
    public History history() {
        List<HistoryEvent> unordered = new ArrayList<>();
        long process = 0;
        for (Client client : log.clients) {
            client.addTo(unordered, process++);
        }
        // At equal times, assume that the operations overlapped.
        unordered.sort(
                Comparator.comparingLong((HistoryEvent event) -> event.timeNanos() - log.startNanos)
                        .thenComparing(event -> event.type() != Type.INVOKE));
        List<HistoryEvent> events = new ArrayList<>();
        for (HistoryEvent event : unordered) {
            events.add(
                    new HistoryEvent(
                            events.size(),
                            event.timeNanos() - log.startNanos,
                            event.process(),
                            event.type(),
                            event.f(),
                            event.key(),
                            event.value(),
                            null,
                            null,
                            0,
                            0));
        }
        var header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA, "junit", "junit", log.model.name(), List.of(), 0);
        return new History(header, events);
    }

    /**
     * Checks what was recorded so far.
     *
     * @throws AssertionError if the history is not linearizable, if that could not be decided, or
     *     if no operation succeeded. The message explains why, and names a file with the whole
     *     history
     */
    public void check() {
        History history = history();
        if (history.events().isEmpty()) {
            throw new AssertionError("The test recorded no operation, so nothing was checked.");
        }
        String promise = Isolation.promiseOf(log.model.name());
        switch (Checker.check(history, log.model, Budget.DEFAULT)) {
            case Verdict.Valid valid -> {
                String lack = Successes.of(history.events()).lack();
                if (lack != null) {
                    throw failure("Not enough evidence: " + lack + ".", history);
                }
            }
            case Verdict.Violation violation ->
                    throw failure(
                            "The operations are not "
                                    + promise
                                    + ".\n"
                                    + String.join(
                                            "\n", ExplanationText.lines(violation.explanation())),
                            history);
            case Verdict.Unknown unknown ->
                    throw failure(
                            "The checker could not decide whether the operations are "
                                    + promise
                                    + ": "
                                    + unknown.reason(),
                            history);
        }
    }

    private static AssertionError failure(String why, History history) {
        try {
            Path file = Files.createTempFile("history-", ".jsonl");
            HistoryWriter.write(file, history);
            return new AssertionError(why + "\n\nThe whole history is in " + file);
        } catch (IOException | UncheckedIOException e) {
            return new AssertionError(why, e);
        }
    }

    static Value value(@Nullable Object object) {
        return switch (object) {
            case null -> Value.NIL;
            case Value value -> value;
            case Byte number -> Value.of(number);
            case Short number -> Value.of(number);
            case Integer number -> Value.of(number);
            case Long number -> Value.of(number);
            case Boolean truth -> new Value.Bool(truth);
            case Optional<?> optional -> value(optional.orElse(null));
            case Object[] array -> value(Arrays.asList(array));
            case Collection<?> collection ->
                    new Value.Seq(collection.stream().map(HistoryRecorder::value).toList());
            case byte[] bytes -> Value.of(new String(bytes, StandardCharsets.ISO_8859_1));
            default -> Value.of(object.toString());
        };
    }
}
