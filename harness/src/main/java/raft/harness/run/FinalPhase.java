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

    private final EventLoop loop;
    private final Clients clients;
    private final Timeline time;
    private final RunRecord record;
    private final BooleanSupplier stopRequested;

    FinalPhase(
            EventLoop loop,
            Clients clients,
            Timeline time,
            RunRecord record,
            BooleanSupplier stopRequested) {
        this.loop = loop;
        this.clients = clients;
        this.time = time;
        this.record = record;
        this.stopRequested = stopRequested;
    }

    /**
     * @param patienceNanos how long the cluster may make no progress
     */
    void run(Workload workload, long patienceNanos) throws InterruptedException {
        List<String> nodes = clients.serving();
        record.finalReads = runRound(new ReadRound(workload, nodes), patienceNanos);
        if (record.finalReads.isComplete()) {
            record.beginFinalWrites(time.now());
            // Each node gets its turn twice, even if all others let their clients wait.
            long turnsNanos = 2L * nodes.size() * clients.longestOperationNanos();
            record.finalWrites =
                    runRound(
                            new WriteRound(clients.finalWrites(), nodes),
                            Math.max(patienceNanos, turnsNanos));
        }
        compareStates();
    }

    /** Runs a round until it is complete, or has made no progress for {@code patienceNanos}. */
    private RunRecord.Tally runRound(FinalRound round, long patienceNanos)
            throws InterruptedException {
        long latestNanos = time.now() + ROUND_PATIENCES_MAX * patienceNanos;
        long stuckAtNanos = time.now() + patienceNanos;
        while (!round.tally().isComplete()
                && time.now() < latestNanos
                && !stopRequested.getAsBoolean()) {
            if (time.now() >= stuckAtNanos) {
                record.stuckNanos = patienceNanos;
                break;
            }
            startRequests(round);
            loop.look();
            HistoryEvent ended =
                    loop.take(Math.min(stuckAtNanos, time.now() + FinalRound.PAUSE_NANOS));
            if (ended != null && round.ended(ended)) {
                stuckAtNanos = time.now() + patienceNanos;
            }
        }
        return round.tally();
    }

    private void startRequests(FinalRound round) {
        while (!clients.free().isEmpty()) {
            long process = clients.free().getFirst();
            FinalRound.Request next = round.next(process, time.now());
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
        long deadlineNanos = time.now() + STATES_PATIENCE_NANOS;
        long lookedBefore = record.observationCount();
        while (time.now() < deadlineNanos && !stopRequested.getAsBoolean()) {
            if (record.observationCount() > lookedBefore) {
                FinalStates states = new FinalStates(record.lastStatus(), clients.serving());
                record.compared(states);
                if (!states.isTold() || states.isComplete()) {
                    return;
                }
                lookedBefore = record.observationCount();
            }
            loop.observeSoon();
            long wakeNanos = loop.look();
            loop.take(Math.min(deadlineNanos, wakeNanos));
        }
    }
}
