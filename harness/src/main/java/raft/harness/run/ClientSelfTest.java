package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.EventLine;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.run.SelfTestClients.WrongException;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the client of a third-party system before a run, so that the client's bugs are not blamed
 * on the system.
 *
 * <p>The test takes about three seconds. It uses its own keys and leaves no trace in the run's
 * history. It cannot tell a wrong client from a store that is wrong even without faults. It finds
 * the mistakes that look like a bug of the system: a write that is reported as failed but takes
 * effect, a compare-and-set that is not atomic, and values or lists that change in transit.
 */
final class ClientSelfTest {
    /** The lowest key of this test. Workloads use only lower keys. */
    static final long FIRST_KEY = 1_000_000;

    private static final long FAULT = 1_000_000;

    /** How long a read may lag behind a write. Some systems have stale reads on purpose. */
    private static final long LAG_NANOS = 1_000_000_000;

    /**
     * @param wrong what went wrong, as one sentence; "" if nothing
     * @param isSlow whether the only problem is that answers take longer than the timeout
     * @param events the operations of the test
     * @param rawAnswers the store's own answers, by the index of their event
     */
    record Result(
            String wrong, boolean isSlow, List<HistoryEvent> events, Map<Long, String> rawAnswers) {
        private static final int EVENTS_SHOWN = 8;

        /** Returns the last events for the user, one line each. */
        List<String> lastLines() {
            return events.stream()
                    .skip(Math.max(0, events.size() - EVENTS_SHOWN))
                    .map(this::line)
                    .toList();
        }

        private String line(HistoryEvent event) {
            String raw = rawAnswers.get(event.index());
            return EventLine.of(event, true)
                    + (raw == null ? "" : "  answer: " + RawStoreAnswers.shown(raw));
        }
    }

    /** What depends on the kind of data that the workload uses. */
    interface Part {
        void checkWithoutFaults() throws InterruptedException, WrongException;

        /** Returns what messages call a write. */
        String writeName();

        /** Returns a write of a value that was not used before. */
        Operation newWrite(Value key);

        /** Returns the value that a write stores. */
        Value written(Operation write);

        /** Reads the key of a write, and returns whether its value is there. */
        boolean hasHappened(Operation write) throws InterruptedException, WrongException;
    }

    private final Cluster cluster;
    private final SelfTestClients clients;
    private final Part part;
    private final long readyNanos;

    private ClientSelfTest(Cluster cluster, SelfTestClients clients, Part part, long readyNanos) {
        this.cluster = cluster;
        this.clients = clients;
        this.part = part;
        this.readyNanos = readyNanos;
    }

    /**
     * Runs the test. No fault may be active when it starts.
     *
     * @param functions see {@link Workload#needs}
     * @param readyNanos how long the cluster may need for an election
     */
    static Result run(Cluster cluster, Set<String> functions, long timeoutNanos, long readyNanos)
            throws InterruptedException {
        var clients = new SelfTestClients(cluster, timeoutNanos, readyNanos);
        try {
            Part part = part(cluster, clients, functions, timeoutNanos, readyNanos);
            if (part == null) {
                new OperationsSelfTest(clients, functions).check();
            } else {
                new ClientSelfTest(cluster, clients, part, readyNanos).check();
            }
            return new Result("", false, clients.events(), clients.rawAnswers());
        } catch (WrongException e) {
            return new Result(
                    String.valueOf(e.getMessage()),
                    clients.isSlow(),
                    clients.events(),
                    clients.rawAnswers());
        }
    }

    private static @Nullable Part part(
            Cluster cluster,
            SelfTestClients clients,
            Set<String> functions,
            long timeoutNanos,
            long readyNanos) {
        long lagNanos = Math.max(LAG_NANOS, 2 * timeoutNanos);
        if (functions.contains(TxnStep.FUNCTION)) {
            // Most levels of isolation allow old reads.
            return new ListSelfTest(cluster, clients, Math.max(lagNanos, readyNanos));
        }
        return functions.containsAll(Set.of("read", "write"))
                        && !functions.contains(Workload.VERSIONS)
                ? new RegisterSelfTest(cluster, clients, lagNanos, functions.contains("cas"))
                : null;
    }

    private void check() throws InterruptedException, WrongException {
        part.checkWithoutFaults();
        if (!cluster.traits().has(ClusterTraits.Flag.HANDLES_TIMEOUTS)
                && !cluster.impossible().containsKey(FaultKind.PAUSE_ALL)) {
            failedWritesNeverHappen();
            awaitEndOfElections();
        }
    }

    /**
     * Pauses all nodes while clients write. The requests wait in the network, so the nodes may
     * execute them later. A client that reports them as failed is wrong.
     */
    private void failedWritesNeverHappen() throws InterruptedException, WrongException {
        var pause =
                new ActiveFault(
                        FAULT, FaultKind.PAUSE_ALL.label(), new FaultAction.Pause(cluster.nodes()));
        cluster.inject(pause);
        awaitFault();
        List<Operation> writes = new ArrayList<>();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            writes.add(part.newWrite(Value.of(FIRST_KEY + 1 + node)));
        }
        List<Completion.Operation> ended = clients.all(writes, 0);
        cluster.heal(pause);
        awaitFault();
        clients.untilDone(part.writeName(), () -> part.newWrite(Value.of(FIRST_KEY)));
        for (int i = 0; i < writes.size(); i++) {
            Completion.Operation write = ended.get(i);
            if (write.type() == Type.FAIL && part.hasHappened(writes.get(i))) {
                throw new WrongException(
                        "the "
                                + part.writeName()
                                + " of "
                                + part.written(writes.get(i))
                                + " at "
                                + write.invocation().node()
                                + " was reported as failed ("
                                + write.error()
                                + "), but it happened; after a timeout or a lost connection, the"
                                + " outcome is unknown");
            }
        }
    }

    /**
     * Waits a limited time until no node is a candidate. After the pause, a node can remain a
     * candidate for seconds while the others already work. If the run's first fault stopped another
     * node during that time, the cluster could lose its majority.
     */
    private void awaitEndOfElections() throws InterruptedException {
        long deadlineNanos = cluster.nowNanos() + readyNanos;
        while (statuses().stream().anyMatch(status -> status.role().equals("candidate"))
                && cluster.nowNanos() < deadlineNanos) {
            clients.pause();
        }
    }

    private List<NodeStatus> statuses() throws InterruptedException {
        cluster.observe();
        while (true) {
            if (cluster.poll(Long.MAX_VALUE) instanceof Completion.Observation observation) {
                return observation.nodes();
            }
        }
    }

    private void awaitFault() throws InterruptedException {
        while (!(cluster.poll(Long.MAX_VALUE) instanceof Completion.FaultChange)) {
            // Other completions are of no interest here.
        }
    }
}
