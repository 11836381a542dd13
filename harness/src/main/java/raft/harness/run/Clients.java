package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes;
import raft.harness.judge.RunRecord;
import raft.harness.workload.FinalWrites;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The client processes of a run: which ones are free, and which node each one asks. Every operation
 * starts and ends here.
 */
final class Clients {
    final DirectedRequests directed;
    final LocalReads localReads;

    private final Run run;
    private final Workload workload;
    private final FinalWrites finalWrites;

    /** Processes without an outstanding operation, in ascending order. */
    private final List<Long> free = new ArrayList<>();

    private final Map<Long, HistoryEvent> outstanding = new HashMap<>();

    /** The members that clients use. */
    private final List<String> serving;

    Clients(Run run, Workload workload) {
        this.run = run;
        this.workload = workload;
        this.finalWrites = new FinalWrites(workload.profile().data());
        this.directed = new DirectedRequests(run, workload, finalWrites::keys);
        this.localReads = new LocalReads(run);
        this.serving = new ArrayList<>(run.cluster.nodes());
        for (long process = 0; process < run.options.concurrency(); process++) {
            free.add(process);
        }
    }

    List<Long> free() {
        return Collections.unmodifiableList(free);
    }

    boolean isAnyBusy() {
        return !outstanding.isEmpty();
    }

    List<String> serving() {
        return Collections.unmodifiableList(serving);
    }

    /** Stops asking the nodes that still refuse clients after all faults are healed. */
    void avoidRefusingNodes() {
        serving.removeAll(run.cluster.report().refusing());
    }

    /** Returns the writes that fit what the clients have done so far. */
    FinalWrites finalWrites() {
        return finalWrites;
    }

    /** Returns how long an operation can take with all its attempts. */
    long longestOperationNanos() {
        return run.options.operationTimeoutNanos() * workload.profile().retry().attempts;
    }

    /**
     * @param node the node to ask, or null for the one that the process is bound to
     */
    void invoke(long process, Operation operation, @Nullable String node) {
        invoke(process, operation, node, directed.usualTimeoutNanos());
    }

    /** Starts the directed requests that are due. Returns when to call again. */
    long sendDirected() {
        while (!free.isEmpty()) {
            long process = free.getLast();
            DirectedRequests.Request next = directed.next(process);
            if (next == null) {
                break;
            }
            invoke(process, next.operation(), next.node(), next.timeoutNanos());
        }
        return directed.wakeNanos();
    }

    private void invoke(
            long process, Operation operation, @Nullable String node, long timeoutNanos) {
        free.remove(Long.valueOf(process));
        Invocation asked =
                Invocation.of(
                        process,
                        node == null ? nodeOf(process) : node,
                        operation,
                        timeoutNanos,
                        workload.profile().retry());
        HistoryEvent invocation =
                run.write(historyEventFactory -> historyEventFactory.invoked(asked, run.now()));
        outstanding.put(process, invocation);
        if (!asked.isRead()) {
            run.state.writeInvoked(invocation.index());
        }
        run.record.invoked(asked);
        finalWrites.invoked(operation);
        run.cluster.invoke(asked);
    }

    private String nodeOf(long process) {
        return serving.get((int) (process % run.options.concurrency() % serving.size()));
    }

    /** Records the end of an operation, and returns its event in the history. */
    HistoryEvent ended(Completion.Operation ended) {
        Invocation asked = ended.invocation();
        HistoryEvent event =
                run.write(historyEventFactory -> historyEventFactory.ended(ended, run.now()));
        HistoryEvent invocation = outstanding.remove(asked.process());
        if (invocation == null) {
            throw new IllegalStateException(
                    "process " + asked.process() + " completed an unknown operation: " + ended);
        }
        // After "info", the operation may still take effect at any time. So this client continues
        // as a new process.
        long process =
                asked.process() + (ended.type() == Type.INFO ? run.options.concurrency() : 0);
        int insertionPoint = -Collections.binarySearch(free, process) - 1;
        free.add(insertionPoint, process);
        run.record.completed(event, invocation, asked.isRead());
        finalWrites.completed(event);
        if (!asked.isRead()) {
            if (event.type() == Type.OK) {
                run.state.acknowledged(invocation.index());
            }
            run.state.writeEnded(RunRecord.isDecided(event), run.now());
        } else {
            run.state.readEnded(event.type() == Type.OK);
        }
        avoidUnsupportedCas(event);
        workload.completed(event);
        directed.completed(event, invocation, asked.isRead());
        return event;
    }

    /**
     * Tells the workload about a compare-and-set that the system does not support. Maelstrom's
     * protocol cannot express a cas of a missing key, so that says nothing about the others.
     */
    private void avoidUnsupportedCas(HistoryEvent event) {
        if (event.f().equals("cas")
                && Outcomes.Ending.NOT_SUPPORTED.isIn(event.error())
                && event.value() instanceof Value.Seq(List<Value> pair)) {
            if (pair.getFirst() instanceof Value.Nil) {
                workload.writeFirstValues();
            } else if (run.record.decided("cas") == 0) {
                workload.dropCas();
            }
        }
    }
}
