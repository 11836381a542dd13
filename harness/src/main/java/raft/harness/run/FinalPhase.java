package raft.harness.run;

import raft.checker.history.HistoryEvent;
import raft.harness.judge.FinalStates;
import raft.harness.judge.RunRecord;
import raft.harness.workload.Workload;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * What a run does after the last heal: a final read of every key, a final write of every key, and a
 * comparison of the nodes' states.
 */
final class FinalPhase {
    /** How long the end of the run waits for all members to catch up. */
    private static final long STATES_PATIENCE_NANOS = 10_000_000_000L;

    /** A round that makes progress may take this many times as long as one that makes none. */
    private static final int ROUND_PATIENCES_MAX = 10;

    private static final int COMPARED_KEYS_MAX = 300;

    private final Run run;
    private final EventLoop loop;
    private final Clients clients;
    private final ReplicaComparison replicas;
    private final BooleanSupplier stopRequested;

    FinalPhase(
            Run run,
            EventLoop loop,
            Clients clients,
            ReplicaComparison replicas,
            BooleanSupplier stopRequested) {
        this.replicas = replicas;
        this.run = run;
        this.loop = loop;
        this.clients = clients;
        this.stopRequested = stopRequested;
    }

    void run(Workload workload) throws InterruptedException {
        long patienceNanos = run.stallNanos();
        List<String> nodes = clients.serving();
        List<String> current = List.of();
        if (run.options.writesMarker()) {
            MarkerRound marker = new MarkerRound(nodes);
            if (!runRound(marker, patienceNanos).isComplete()) {
                run.record.lacksOnlyReads = marker.isWritten();
                return;
            }
            current = marker.current();
        }
        run.record.finalReads = runRound(new ReadRound(workload, nodes, current), patienceNanos);
        if (run.record.finalReads.isComplete()) {
            // The final writes would cover a difference.
            replicas.compare(COMPARED_KEYS_MAX);
            if (run.record.hasUnequalStates()) {
                return;
            }
            run.record.beginFinalWrites(run.now());
            // Each node gets its turn twice, even if all others let their clients wait.
            long turnsNanos = 2L * nodes.size() * clients.longestOperationNanos();
            run.record.finalWrites =
                    runRound(
                            new WriteRound(clients.finalWrites(), nodes),
                            Math.max(patienceNanos, turnsNanos));
        }
        compareStates();
    }

    /** Runs a round until it is complete, or has made no progress for {@code patienceNanos}. */
    private RunRecord.Tally runRound(FinalRound round, long patienceNanos)
            throws InterruptedException {
        long latestNanos = run.now() + ROUND_PATIENCES_MAX * patienceNanos;
        long stuckAtNanos = run.now() + patienceNanos;
        while (!round.tally().isComplete()
                && run.now() < latestNanos
                && !stopRequested.getAsBoolean()) {
            if (run.now() >= stuckAtNanos) {
                run.record.stuckNanos = patienceNanos;
                break;
            }
            startRequests(round);
            loop.look(run.now() - (stuckAtNanos - patienceNanos));
            HistoryEvent ended =
                    loop.take(Math.min(stuckAtNanos, run.now() + FinalRound.PAUSE_NANOS));
            if (ended != null && round.ended(ended)) {
                stuckAtNanos = run.now() + patienceNanos;
            }
        }
        return round.tally();
    }

    private void startRequests(FinalRound round) {
        while (!clients.free().isEmpty()) {
            long process = clients.free().getFirst();
            FinalRound.Request next = round.next(process, run.now());
            if (next == null) {
                return;
            }
            clients.invoke(process, next.operation(), next.node());
        }
    }

    /**
     * Observes the members until all have applied the same log, or until the time is up. Returns
     * after the first observation if no node reports a hash of its state.
     */
    private void compareStates() throws InterruptedException {
        long deadlineNanos = run.now() + STATES_PATIENCE_NANOS;
        long lookedBefore = run.record.observationCount();
        while (run.now() < deadlineNanos && !stopRequested.getAsBoolean()) {
            if (run.record.observationCount() > lookedBefore) {
                FinalStates states = new FinalStates(run.record.lastStatus(), clients.serving());
                run.record.compared(states);
                if (!states.isTold() || states.isComplete()) {
                    return;
                }
                lookedBefore = run.record.observationCount();
            }
            loop.observeSoon();
            long wakeNanos = loop.look();
            loop.take(Math.min(deadlineNanos, wakeNanos));
        }
    }
}
