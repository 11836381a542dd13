package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.Gate;
import raft.harness.judge.RunRecord;
import raft.harness.judge.StaleReads;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Runs the phases of a test: the workload with faults, healing all faults, and the {@link
 * FinalPhase}. {@link Clients} runs the operations, the {@link FaultSchedule} starts the faults,
 * and {@link ActiveFaults} ends them.
 *
 * <p>All of this happens in one thread, so the history is a total order. An invocation is written
 * before the cluster receives it, and a completion after the answer has arrived. So an operation
 * never starts earlier or ends later than the history says.
 *
 * <p>No part of the loop sleeps or reads a clock itself. {@link Cluster#poll} does both, so the
 * same loop also runs on a simulated cluster in virtual time.
 */
public final class Interpreter {
    /**
     * @param runNanos how long the workload runs
     * @param concurrency number of client processes at a time
     * @param operationTimeoutNanos how long a client waits for an answer
     * @param finalPhaseNanos how long a cluster without faults may make no progress
     * @param writesMarker whether the final reads go only to nodes that are known to be current;
     *     see {@link StaleReads}
     */
    public record Options(
            long runNanos,
            int concurrency,
            long operationTimeoutNanos,
            long finalPhaseNanos,
            boolean writesMarker) {
        public Options(
                long runNanos, int concurrency, long operationTimeoutNanos, long finalPhaseNanos) {
            this(runNanos, concurrency, operationTimeoutNanos, finalPhaseNanos, false);
        }

        Options with(long otherRunNanos, long otherTimeoutNanos) {
            return new Options(
                    otherRunNanos, concurrency, otherTimeoutNanos, finalPhaseNanos, writesMarker);
        }
    }

    /** Receives the events of the history, in order. */
    @FunctionalInterface
    public interface EventLog {
        /** Returns after the event has been recorded. */
        void append(HistoryEvent event) throws IOException;

        /** Takes a fault just before the event of its injection. */
        default void injects(ActiveFault fault) throws IOException {}
    }

    /** Receives the status of the nodes after each observation. */
    @FunctionalInterface
    public interface Observer {
        /**
         * @param timeNanos since the workload began
         */
        void observed(long timeNanos, List<NodeStatus> nodes) throws IOException;

        /**
         * Returns the lines that the nodes have logged since the last call. This is called only if
         * the plan has a {@code log-line} trigger.
         */
        default List<String> newLogLines() throws IOException {
            throw new UnsupportedOperationException("this run does not record the nodes' logs");
        }
    }

    /**
     * The history or the status samples cannot be written. The run must stop, because its events
     * would be lost.
     */
    public static final class RecordingFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final IOException failure;

        RecordingFailedException(IOException failure) {
            super(failure);
            this.failure = failure;
        }

        public IOException failure() {
            return failure;
        }
    }

    /** A rest in the middle of a run compares so many keys. */
    private static final int KEYS_AT_REST = 8;

    private final Workload workload;
    private final BooleanSupplier stopRequested;
    private final Run run;
    private final Clients clients;
    private final ActiveFaults faults;
    private final FaultSchedule schedule;
    private final EventLoop loop;
    private final ReplicaComparison replicas;
    private final @Nullable EpisodeSequence episodes;

    /**
     * @param stopRequested checked often; true ends the run early but keeps everything recorded so
     *     far
     * @param progress receives a line of text about the progress every few seconds
     */
    public Interpreter(
            Cluster cluster,
            Workload workload,
            FaultPlan plan,
            Options options,
            EventLog history,
            Observer observer,
            Consumer<String> progress,
            BooleanSupplier stopRequested) {
        this(cluster, workload, plan, options, history, observer, progress, stopRequested, null);
    }

    /**
     * @param episodes what follows the plan, if a search steers the run
     */
    Interpreter(
            Cluster cluster,
            Workload workload,
            FaultPlan plan,
            Options options,
            EventLog history,
            Observer observer,
            Consumer<String> progress,
            BooleanSupplier stopRequested,
            @Nullable EpisodeSequence episodes) {
        this.episodes = episodes;
        this.workload = episodes == null ? workload : episodes.workload;
        this.stopRequested = stopRequested;
        run = new Run(cluster, plan, options, history, episodes == null ? null : episodes.steering);
        clients = new Clients(run, this.workload);
        faults = new ActiveFaults(run, clients.directed);
        schedule = new FaultSchedule(run, faults);
        loop = new EventLoop(run, clients, schedule, faults, observer, progress);
        replicas = new ReplicaComparison(run, loop, clients, this.workload, stopRequested);
    }

    /**
     * Runs all phases.
     *
     * @return what was seen, even after an early stop
     * @throws RecordingFailedException if the history cannot be written; the part already written
     *     stays readable
     */
    public RunRecord run() throws InterruptedException {
        return run(FaultChoice.NONE);
    }

    /**
     * Like {@link #run()}, with a second try for each of these requests that the plan leaves
     * without a proven fault.
     */
    RunRecord run(FaultChoice retried) throws InterruptedException {
        run.start();
        runWorkload();
        for (FaultChoice.Request request : retried.requests()) {
            if (Gate.lacksProof(run.record, request)
                    && !stopRequested.getAsBoolean()
                    && !hasClusterFailed()) {
                run.plan.faults().stream()
                        .filter(fault -> request.kinds().contains(fault.kind()))
                        .findFirst()
                        .ifPresent(schedule::retry);
                runWorkload();
            }
        }
        run.record.workloadNanos = run.now();
        if (!stopRequested.getAsBoolean()
                && run.record.stuckNanos == 0
                && !run.record.hasUnequalStates()) {
            endFaults();
            if (run.options.writesMarker()) {
                drain();
            }
            new FinalPhase(run, loop, clients, replicas, stopRequested).run(workload);
        }
        drain();
        run.record.ended(run.now());
        return run.record;
    }

    /**
     * Returns what was seen so far. It is complete after {@link #run} has returned, and still
     * useful if {@link #run} failed.
     */
    public RunRecord record() {
        return run.record;
    }

    /** Returns the plan with the faults that the run has added. */
    FaultPlan plan() {
        return run.plan;
    }

    private boolean hasClusterFailed() {
        return run.record.stuckNanos > 0
                || run.record.crashNanos >= 0
                || run.record.hasUnequalStates();
    }

    private void runWorkload() throws InterruptedException {
        while (!stopRequested.getAsBoolean()) {
            long wakeNanos = schedule.advance();
            long endNanos = run.options.runNanos + schedule.postponedNanos();
            if (faults.awaitsMajority()) {
                endNanos = Math.max(endNanos, run.now() + EventLoop.OBSERVE_EVERY_NANOS);
            }
            if (episodes != null && run.record.stuckNanos == 0) {
                run.record.stuckNanos = episodes.steering.loopNanos();
            }
            if (hasClusterFailed() || (episodes != null && episodes.steering.isOver())) {
                return;
            }
            boolean isCalm = episodes != null && episodes.isCalm();
            if (run.now() >= endNanos || (schedule.isFinished() && !isCalm)) {
                if (episodes == null
                        || !schedule.isFinished()
                        || !episodes.advance(run, schedule)) {
                    return;
                }
                continue;
            }
            if (clients.directed.isResting()) {
                rest(Math.min(wakeNanos, endNanos));
                continue;
            }
            if (episodes != null) {
                episodes.workload.setRecovering(awaitsWrite(), run.now());
            }
            wakeNanos = Math.min(Math.min(wakeNanos, endNanos), loop.look());
            wakeNanos = Math.min(wakeNanos, clients.sendDirected());
            switch (workload.next(run.now(), clients.free())) {
                case Workload.Next.Do(long process, Operation operation) -> {
                    clients.invoke(process, operation, null);
                    loop.take(run.now());
                }
                case Workload.Next.WaitUntil(long nanos) -> loop.take(Math.min(wakeNanos, nanos));
            }
        }
    }

    /** Waits for the heals without a request. Then the members must come to hold the same data. */
    private void rest(long wakeNanos) throws InterruptedException {
        long beginNanos = run.now();
        if (faults.isQuiet()) {
            replicas.pause(run.electionMillis() * 1_000_000);
            replicas.compare(KEYS_AT_REST);
            clients.directed.endRest();
            run.state.beginRecovery(run.now());
        } else {
            loop.take(Math.min(wakeNanos, loop.look(0)));
        }
        run.record.idle(beginNanos, run.now());
    }

    /** Returns whether only a write is missing. A longer outage may come from too much load. */
    private boolean awaitsWrite() {
        long outageNanos = run.now() - run.state.recoveringSinceNanos();
        return run.state.isRecovering()
                && outageNanos < 2 * run.electionMillis() * 1_000_000
                && faults.isQuiet();
    }

    /**
     * Heals every fault before the final reads.
     *
     * <p>Membership faults are healed last, because that needs a working cluster. Some heals can
     * only be proven by the nodes' answers to status requests. If another fault prevented those
     * answers, the heal is requested again.
     */
    private void endFaults() throws InterruptedException {
        schedule.end();
        run.record.cutShort = faults.awaitingWrites();
        heal(fault -> fault.kind().family() != FaultKind.Family.MEMBERSHIP);
        faults.reopenUnprovenHeals();
        heal(fault -> !ActiveFaults.isOpenRemoval(fault));
        if (hurries()) {
            return;
        }
        run.cluster.healAll();
        clients.avoidRefusingNodes();
        run.record.healed(run.now());
    }

    private void heal(Predicate<PlannedFault> which) throws InterruptedException {
        long deadlineNanos = run.now() + faults.patienceNanos();
        while (faults.unhealed().anyMatch(which) && run.now() < deadlineNanos && !hurries()) {
            faults.healNow(which);
            loop.look();
            loop.take(Math.min(deadlineNanos, run.now() + EventLoop.OBSERVE_EVERY_NANOS));
        }
    }

    /**
     * Waits for outstanding operations. An operation that does not complete in time stays in the
     * history without a completion, which counts as "info".
     */
    private void drain() throws InterruptedException {
        // A request may wait for a client program as long as for its answer.
        long answerNanos = clients.longestOperationNanos() * (run.options.writesMarker() ? 2 : 1);
        long deadlineNanos = run.now() + answerNanos + 1_000_000_000L * run.cluster.speed();
        while (clients.isAnyBusy() && run.now() < deadlineNanos && !hurries()) {
            loop.take(deadlineNanos);
        }
    }

    /** The clients of a paced plan may be very patient, and a search waits for a stopped run. */
    private boolean hurries() {
        return run.plan.isPaced() && stopRequested.getAsBoolean();
    }
}
