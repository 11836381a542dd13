package raft.harness.run;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.workload.Operation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Sends the operations of a {@link ClientSelfTest}, and records them. */
final class SelfTestClients {
    /** These processes get higher numbers than this. The workload's processes start at 0. */
    private static final long FIRST_PROCESS = 1_000_000_000;

    private static final long PAUSE_NANOS = 50_000_000;

    /** The timeout with which the test learns how long the answers of a slow system take. */
    private static final long PATIENT_NANOS = 20_000_000_000L;

    /** The client reported something that cannot be true. */
    static final class WrongException extends Exception {
        private static final long serialVersionUID = 1;

        WrongException(String sentence) {
            super(sentence);
        }
    }

    private final HistoryEventFactory historyEventFactory = new HistoryEventFactory();
    private final List<HistoryEvent> events = new ArrayList<>();
    private final Map<Long, String> rawAnswers = new HashMap<>();
    private final Cluster cluster;
    private final long timeoutNanos;
    private final long readyNanos;

    /** The current process of each client, by the client's number. */
    private final Map<Integer, Long> processes = new HashMap<>();

    private final Set<Value> uncertain = new HashSet<>();
    private long lastProcess = FIRST_PROCESS;
    private boolean isSlow;

    /**
     * @param readyNanos how long the cluster may need for an election
     */
    SelfTestClients(Cluster cluster, long timeoutNanos, long readyNanos) {
        this.cluster = cluster;
        this.timeoutNanos = timeoutNanos;
        this.readyNanos = readyNanos;
    }

    List<HistoryEvent> events() {
        return events;
    }

    /** Returns the store's own answers, by the index of their event. */
    Map<Long, String> rawAnswers() {
        return rawAnswers;
    }

    /** Returns whether an operation was found to take longer than the timeout. */
    boolean isSlow() {
        return isSlow;
    }

    /** Returns the values of the operations that may still take effect. */
    Set<Value> uncertain() {
        return uncertain;
    }

    /**
     * Asks one node after the other, because some systems answer only at their leader.
     *
     * @param name what messages call the operation
     * @param attempts gives the operation for each attempt
     */
    Completion.Operation untilDone(String name, Supplier<Operation> attempts)
            throws InterruptedException, WrongException {
        return until(ended -> ended.type() == Type.OK, name, attempts);
    }

    /**
     * Like {@link #untilDone}, but also accepts a comparison that failed, and a compare-and-set
     * that is not supported. An earlier attempt with an unknown outcome may have changed the key.
     */
    Completion.Operation untilDecided(String name, Supplier<Operation> attempts)
            throws InterruptedException, WrongException {
        return until(
                ended ->
                        ended.type() == Type.OK
                                || Ending.COMPARE_FAILED.isIn(ended.error())
                                || (name.equals("cas") && Ending.NOT_SUPPORTED.isIn(ended.error())),
                name,
                attempts);
    }

    private Completion.Operation until(
            Predicate<Completion.Operation> isEnough, String name, Supplier<Operation> attempts)
            throws InterruptedException, WrongException {
        long deadlineNanos = cluster.nowNanos() + readyNanos;
        for (int client = 0; ; client++) {
            Completion.Operation ended = all(List.of(attempts.get()), client).getFirst();
            if (isEnough.test(ended)) {
                return ended;
            }
            if (ended.type() == Type.INFO) {
                uncertain.add(ended.invocation().value());
            }
            if (cluster.nowNanos() > deadlineNanos) {
                if (Outcomes.isTimeout(ended.error())) {
                    measure(name, attempts);
                }
                throw new WrongException(
                        "no "
                                + name
                                + " succeeded within "
                                + readyNanos / 1_000_000_000
                                + " s, with no fault active; the last error was: "
                                + ended.error());
            }
            pause();
        }
    }

    /** Throws if an operation succeeds when it may take longer than the timeout. */
    private void measure(String name, Supplier<Operation> attempts)
            throws InterruptedException, WrongException {
        long startNanos = cluster.nowNanos();
        List<Invocation> patient = new ArrayList<>();
        for (String node : cluster.nodes()) {
            patient.add(
                    invocation(attempts.get(), ++lastProcess, node, timeoutNanos + PATIENT_NANOS));
        }
        int before = events.size();
        send(patient);
        long nanos =
                events.subList(before, events.size()).stream()
                        .filter(event -> event.type() == Type.OK)
                        .mapToLong(event -> event.timeNanos() - startNanos)
                        .findFirst()
                        .orElse(0);
        isSlow = nanos > timeoutNanos;
        if (isSlow) {
            throw new WrongException(
                    String.format(
                            Locale.ROOT,
                            "one %s takes %.1f s, but clients give up after %d ms (--timeout); add"
                                    + " --timeout %ds, and lower --rate",
                            name,
                            nanos / 1e9,
                            timeoutNanos / 1_000_000,
                            2 * nanos / 1_000_000_000 + 1));
        }
    }

    /**
     * Runs operations at the same time, each for another client, and returns their completions in
     * the same order. Each client always asks the same node.
     */
    List<Completion.Operation> all(List<Operation> operations, int firstClient)
            throws InterruptedException {
        List<String> nodes = cluster.nodes();
        List<Invocation> asked = new ArrayList<>();
        for (Operation one : operations) {
            int number = (firstClient + asked.size()) % Math.max(2, nodes.size());
            long process = processes.computeIfAbsent(number, ignored -> ++lastProcess);
            asked.add(invocation(one, process, nodes.get(number % nodes.size()), timeoutNanos));
        }
        return send(asked);
    }

    private static Invocation invocation(
            Operation one, long process, String node, long timeoutNanos) {
        return new Invocation(process, node, one.f(), one.key(), one.value(), timeoutNanos);
    }

    private List<Completion.Operation> send(List<Invocation> asked) throws InterruptedException {
        for (Invocation one : asked) {
            events.add(historyEventFactory.invoked(one, cluster.nowNanos()));
            cluster.invoke(one);
        }
        Map<Long, Completion.Operation> ended = new HashMap<>();
        while (ended.size() < asked.size()) {
            if (cluster.poll(Long.MAX_VALUE) instanceof Completion.Operation operation) {
                long process = operation.invocation().process();
                ended.put(process, operation);
                events.add(historyEventFactory.ended(operation, cluster.nowNanos()));
                String raw = cluster.clientSide().takeRawAnswer(process);
                if (raw != null) {
                    rawAnswers.put(events.getLast().index(), raw);
                }
                if (operation.type() == Type.INFO) {
                    // As in a run, the client continues as a new process.
                    processes.values().remove(process);
                }
            }
        }
        return asked.stream().map(one -> ended.get(one.process())).toList();
    }

    void pause() throws InterruptedException {
        long untilNanos = cluster.nowNanos() + PAUSE_NANOS;
        while (cluster.nowNanos() < untilNanos) {
            Completion late = cluster.poll(untilNanos);
            assert late == null : late;
        }
    }
}
