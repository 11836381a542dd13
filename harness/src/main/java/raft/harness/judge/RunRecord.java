package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.PlannedFault;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What the interpreter saw during a run. The verdict is based on this evidence.
 *
 * <p>This object belongs to the interpreter's thread. It counts operations but does not store them.
 */
public final class RunRecord {
    /**
     * The progress of one planned fault, from injection to healing. Times are nanoseconds since the
     * workload began, or -1 if that step was not reached yet.
     */
    public static final class FaultRecord {
        public final PlannedFault planned;
        public final ActiveFault resolved;
        public final @Nullable String leaderBefore;
        public final long termBefore;

        /** Whether a correct cluster must elect another leader while this fault lasts. */
        final boolean mustElect;

        /** Whether the fault is meant for the leader, although no leader is known. */
        final boolean isBlind;

        public final long askedNanos;
        public long installedNanos = -1;
        public long healAskedNanos = -1;
        public long healedNanos = -1;
        public long termAtHeal;

        /**
         * Longest time without a successful operation, from the fault's start to the first success
         * after its end.
         */
        public long longestUnavailableNanos;

        /**
         * Time from the fault's end to the first success of an operation started after it; -1 if
         * there was none.
         */
        public long recoveryNanos = -1;

        public @Nullable FaultOutcome injected;
        public @Nullable FaultOutcome healed;

        FaultRecord(
                PlannedFault planned,
                ActiveFault resolved,
                @Nullable String leaderBefore,
                long termBefore,
                boolean mustElect,
                boolean isBlind,
                long askedNanos) {
            this.planned = planned;
            this.resolved = resolved;
            this.leaderBefore = leaderBefore;
            this.termBefore = termBefore;
            this.mustElect = mustElect;
            this.isBlind = isBlind;
            this.askedNanos = askedNanos;
        }

        /**
         * Returns the outcome of the injection as the user sees it, or null if there is none yet.
         */
        public @Nullable FaultOutcome reported() {
            return injected != null && wasInstalled() && isBlind
                    ? injected.withoutLeader()
                    : injected;
        }

        /** Returns whether the fault's action was proven, even if it may have missed the leader. */
        public boolean wasInstalled() {
            return injected != null && injected.status() == FaultOutcome.Status.INSTALLED;
        }

        /** Returns whether the cluster skipped the fault because it could not be injected. */
        public boolean wasSkipped() {
            return injected != null && injected.status() == FaultOutcome.Status.SKIPPED;
        }

        /** Returns whether the fault was proven to be gone. */
        public boolean wasHealed() {
            return healed != null && healed.status() == FaultOutcome.Status.INSTALLED;
        }

        /**
         * Returns whether the fault may still be active. A fault whose injection was not proven may
         * be active too, unless the heal was proven or found nothing to undo.
         */
        boolean mayLast() {
            boolean nothingLeft =
                    !wasInstalled()
                            && healed != null
                            && healed.status() == FaultOutcome.Status.SKIPPED;
            return !wasSkipped() && !wasHealed() && !nothingLeft;
        }

        /** Returns whether the heal was requested but could not be proven. */
        public boolean wasLeftInForce() {
            return healed != null && healed.status() == FaultOutcome.Status.INDETERMINATE;
        }
    }

    /** When a node became the leader of a term, or was first seen leading it. */
    public record LeaderChange(long timeNanos, String leader, long term) {}

    public long workloadNanos;
    public long healedNanos = -1;
    long totalNanos;
    public int finalReadsWanted = -1;
    public int finalReadsDone;

    /**
     * How long clients waited in vain while no fault was active; 0 if the cluster never got stuck.
     */
    public long stuckNanos;

    /** The minority that was cut off while the cluster was stuck; empty if there was no fault. */
    public List<String> stuckWithout = List.of();

    /** Where the progress of a stuck cluster ended, or "". */
    public String standstill = "";

    private final Map<String, EnumMap<Type, Long>> counts = new TreeMap<>();

    /**
     * For each kind of operation, how many of the workload's operations were {@linkplain #isDecided
     * decided}.
     */
    private final Map<String, Long> decidedCounts = new TreeMap<>();

    private final Map<String, Long> workloadCounts = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<String, Long> timeoutCounts = new TreeMap<>();

    /** The operations that a node said it does not support. A store needs no cas. */
    private final Set<String> unsupported = new TreeSet<>();

    private final Silences silences = new Silences();
    private final Map<Long, FaultRecord> faults = new LinkedHashMap<>();

    private List<PlannedFault> neverStarted = List.of();

    /** Faults that are active, or healed but not yet followed by a successful operation. */
    private final List<FaultRecord> unrecovered = new ArrayList<>();

    private final List<LeaderChange> leaderChanges = new ArrayList<>();
    private List<NodeStatus> lastStatus = List.of();
    private long observationCount;
    private @Nullable FinalStates finalStates;
    private long workloadInvokedCount;
    private long overlappedCount;
    private long lastOkNanos;
    private long longestUnavailableNanos;
    private long firstOkAfterHealNanos = -1;
    private long firstOkNanos = -1;
    private long firstWriteNanos = Long.MAX_VALUE;

    public void invoked(String f, int outstandingCount) {
        countOne(f, Type.INVOKE);
        if (workloadNanos > 0) {
            return; // The workload is over, so this is one of the reads at the end of the run.
        }
        workloadInvokedCount++;
        workloadCounts.merge(f, 1L, Long::sum);
        if (outstandingCount > 1) {
            overlappedCount++;
        }
    }

    public void completed(HistoryEvent event, HistoryEvent invocation) {
        countOne(event.f(), event.type());
        silences.completed(event, invocation);
        if (Outcomes.Ending.NOT_SUPPORTED.isIn(event.error()) && !event.f().equals("cas")) {
            unsupported.add(event.f());
        }
        if (Outcomes.isTimeout(event.error())) {
            timeoutCounts.merge(event.f(), 1L, Long::sum);
        }
        if (event.error() != null) {
            errors.merge(
                    event.type().name().toLowerCase(java.util.Locale.ROOT) + ": " + event.error(),
                    1L,
                    Long::sum);
        }
        boolean ofWorkload = workloadNanos == 0 || invocation.timeNanos() < workloadNanos;
        if (ofWorkload && isDecided(event)) {
            decidedCounts.merge(event.f(), 1L, Long::sum);
        }
        if (event.type() == Type.OK) {
            longestUnavailableNanos =
                    Math.max(longestUnavailableNanos, event.timeNanos() - lastOkNanos);
            unrecovered.removeIf(fault -> recovered(fault, event.timeNanos(), invocation));
            lastOkNanos = event.timeNanos();
            if (firstOkNanos < 0) {
                firstOkNanos = event.timeNanos();
            }
            if (healedNanos >= 0
                    && firstOkAfterHealNanos < 0
                    && invocation.timeNanos() >= healedNanos) {
                firstOkAfterHealNanos = event.timeNanos();
            }
        }
    }

    /**
     * Returns whether the system decided the operation: it succeeded, or it failed only because a
     * comparison found a different value.
     */
    public static boolean isDecided(HistoryEvent event) {
        return event.type() == Type.OK
                || Outcomes.Ending.COMPARE_FAILED.error("").equals(event.error());
    }

    private boolean recovered(FaultRecord fault, long nanos, HistoryEvent invocation) {
        fault.longestUnavailableNanos =
                Math.max(
                        fault.longestUnavailableNanos,
                        nanos - Math.max(lastOkNanos, fault.askedNanos));
        if (fault.healedNanos < 0 || invocation.timeNanos() < fault.healedNanos) {
            return false;
        }
        fault.recoveryNanos = nanos - fault.healedNanos;
        return true;
    }

    /**
     * Completes the record at the end of the run. If nothing succeeded after the last heal, the
     * time since the last success counts as unavailable.
     */
    public void ended(long nanos) {
        totalNanos = nanos;
        if (firstOkAfterHealNanos < 0) {
            longestUnavailableNanos = Math.max(longestUnavailableNanos, nanos - lastOkNanos);
        }
        for (FaultRecord fault : unrecovered) {
            fault.longestUnavailableNanos =
                    Math.max(
                            fault.longestUnavailableNanos,
                            nanos - Math.max(lastOkNanos, fault.askedNanos));
        }
    }

    private void countOne(String f, Type type) {
        counts.computeIfAbsent(f, ignored -> new EnumMap<>(Type.class)).merge(type, 1L, Long::sum);
    }

    /**
     * @param mustElect whether a correct cluster must elect another leader while the fault lasts
     * @param isBlind whether the fault is meant for the leader, although no leader is known
     */
    public void faultAsked(
            PlannedFault planned,
            ActiveFault resolved,
            @Nullable String leader,
            long leaderTerm,
            boolean mustElect,
            boolean isBlind,
            long askedNanos) {
        FaultRecord fault =
                new FaultRecord(
                        planned, resolved, leader, leaderTerm, mustElect, isBlind, askedNanos);
        faults.put(planned.id(), fault);
        unrecovered.add(fault);
    }

    /** Records that a client learned that its write succeeded. */
    public void acknowledged(long nanos) {
        firstWriteNanos = Math.min(firstWriteNanos, nanos);
    }

    /** Returns whether any write has succeeded. */
    public boolean hadData() {
        return firstWriteNanos != Long.MAX_VALUE;
    }

    /** Returns whether any write had succeeded by the given time. */
    public boolean hadDataAt(long nanos) {
        return firstWriteNanos <= nanos;
    }

    /** Records the planned faults that never started. */
    public void neverStarted(List<PlannedFault> planned) {
        neverStarted = List.copyOf(planned);
    }

    List<PlannedFault> neverStarted() {
        return neverStarted;
    }

    public void healAsked(long faultId, long leaderTerm, long nanos) {
        FaultRecord fault = fault(faultId);
        fault.healAskedNanos = nanos;
        fault.termAtHeal = leaderTerm;
    }

    public void faultChanged(Completion.FaultChange change, long nanos) {
        FaultRecord fault = fault(change.faultId());
        if (change.injected()) {
            fault.injected = change.outcome();
            fault.installedNanos = nanos;
        } else {
            fault.healed = change.outcome();
            fault.healedNanos = nanos;
        }
    }

    /** Returns whether an injection took effect, but may have hit another node than the leader. */
    public boolean missedLeader(Completion.FaultChange change) {
        return fault(change.faultId()).isBlind
                && change.outcome().status() == FaultOutcome.Status.INSTALLED;
    }

    private FaultRecord fault(long id) {
        FaultRecord fault = faults.get(id);
        if (fault == null) {
            throw new IllegalStateException("fault " + id + " was never asked for");
        }
        return fault;
    }

    public void observed(long nanos, List<NodeStatus> nodes) {
        lastStatus = List.copyOf(nodes);
        observationCount++;
        nodes.stream()
                .filter(NodeStatus::isLeader)
                .forEach(node -> elected(nanos, node.node(), node.term()));
    }

    /**
     * Records when a node was elected. If an election is reported several times, the earliest time
     * is kept.
     */
    public void elected(long nanos, String node, long term) {
        Predicate<LeaderChange> isSame = one -> one.term() == term && one.leader().equals(node);
        if (leaderChanges.stream().filter(isSame).noneMatch(one -> one.timeNanos() <= nanos)) {
            leaderChanges.removeIf(isSame);
            leaderChanges.add(new LeaderChange(nanos, node, term));
            leaderChanges.sort(Comparator.comparingLong(LeaderChange::term));
        }
    }

    /** Returns the number of all operations that were started. */
    public long invokedCount() {
        return count(Type.INVOKE);
    }

    /** Returns the number of events of a type, over all operations. */
    public long count(Type type) {
        return counts.values().stream().mapToLong(byType -> byType.getOrDefault(type, 0L)).sum();
    }

    /** Returns the number of events of a type for the operation {@code f}. */
    public long count(String f, Type type) {
        EnumMap<Type, Long> byType = counts.get(f);
        return byType == null ? 0 : byType.getOrDefault(type, 0L);
    }

    public Map<String, EnumMap<Type, Long>> counts() {
        return counts;
    }

    /** Returns how often each error occurred. A key looks like "info: timeout". */
    public Map<String, Long> errors() {
        return errors;
    }

    /** Returns how many operations of kind {@code f} ran into the client's timeout. */
    long timedOut(String f) {
        return timeoutCounts.getOrDefault(f, 0L);
    }

    public Silences silences() {
        return silences;
    }

    public List<FaultRecord> faults() {
        return List.copyOf(faults.values());
    }

    public List<LeaderChange> leaderChanges() {
        return List.copyOf(leaderChanges);
    }

    /** Returns how often the nodes were observed so far. */
    public long observationCount() {
        return observationCount;
    }

    public void compared(FinalStates states) {
        finalStates = states;
    }

    /** Returns the members' states at the end; null if they were not compared. */
    public @Nullable FinalStates finalStates() {
        return finalStates;
    }

    /** Returns the newest observation of the nodes. */
    public List<NodeStatus> lastStatus() {
        return lastStatus;
    }

    /**
     * Returns how many of the workload's operations of kind {@code f} were {@linkplain #isDecided
     * decided}.
     */
    public long decided(String f) {
        return decidedCounts.getOrDefault(f, 0L);
    }

    /** As {@link #workloadInvokedCount()}, but for one kind of operation. */
    long workloadInvoked(String f) {
        return workloadCounts.getOrDefault(f, 0L);
    }

    /**
     * Returns the number of operations that the workload started. The final phase, which reads all
     * keys at the end of the run, is not counted.
     */
    public long workloadInvokedCount() {
        return workloadInvokedCount;
    }

    /**
     * Returns the share (0 to 1) of the workload's operations that began while another one was
     * running.
     */
    public double overlappedShare() {
        return workloadInvokedCount == 0 ? 0 : (double) overlappedCount / workloadInvokedCount;
    }

    /** Returns the longest time without a successful operation. */
    public long longestUnavailableNanos() {
        return longestUnavailableNanos;
    }

    /**
     * Returns the time from the end of the last heal to the first success of an operation started
     * after it; -1 if there was none.
     */
    public long recoveryNanos() {
        return firstOkAfterHealNanos < 0 ? -1 : firstOkAfterHealNanos - healedNanos;
    }

    /**
     * Returns the time from the start of the workload to the first success; -1 if there was none.
     */
    public long firstOkNanos() {
        return firstOkNanos;
    }

    /** Returns how long the workload ran before the final phase. */
    public long workloadNanos() {
        return workloadNanos;
    }

    public long totalNanos() {
        return totalNanos;
    }

    /** Returns the number of operations in the final phase; -1 if it never began. */
    public int finalReadsWanted() {
        return finalReadsWanted;
    }

    public int finalReadsDone() {
        return finalReadsDone;
    }

    /**
     * Returns a violation if the cluster was stuck, between two faults or in the final phase. A
     * cluster that does not have the workload's operations is not stuck.
     */
    public Judgment liveness() {
        if (stuckNanos == 0) {
            return Judgment.VALID;
        }
        if (firstOkNanos < 0 && !unsupported.isEmpty()) {
            return Judgment.error(
                    "no operation succeeded, and the nodes do not support "
                            + String.join(" and ", unsupported)
                            + "; choose another --workload");
        }
        String progress =
                finalReadsWanted < 0
                        ? "accepted no write"
                        : "served " + finalReadsDone + " of " + finalReadsWanted + " final reads";
        return Judgment.violation(
                Rules.LIVENESS,
                "liveness: The cluster is stuck. In "
                        + stuckNanos / 1_000_000_000
                        + (stuckWithout.isEmpty()
                                ? " s without faults"
                                : " s in which only "
                                        + String.join(" and ", stuckWithout)
                                        + (stuckWithout.size() == 1 ? " was" : " were")
                                        + " cut off")
                        + ", it "
                        + progress
                        + (standstill.isEmpty() ? "" : ". " + standstill));
    }
}
