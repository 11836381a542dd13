package raft.harness.judge;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Surrogates;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.PlannedFault;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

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

        public final Outages outages;

        /** Number of operations that succeeded while the fault was active. */
        public long successCount;

        /** Whether a request was under way while the fault was active. */
        boolean metRequest;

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
            this.outages = Outages.from(askedNanos);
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

        /** Returns whether the fault was proven, met a request, and was followed by a success. */
        boolean wasTested() {
            return wasInstalled() && metRequest && outages.any().isOver();
        }

        /**
         * Returns whether the others elected a leader and served while it kept the old one away.
         */
        public boolean hasReplacedLeader() {
            return mustElect && termAtHeal > termBefore && successCount > 0;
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

    /** How many operations or keys of a round after the last heal are done. */
    public record Tally(int done, int wanted) {
        public static final Tally NOT_BEGUN = new Tally(0, -1);

        public boolean isComplete() {
            return done == wanted;
        }

        boolean hasBegun() {
            return wanted >= 0;
        }
    }

    /** How many leaders were replaced before any write had succeeded under them. */
    long briefLeaderCount;

    public long workloadNanos;
    public Tally finalReads = Tally.NOT_BEGUN;
    public Tally finalWrites = Tally.NOT_BEGUN;
    private long healedNanos = -1;
    private long totalNanos;

    /**
     * How long clients waited in vain while no fault was active; 0 if the cluster never got stuck.
     */
    public long stuckNanos;

    /** When a paced run noticed that a node had ended by itself; otherwise -1. */
    public long crashNanos = -1;

    /**
     * The nodes that had crashed or printed a forbidden line while no node had met a limit of the
     * lab.
     */
    public final Set<String> failedBeforeLimit = new TreeSet<>();

    /** The faults that the time limit has ended while they waited for a number of writes. */
    public List<PlannedFault> cutShort = List.of();

    /** The minority that was cut off while the cluster was stuck; empty if there was no fault. */
    public List<String> stuckWithout = List.of();

    /** Whether the stuck cluster took the write that it owed, and then owed a read. */
    public boolean lacksOnlyReads;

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
    private final Laggards laggards = new Laggards();
    private final Outages outages = Outages.from(0);
    private final Map<Long, FaultRecord> faults = new LinkedHashMap<>();

    private List<PlannedFault> neverStarted = List.of();
    private final Multiset<Cue> triggers = EnumMultiset.create(Cue.class);

    /** Faults that are active, or healed but not yet followed by a successful write and read. */
    private final List<FaultRecord> unrecovered = new ArrayList<>();

    private final List<LeaderChange> leaderChanges = new ArrayList<>();
    private List<NodeStatus> lastStatus = List.of();
    private long observationCount;
    private @Nullable FinalStates finalStates;
    private long workloadInvokedCount;
    private long overlappedCount;
    private int outstandingCount;
    private boolean sentRead;
    private boolean sentWrite;
    private long successesDuringFaults;
    private long successesAfterFaults;
    private long firstOkNanos = -1;
    private long firstWriteNanos = Long.MAX_VALUE;
    private long lastWriteNanos = -1;
    private long lastReadNanos = -1;

    public void invoked(Invocation asked) {
        String f = asked.f();
        countOne(f, Type.INVOKE);
        outstandingCount++;
        sentRead |= asked.isRead();
        sentWrite |= !asked.isRead();
        unrecovered.forEach(fault -> fault.metRequest |= fault.healedNanos < 0);
        if (workloadNanos > 0) {
            return; // The workload is over, so this operation belongs to the final phase.
        }
        workloadInvokedCount++;
        workloadCounts.merge(f, 1L, Long::sum);
        if (outstandingCount > 1) {
            overlappedCount++;
        }
    }

    public void completed(HistoryEvent event, HistoryEvent invocation, boolean isRead) {
        countOne(event.f(), event.type());
        outstandingCount--;
        silences.completed(event, invocation);
        if (Outcomes.Ending.NOT_SUPPORTED.isIn(event.error()) && !event.f().equals("cas")) {
            unsupported.add(event.f());
        }
        if (Outcomes.isTimeout(event.error())) {
            timeoutCounts.merge(event.f(), 1L, Long::sum);
        }
        if (event.error() != null) {
            // An error names a field of results.json, and parsers refuse half a surrogate pair
            // there.
            String error = Surrogates.encodable(event.error());
            errors.merge(
                    event.type().name().toLowerCase(Locale.ROOT) + ": " + error, 1L, Long::sum);
        }
        boolean ofWorkload = workloadNanos == 0 || invocation.timeNanos() < workloadNanos;
        if (ofWorkload && isDecided(event)) {
            decidedCounts.merge(event.f(), 1L, Long::sum);
        }
        if (event.type() == Type.OK) {
            succeeded(isRead, invocation.timeNanos(), event.timeNanos());
        }
    }

    private void succeeded(boolean isRead, long invokedNanos, long nanos) {
        firstOkNanos = firstOkNanos < 0 ? nanos : firstOkNanos;
        if (!isRead) {
            firstWriteNanos = Math.min(firstWriteNanos, nanos);
            lastWriteNanos = nanos;
        } else {
            lastReadNanos = nanos;
        }
        outages.succeeded(isRead, invokedNanos, nanos);
        for (FaultRecord fault : unrecovered) {
            fault.outages.succeeded(isRead, invokedNanos, nanos);
            fault.successCount += fault.healedNanos < 0 ? 1 : 0;
        }
        if (hasActiveFault()) {
            successesDuringFaults++;
        } else if (!faults.isEmpty()) {
            successesAfterFaults++;
        }
        unrecovered.removeIf(fault ->
                (!sentWrite || fault.outages.writes().isOver())
                        && (!sentRead || fault.outages.reads().isOver()));
    }

    /** Returns whether a fault was asked for, and its heal has not ended. */
    public boolean hasActiveFault() {
        return unrecovered.stream().anyMatch(fault -> fault.healedNanos < 0);
    }

    /**
     * Returns whether the system decided the operation: it succeeded, or it failed only because a
     * comparison found a different value.
     */
    public static boolean isDecided(HistoryEvent event) {
        return event.type() == Type.OK
                || Outcomes.Ending.COMPARE_FAILED.error("").equals(event.error());
    }

    /** Records that all faults are gone. The lab has sent nothing since the workload ended. */
    public void healed(long nanos) {
        openOutages().forEach(one -> one.forEach(outage -> outage.excuse(workloadNanos, nanos)));
        healedNanos = nanos;
        outages.forEach(outage -> outage.healed(nanos));
    }

    /** Records a time in which no client waited for an answer. That time is no outage. */
    public void idle(long fromNanos, long toNanos) {
        openOutages().forEach(one -> one.forEach(outage -> outage.excuse(fromNanos, toNanos)));
    }

    /** Returns when all faults were gone; -1 if the run ended earlier. */
    long healedNanos() {
        return healedNanos;
    }

    /**
     * Records that the final writes begin. Since the first final read succeeded, the store has been
     * waiting for the lab, so that time is no outage.
     */
    public void beginFinalWrites(long nanos) {
        if (outages.reads().isOver()) {
            long fromNanos = healedNanos + outages.reads().recoveryNanos();
            openOutages().forEach(one -> one.writes().excuse(fromNanos, nanos));
        }
    }

    /**
     * Completes the record at the end of the run. If operations did not return after a heal, the
     * time since their last success counts as an outage.
     */
    public void ended(long nanos) {
        totalNanos = nanos;
        openOutages().forEach(one -> one.forEach(outage -> outage.lastedUntil(nanos)));
    }

    private Stream<Outages> openOutages() {
        return Stream.concat(Stream.of(outages), unrecovered.stream().map(fault -> fault.outages));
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
        fault.metRequest = outstandingCount > 0;
        faults.put(planned.id(), fault);
        unrecovered.add(fault);
    }

    /** Records a message for which a fault has waited. */
    public void triggeredBy(Cue message) {
        triggers.add(message);
    }

    public FaultCounts faultCounts() {
        return new FaultCounts(
                faults.size(),
                (int) faults.values().stream().filter(FaultRecord::wasSkipped).count(),
                ImmutableMultiset.copyOf(triggers));
    }

    /** Returns whether any write has succeeded. */
    public boolean hadData() {
        return firstWriteNanos != Long.MAX_VALUE;
    }

    /** Returns whether any write had succeeded by the given time. */
    public boolean hadDataAt(long nanos) {
        return firstWriteNanos <= nanos;
    }

    boolean hasWrittenAfter(long nanos) {
        return lastWriteNanos > nanos;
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
            fault.outages.forEach(outage -> outage.healed(nanos));
        }
    }

    /**
     * Returns when the injection of a fault was asked for, or its heal if that was asked for too.
     */
    public long lastAskedNanos(long faultId) {
        FaultRecord fault = fault(faultId);
        return Math.max(fault.askedNanos, fault.healAskedNanos);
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
        LeaderChange last = leaderChanges.isEmpty() ? null : leaderChanges.getLast();
        if (last != null && term > last.term() && lastWriteNanos < last.timeNanos()) {
            briefLeaderCount++;
        }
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

    public Laggards laggards() {
        return laggards;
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

    public boolean hasUnequalStates() {
        return finalStates != null && finalStates.judgment().isViolation();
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
     * Returns the number of operations that the workload started. The final phase, which checks all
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

    long overlappedCount() {
        return overlappedCount;
    }

    long successesDuringFaults() {
        return successesDuringFaults;
    }

    /** Returns the number of successes after the first fault, while no fault was active. */
    long successesAfterFaults() {
        return successesAfterFaults;
    }

    /** Returns the outages of the whole run. */
    public Outages outages() {
        return outages;
    }

    /** Returns whether clients sent both reads and writes. */
    public boolean sentReadsAndWrites() {
        return sentRead && sentWrite;
    }

    /** Says when the last write succeeded. Call it only if the store {@link #hadData}. */
    String lastWrite() {
        return String.format(Locale.ROOT, "no write succeeded after %.1f s", lastWriteNanos / 1e9);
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
        return Judgment.violation(
                        Rules.LIVENESS,
                        "The cluster has stalled. In "
                                + stuckNanos / 1_000_000_000
                                + (stuckWithout.isEmpty()
                                        ? " s without faults"
                                        : " s in which only "
                                                + String.join(" and ", stuckWithout)
                                                + (stuckWithout.size() == 1 ? " was" : " were")
                                                + " cut off")
                                + ", it "
                                + progress())
                .about(stuckWithout)
                .named();
    }

    public boolean hasChangedMembers() {
        return faults.values().stream()
                .anyMatch(fault -> !fault.resolved.action().nodesThatLeave().isEmpty());
    }

    /** Says how far a stuck cluster came. */
    private String progress() {
        if (!finalReads.hasBegun()) {
            if (!lacksOnlyReads) {
                return "accepted no write";
            }
            return "accepted a write, but "
                    + (lastReadNanos > totalNanos - stuckNanos
                            ? "no read showed it"
                            : "served no read");
        }
        if (!finalReads.isComplete()) {
            return "served " + finalReads.done + " of " + finalReads.wanted + " final reads";
        }
        return "served the final reads, but then wrote and read back only "
                + finalWrites.done
                + " of "
                + finalWrites.wanted
                + " keys; "
                + lastWrite();
    }
}
