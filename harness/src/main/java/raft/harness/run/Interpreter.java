package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;
import raft.harness.cluster.Chronicle;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Findings;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Storm;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.judge.FinalStates;
import raft.harness.judge.RunRecord;
import raft.harness.workload.FinalWrites;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The loop that runs a test. Only this class asks the workload for operations, starts operations
 * and faults, and writes the history.
 *
 * <p>The loop runs in one thread, so the history is a total order. An invocation is written before
 * the cluster receives it, and a completion after the answer has arrived. So an operation never
 * starts earlier or ends later than the history says.
 *
 * <p>The loop neither sleeps nor reads a clock itself. {@link Cluster#poll} does both, so the same
 * loop also runs on a simulated cluster in virtual time.
 *
 * <p>The phases are: the workload with faults, healing all faults, a final read of every key, a
 * final write of every key, and a comparison of the nodes' states.
 */
public final class Interpreter {
    private static final long OBSERVE_EVERY_NANOS = 500_000_000L;

    /** Nodes are observed more often while a fault waits for its trigger. */
    private static final long OBSERVE_ARMED_NANOS = 50_000_000L;

    private static final long PROGRESS_EVERY_NANOS = 5_000_000_000L;

    /** How long the end of the run waits for all members to catch up. */
    private static final long STATES_PATIENCE_NANOS = 10_000_000_000L;

    private static final long FAULT_PATIENCE_NANOS = 60_000_000_000L;

    /**
     * A final round that makes progress may take this many times as long as one that makes none.
     */
    private static final int ROUND_PATIENCES_MAX = 10;

    private static final long FIRST_WRITE_PATIENCE_MILLIS = 15_000;

    /** Between two faults, a cluster counts as stuck only after this many unsuccessful writes. */
    private static final long VAIN_WRITES_MIN = 20;

    private static final long POSTPONE_STEP_MILLIS = 20;

    /**
     * Some faults are healed only after an event, such as an election. After its planned end, such
     * a fault waits at most this long for the event. The wait restarts whenever another fault is
     * injected or healed.
     */
    private static final long UNTIL_PATIENCE_MILLIS = 10_000;

    private static final long STORM_PATIENCE_MILLIS_MIN = 1_500;

    /**
     * @param runNanos how long the workload runs
     * @param concurrency number of client processes at a time
     * @param operationTimeoutNanos how long a client waits for an answer
     * @param finalPhaseNanos how long a cluster without faults may make no progress
     */
    public record Options(
            long runNanos, int concurrency, long operationTimeoutNanos, long finalPhaseNanos) {}

    /** Receives the events of the history, in order. */
    @FunctionalInterface
    public interface EventLog {
        /** Returns after the event has been recorded. */
        void append(HistoryEvent event) throws IOException;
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

    private final Cluster cluster;
    private final Workload workload;
    private final Options options;
    private final EventLog history;
    private final RunRecord record;
    private final Consumer<String> progress;
    private final BooleanSupplier stopRequested;
    private final Observer observer;
    private final FinalWrites finalWrites;

    private final Chronicle chronicle = new Chronicle();
    private long startNanos;

    /** Processes without an outstanding operation, in ascending order. */
    private final List<Long> freeProcesses = new ArrayList<>();

    private final Map<Long, HistoryEvent> outstanding = new HashMap<>();

    // A fault moves through these collections: waiting, perhaps armed, installing, inForce,
    // healing.
    private final ArrayDeque<PlannedFault> waiting;

    /**
     * Faults whose start time has passed, but which still wait for their trigger or for a leader.
     * The value is the {@link ClusterState#mark} taken at the start time. Only later events trigger
     * the fault.
     */
    private final Map<PlannedFault, Long> armed = new LinkedHashMap<>();

    private final Map<Long, PlannedFault> installing = new TreeMap<>();
    private final Map<Long, PlannedFault> inForce = new TreeMap<>();
    private final Map<Long, PlannedFault> healing = new TreeMap<>();

    /** What each injected fault does, by id. Healed faults stay here. */
    private final Map<Long, ActiveFault> resolvedFaults = new HashMap<>();

    /**
     * How far the remaining faults and the end of the workload are postponed. This time grows while
     * the cluster is not ready for the next fault.
     */
    private long postponedMillis;

    /**
     * When the last fault was healed; -1 if a write has succeeded since then. A compare-and-set
     * whose comparison failed counts as a success.
     */
    private long recoveringSinceNanos = -1;

    /** Number of writes that ended since {@link #recoveringSinceNanos}. */
    private long vainWriteCount;

    /** The earliest end of each active fault, by id. */
    private final Map<Long, Long> endMillis = new HashMap<>();

    /** Ids of the faults that were proven so late that they stay active longer than planned. */
    private final Set<Long> extended = new HashSet<>();

    /**
     * The {@link ClusterState#mark} taken at each injection, by id. Only later events end the
     * fault.
     */
    private final Map<Long, Long> untilMarks = new HashMap<>();

    /** The last time at which an injection or a heal was in progress. */
    private long changedMillis;

    private final ClusterState state;
    private final boolean isStorm;

    /** The members that clients use. */
    private final List<String> serving;

    /** When a leader was first seen; 0 until then. */
    private long firstLeaderMillis;

    private boolean observing;
    private long nextObserveNanos;
    private long nextProgressNanos;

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
        this.cluster = cluster;
        this.workload = workload;
        this.options = options;
        this.history = history;
        this.observer = observer;
        this.record = new RunRecord();
        this.finalWrites = new FinalWrites(workload.model());
        this.progress = progress;
        this.stopRequested = stopRequested;
        this.state = new ClusterState(cluster.nodes(), plan);
        this.isStorm = Storm.made(plan);
        this.serving = new ArrayList<>(cluster.nodes());
        this.waiting = new ArrayDeque<>(plan.faults());
        for (long process = 0; process < options.concurrency; process++) {
            freeProcesses.add(process);
        }
    }

    /**
     * Runs all phases.
     *
     * @return what was seen, even after an early stop
     * @throws RecordingFailedException if the history cannot be written; the part already written
     *     stays readable
     */
    public RunRecord run() throws InterruptedException {
        startNanos = cluster.nowNanos();
        runWorkload();
        record.workloadNanos = now();
        if (!stopRequested.getAsBoolean() && record.stuckNanos == 0) {
            endFaults();
            record.finalReads = runRound(new ReadRound(workload, serving), options.finalPhaseNanos);
            if (record.finalReads.isComplete()) {
                record.beginFinalWrites(now());
                // Each node gets its turn twice, even if all others let their clients wait.
                long turnsNanos =
                        2L
                                * serving.size()
                                * options.operationTimeoutNanos
                                * workload.retry().attempts;
                record.finalWrites =
                        runRound(
                                new WriteRound(finalWrites, serving),
                                Math.max(options.finalPhaseNanos, turnsNanos));
            }
            compareStates();
        }
        record.standstill =
                record.stuckNanos > 0 ? cluster.standstill(Set.copyOf(record.stuckWithout)) : "";
        drain(now() + options.operationTimeoutNanos * workload.retry().attempts + 1_000_000_000L);
        record.ended(now());
        return record;
    }

    /**
     * Returns what was seen so far. It is complete after {@link #run} has returned, and still
     * useful if {@link #run} failed.
     */
    public RunRecord record() {
        return record;
    }

    // ---- Phases ----

    private void runWorkload() throws InterruptedException {
        while (!stopRequested.getAsBoolean()) {
            long wakeNanos = faults();
            long endNanos = options.runNanos + postponedMillis * 1_000_000;
            if (inForce.values().stream().anyMatch(this::awaitsMajority)) {
                endNanos = Math.max(endNanos, now() + OBSERVE_EVERY_NANOS);
            }
            if (now() >= endNanos || record.stuckNanos > 0) {
                return;
            }
            wakeNanos = Math.min(Math.min(wakeNanos, endNanos), look());
            Workload.Next next = workload.next(now(), Collections.unmodifiableList(freeProcesses));
            switch (next) {
                case Workload.Next.Do(long process, Operation operation) -> {
                    invoke(process, operation);
                    take(now());
                }
                case Workload.Next.WaitUntil(long nanos) -> take(Math.min(wakeNanos, nanos));
            }
        }
    }

    /**
     * Heals every fault before the final reads.
     *
     * <p>Membership faults are healed last, because that needs a working cluster. Some heals can
     * only be proven by the nodes' answers to status requests. If another fault prevented those
     * answers, the heal is requested again.
     */
    private void endFaults() throws InterruptedException {
        // A storm has more faults than the fastest cluster can get.
        record.neverStarted(
                isStorm && !resolvedFaults.isEmpty()
                        ? List.of()
                        : Stream.concat(waiting.stream(), armed.keySet().stream()).toList());
        waiting.clear();
        armed.clear();
        takeBack(fault -> !isOfMembership(fault));
        for (RunRecord.FaultRecord fault : record.faults()) {
            if (isProvenByAnswers(fault.planned) && fault.wasLeftInForce()) {
                inForce.put(fault.planned.id(), fault.planned);
            }
        }
        takeBack(fault -> true);
        cluster.healAll();
        serving.removeAll(cluster.refusing());
        record.healed(now());
    }

    private static boolean isOfMembership(PlannedFault fault) {
        return fault.kind().family() == FaultKind.Family.MEMBERSHIP;
    }

    /**
     * Returns whether only the nodes' answers to status requests can prove that this fault is gone.
     *
     * <p>Another fault can prevent these answers. For example, a frozen node does not report its
     * clock. Without a leader, nodes do not report the members, and no log is repaired. A node that
     * stopped after a failed sync does not start while its disk is full.
     */
    private boolean isProvenByAnswers(PlannedFault fault) {
        FaultAction action = activeFault(fault.id()).action();
        return isOfMembership(fault)
                || fault.kind().family() == FaultKind.Family.CLOCK
                || action instanceof FaultAction.LogDamage
                || action instanceof FaultAction.FailedSync;
    }

    private long faultPatienceNanos() {
        return Math.max(FAULT_PATIENCE_NANOS, cluster.longestRestartMillis() * 1_000_000);
    }

    private void takeBack(Predicate<PlannedFault> which) throws InterruptedException {
        long deadlineNanos = now() + faultPatienceNanos();
        while (Stream.of(installing, inForce, healing)
                        .flatMap(stage -> stage.values().stream())
                        .anyMatch(which)
                && now() < deadlineNanos) {
            for (PlannedFault fault : List.copyOf(inForce.values())) {
                if (which.test(fault)) {
                    heal(fault);
                }
            }
            look();
            take(Math.min(deadlineNanos, now() + OBSERVE_EVERY_NANOS));
        }
    }

    /** Runs a round until it is complete, or has made no progress for {@code patienceNanos}. */
    private RunRecord.Tally runRound(FinalRound round, long patienceNanos)
            throws InterruptedException {
        long latestNanos = now() + ROUND_PATIENCES_MAX * patienceNanos;
        long stuckAtNanos = now() + patienceNanos;
        while (!round.tally().isComplete()
                && now() < latestNanos
                && !stopRequested.getAsBoolean()) {
            if (now() >= stuckAtNanos) {
                record.stuckNanos = patienceNanos;
                break;
            }
            startRequests(round);
            look();
            HistoryEvent ended = take(Math.min(stuckAtNanos, now() + FinalRound.PAUSE_NANOS));
            if (ended != null && round.ended(ended)) {
                stuckAtNanos = now() + patienceNanos;
            }
        }
        return round.tally();
    }

    private void startRequests(FinalRound round) {
        while (!freeProcesses.isEmpty()) {
            long process = freeProcesses.getFirst();
            FinalRound.Request next = round.next(process, now());
            if (next == null) {
                return;
            }
            invoke(process, next.operation(), next.node() == null ? node(process) : next.node());
        }
    }

    /**
     * Observes the members until all have applied the same log, or until the time is up. Returns
     * after the first observation if no node reports a hash of its state.
     */
    private void compareStates() throws InterruptedException {
        long deadlineNanos = now() + STATES_PATIENCE_NANOS;
        long lookedBefore = record.observationCount();
        while (now() < deadlineNanos && !stopRequested.getAsBoolean()) {
            if (record.observationCount() > lookedBefore) {
                FinalStates states = new FinalStates(record.lastStatus(), serving);
                record.compared(states);
                if (!states.isTold() || states.isComplete()) {
                    return;
                }
                lookedBefore = record.observationCount();
            }
            nextObserveNanos = Math.min(nextObserveNanos, now() + OBSERVE_ARMED_NANOS);
            long wakeNanos = look();
            take(Math.min(deadlineNanos, wakeNanos));
        }
    }

    /**
     * Waits for outstanding operations. An operation that does not complete in time stays in the
     * history without a completion, which counts as "info".
     */
    private void drain(long deadlineNanos) throws InterruptedException {
        while (!outstanding.isEmpty() && now() < deadlineNanos) {
            take(deadlineNanos);
        }
    }

    // ---- Clients ----

    private void invoke(long process, Operation operation) {
        invoke(process, operation, node(process));
    }

    /** Returns the node that a process is bound to. */
    private String node(long process) {
        return serving.get((int) (process % options.concurrency % serving.size()));
    }

    private void invoke(long process, Operation operation, String node) {
        freeProcesses.remove(Long.valueOf(process));
        Invocation asked =
                Invocation.of(
                        process, node, operation, options.operationTimeoutNanos, workload.retry());
        HistoryEvent event = write(chronicle.invoked(asked, now()));
        outstanding.put(process, event);
        record.invoked(asked);
        finalWrites.invoked(operation);
        cluster.invoke(asked);
    }

    private HistoryEvent operationEnded(Completion.Operation ended) {
        Invocation asked = ended.invocation();
        HistoryEvent event = write(chronicle.ended(ended, now()));
        HistoryEvent invocation = outstanding.remove(asked.process());
        if (invocation == null) {
            throw new IllegalStateException(
                    "process " + asked.process() + " completed an unknown operation: " + ended);
        }
        // After "info", the operation may still take effect at any time. So this client continues
        // as a new process.
        long free = asked.process() + (ended.type() == Type.INFO ? options.concurrency : 0);
        int insertionPoint = -Collections.binarySearch(freeProcesses, free) - 1;
        freeProcesses.add(insertionPoint, free);
        record.completed(event, invocation, asked.isRead());
        finalWrites.completed(event);
        if (event.type() == Type.OK && !asked.isRead()) {
            state.acknowledged();
        }
        if (!asked.isRead()) {
            if (RunRecord.isDecided(event)) {
                recoveringSinceNanos = -1;
                state.decided(now());
            }
            vainWriteCount++;
        }
        avoidUnsupportedCas(event);
        workload.completed(event);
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
            } else if (record.decided("cas") == 0) {
                workload.dropCas();
            }
        }
    }

    // ---- Faults ----

    /** Starts and ends the faults that are due. Returns the time at which to check again. */
    private long faults() {
        long nowMillis = now() / 1_000_000;
        postpone(nowMillis);
        while (!waiting.isEmpty() && nextStartMillis() <= nowMillis) {
            PlannedFault fault = waiting.removeFirst();
            long mark = state.mark(fault.trigger());
            if (isTriggered(fault, mark)) {
                inject(fault, fault.endMillis() + postponedMillis);
            } else {
                armed.put(fault, mark);
            }
        }
        if (!armed.isEmpty()) {
            injectTriggered(nowMillis);
        }
        if (!installing.isEmpty() || !healing.isEmpty()) {
            changedMillis = nowMillis;
        }
        long nextMillis = nextStartMillis();
        for (PlannedFault fault : List.copyOf(inForce.values())) {
            long endsMillis = endMillis.getOrDefault(fault.id(), fault.endMillis());
            long latestMillis = Math.max(endsMillis, changedMillis) + patienceMillis();
            if (endsMillis > nowMillis) {
                nextMillis = Math.min(nextMillis, endsMillis);
            } else if (awaitsMajority(fault)) {
                if (now() - changedMillis * 1_000_000 >= options.finalPhaseNanos) {
                    giveUpOnMajority(fault);
                }
            } else if (latestMillis <= nowMillis
                    || !state.canSee(fault.until())
                    || state.happened(fault.until(), untilMarks.getOrDefault(fault.id(), 0L))) {
                heal(fault);
            } else {
                nextMillis = Math.min(nextMillis, latestMillis);
            }
        }
        return nextMillis * 1_000_000;
    }

    /**
     * A storm gives an event a few times as long as the first election took. Other faults may make
     * the event impossible.
     */
    private long patienceMillis() {
        return isStorm
                ? Math.clamp(
                        4 * firstLeaderMillis, STORM_PATIENCE_MILLIS_MIN, UNTIL_PATIENCE_MILLIS)
                : UNTIL_PATIENCE_MILLIS;
    }

    /** Returns whether this fault has left a bare majority, which has not taken a write yet. */
    private boolean awaitsMajority(PlannedFault fault) {
        return fault.kind() == FaultKind.PARTITION_BARE_MAJORITY
                && recoveringSinceNanos >= 0
                && record.stuckNanos == 0;
    }

    private void giveUpOnMajority(PlannedFault fault) {
        boolean isAlone = inForce.size() == 1 && installing.isEmpty() && healing.isEmpty();
        if (isAlone
                && vainWriteCount >= VAIN_WRITES_MIN
                && record.hadDataAt(now())
                && 2 * state.away().size() < cluster.nodes().size()) {
            record.stuckNanos = options.finalPhaseNanos;
            record.stuckWithout = state.away().stream().sorted().toList();
        } else {
            heal(fault);
        }
    }

    private void injectTriggered(long nowMillis) {
        for (Map.Entry<PlannedFault, Long> entry : List.copyOf(armed.entrySet())) {
            PlannedFault fault = entry.getKey();
            if (isTriggered(fault, entry.getValue())) {
                armed.remove(fault);
                inject(fault, nowMillis + fault.durationMillis());
            }
        }
    }

    /**
     * Returns whether a fault is past its planned start or end, and waits for an event or a leader.
     */
    private boolean awaitsEvent() {
        long nowMillis = now() / 1_000_000;
        return !armed.isEmpty()
                || inForce.keySet().stream()
                        .anyMatch(id -> endMillis.getOrDefault(id, Long.MAX_VALUE) <= nowMillis);
    }

    /** Returns the start time of the next fault, or a time in the far future if none is left. */
    private long nextStartMillis() {
        return waiting.isEmpty()
                ? Long.MAX_VALUE / 1_000_000
                : waiting.peekFirst().startMillis() + postponedMillis;
    }

    /**
     * Moves the rest of the plan to a later time, if the cluster is not ready for the next fault.
     */
    private void postpone(long nowMillis) {
        PlannedFault next = waiting.peekFirst();
        // The faults of a storm wait for each other anyway.
        if (next == null
                || nextStartMillis() > nowMillis
                || (isStorm && !resolvedFaults.isEmpty())) {
            return;
        }
        long lateMillis = nowMillis - next.startMillis();
        boolean recovers = awaitsRecovery();
        if (recovers && now() - recoveringSinceNanos >= options.finalPhaseNanos) {
            if (vainWriteCount < VAIN_WRITES_MIN) {
                return;
            }
            record.stuckNanos = options.finalPhaseNanos;
        }
        if (recovers
                || (lateMillis < FIRST_WRITE_PATIENCE_MILLIS && awaitsFirstWrite(next))
                || (lateMillis < FAULT_PATIENCE_NANOS / 1_000_000 && awaitsEarlierFault(next))
                || awaitsRestart(next)) {
            postponedMillis = lateMillis + POSTPONE_STEP_MILLIS;
        }
    }

    /**
     * Returns whether the next fault must wait because no write has succeeded since the last heal.
     */
    private boolean awaitsRecovery() {
        return cluster.mustRecover()
                && recoveringSinceNanos >= 0
                && installing.isEmpty()
                && inForce.isEmpty()
                && healing.isEmpty()
                && record.hadDataAt(now());
    }

    /**
     * Returns whether the first fault must wait because the cluster has no data to lose yet. A
     * fault planned for time 0 never waits.
     */
    private boolean awaitsFirstWrite(PlannedFault next) {
        return cluster.startsSlowly()
                && resolvedFaults.isEmpty()
                && next.startMillis() > 0
                && next.trigger().equals(Trigger.TIME)
                && !record.hadDataAt(now());
    }

    /**
     * Returns whether an earlier fault should be over, but still waits for the event that ends it.
     */
    private boolean awaitsEarlierFault(PlannedFault next) {
        return inForce.values().stream()
                .filter(this::awaitsItsEnd)
                .anyMatch(earlier -> earlier.endMillis() <= next.startMillis());
    }

    /**
     * Returns whether an earlier fault is still stopping nodes, keeping them down or starting them,
     * which can take minutes. If the next fault stopped another node in that time, more nodes would
     * be down than the plan says.
     */
    private boolean awaitsRestart(PlannedFault next) {
        return Stream.concat(
                        Stream.concat(installing.values().stream(), healing.values().stream())
                                .filter(f -> f.kind().family() == FaultKind.Family.KILL),
                        inForce.values().stream().filter(this::isLateKill))
                .filter(earlier -> earlier.endMillis() <= next.startMillis())
                .anyMatch(
                        earlier ->
                                now() - record.lastAskedNanos(earlier.id()) < faultPatienceNanos());
    }

    /** Returns whether an active fault keeps nodes down longer than planned. */
    private boolean isLateKill(PlannedFault fault) {
        FaultAction action = activeFault(fault.id()).action();
        return extended.contains(fault.id())
                && fault.until().equals(Trigger.TIME)
                && (action instanceof FaultAction.Kill || action instanceof FaultAction.Stop);
    }

    /**
     * Returns whether an active fault waits for the event that ends it. Returns false if that event
     * comes from another fault that has not started yet.
     */
    private boolean awaitsItsEnd(PlannedFault fault) {
        return !fault.until().equals(Trigger.TIME)
                && !(fault.until() instanceof Trigger.OfFault(long id, Trigger.Stage ignored)
                        && waiting.stream().anyMatch(later -> later.id() == id));
    }

    /**
     * Returns whether a fault may start. It waits for its trigger. If it targets the leader, it
     * also waits until a leader is known, so that it does not hit a follower.
     */
    private boolean isTriggered(PlannedFault fault, long mark) {
        return state.happened(fault.trigger(), mark)
                && !(fault.target().needsLeader() && state.awaitsLeader());
    }

    private void inject(PlannedFault fault, long endsMillis) {
        ActiveFault resolved =
                new ActiveFault(fault.id(), fault.kind().label(), fault.resolve(state.view()));
        endMillis.put(fault.id(), endsMillis);
        untilMarks.put(fault.id(), state.mark(fault.until()));
        resolvedFaults.put(fault.id(), resolved);
        installing.put(fault.id(), fault);
        record.faultAsked(
                fault,
                resolved,
                state.leader(),
                state.leaderTerm(),
                state.mustElect(resolved.action()),
                fault.target() == Target.LEADER
                        && state.leader() == null
                        && cluster.nodes().size() > 1,
                now());
        write(chronicle.faultAsked(resolved, true, now()));
        if (isWithoutAim(fault)) {
            skip(fault, true);
        } else {
            cluster.inject(resolved);
        }
    }

    private void heal(PlannedFault fault) {
        ActiveFault resolved = activeFault(fault.id());
        inForce.remove(fault.id());
        healing.put(fault.id(), fault);
        record.healAsked(fault.id(), state.leaderTerm(), now());
        write(chronicle.faultAsked(resolved, false, now()));
        if (isWithoutAim(fault)) {
            skip(fault, false);
        } else {
            cluster.heal(resolved);
        }
    }

    /**
     * Returns whether the fault targets the leader, but this cluster cannot tell which node leads.
     */
    private boolean isWithoutAim(PlannedFault fault) {
        return fault.target() == Target.LEADER && !cluster.whyNoLeader().isEmpty();
    }

    private void skip(PlannedFault fault, boolean injected) {
        FaultOutcome why = Findings.of(FaultOutcome.Status.SKIPPED, cluster.whyNoLeader());
        faultChanged(new Completion.FaultChange(fault.id(), injected, why));
    }

    private void faultChanged(Completion.FaultChange change) {
        ActiveFault resolved = activeFault(change.faultId());
        write(
                change.injected() && record.missedLeader(change)
                        ? chronicle.leaderMissed(resolved, change.outcome(), now())
                        : chronicle.faultChanged(
                                resolved, change.injected(), change.outcome(), now()));
        PlannedFault fault = (change.injected() ? installing : healing).remove(change.faultId());
        if (fault == null) {
            throw new IllegalStateException("unexpected result for a fault: " + change);
        }
        record.faultChanged(change, now());
        if (change.injected()) {
            boolean skipped = change.outcome().status() == FaultOutcome.Status.SKIPPED;
            state.faultStarted(fault.id(), skipped ? null : resolved.action());
            // A fault that is not proven may be partly active, so it is healed like the others.
            inForce.put(fault.id(), fault);
            if (fault.kind() == FaultKind.PARTITION_BARE_MAJORITY) {
                recoveringSinceNanos = now();
                vainWriteCount = 0;
            }
            // In containers, injecting and proving a fault can take a second. So keep the fault for
            // at least half its duration from now. Otherwise a short fault would end before it had
            // any effect.
            long earliestMillis = now() / 1_000_000 + fault.durationMillis() / 2;
            if (earliestMillis > endMillis.getOrDefault(fault.id(), fault.endMillis())) {
                endMillis.put(fault.id(), earliestMillis);
                extended.add(fault.id());
            }
        } else {
            state.faultEnded(fault.id(), now());
            recoveringSinceNanos = now();
            vainWriteCount = 0;
        }
    }

    private ActiveFault activeFault(long id) {
        ActiveFault fault = resolvedFaults.get(id);
        if (fault == null) {
            throw new IllegalStateException("fault " + id + " was never injected");
        }
        return fault;
    }

    // ---- Looking at the nodes ----

    /**
     * Requests the nodes' status and reports progress, each at its interval. Returns the time at
     * which to call this method again.
     */
    private long look() {
        if (!observing && now() >= nextObserveNanos) {
            observing = true;
            nextObserveNanos = now() + (awaitsEvent() ? OBSERVE_ARMED_NANOS : OBSERVE_EVERY_NANOS);
            cluster.observe();
        }
        if (now() >= nextProgressNanos) {
            nextProgressNanos = now() + PROGRESS_EVERY_NANOS;
            progress.accept(progressLine());
        }
        return observing ? nextProgressNanos : Math.min(nextObserveNanos, nextProgressNanos);
    }

    private String progressLine() {
        List<String> faults = new ArrayList<>();
        inForce.values().forEach(fault -> faults.add(activeFault(fault.id()).kind()));
        String leader =
                state.leader() != null
                        ? "  "
                                + state.leader()
                                + " leads"
                                + (state.countsTerms() ? "" : " term " + state.leaderTerm())
                        : state.seesTerms() ? "  no leader" : "";
        // The line fits into 80 columns with one active fault.
        return String.format(
                "%3d s  %d ok %d failed %d unknown%s  %s",
                now() / 1_000_000_000,
                record.count(Type.OK),
                record.count(Type.FAIL),
                record.count(Type.INFO),
                leader,
                faults.isEmpty() ? "no fault" : String.join(", ", faults));
    }

    private void observed(List<NodeStatus> nodes) {
        observing = false;
        record.observed(now(), nodes);
        record.laggards()
                .observed(
                        now(),
                        nodes.stream().filter(node -> serving.contains(node.node())).toList(),
                        !record.hasActiveFault());
        try {
            observer.observed(now(), nodes);
            if (state.awaitsLogLines()) {
                state.logged(observer.newLogLines());
            }
        } catch (IOException e) {
            throw new RecordingFailedException(e);
        }
        state.observed(nodes);
        firstLeaderMillis =
                firstLeaderMillis == 0 && state.leader() != null
                        ? 1 + now() / 1_000_000
                        : firstLeaderMillis;
    }

    // ---- The history ----

    /**
     * Waits for the next completion until {@code deadlineNanos}, but for at most 200 ms. Returns
     * the history event if an operation ended, otherwise null.
     */
    private @Nullable HistoryEvent take(long deadlineNanos) throws InterruptedException {
        long absoluteNanos =
                deadlineNanos > Long.MAX_VALUE - startNanos
                        ? Long.MAX_VALUE
                        : startNanos + deadlineNanos;
        // Wake up regularly to notice a request to stop.
        absoluteNanos = Math.min(absoluteNanos, cluster.nowNanos() + 200_000_000L);
        Completion completion = cluster.poll(absoluteNanos);
        return switch (completion) {
            case null -> null;
            case Completion.Operation operation -> operationEnded(operation);
            case Completion.FaultChange change -> {
                faultChanged(change);
                yield null;
            }
            case Completion.Observation(List<NodeStatus> nodes) -> {
                observed(nodes);
                yield null;
            }
        };
    }

    private long now() {
        return cluster.nowNanos() - startNanos;
    }

    private HistoryEvent write(HistoryEvent event) {
        try {
            history.append(event);
        } catch (IOException e) {
            throw new RecordingFailedException(e);
        }
        return event;
    }
}
