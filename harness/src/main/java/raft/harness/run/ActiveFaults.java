package raft.harness.run;

import com.google.common.collect.Sets;

import raft.harness.cluster.Completion;
import raft.harness.cluster.MessageView;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.ClockSkews;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Target;
import raft.harness.faults.Trigger;
import raft.harness.faults.View;
import raft.harness.judge.RunRecord;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The faults of a run from their injection to their heal. This class decides when a fault ends; the
 * {@link FaultSchedule} decides when it starts.
 */
final class ActiveFaults {
    /** How long the run waits for a fault to start or end, unless a restart takes longer. */
    static final long PATIENCE_NANOS = 60_000_000_000L;

    /**
     * Some faults are healed only after an event, such as an election. After its planned end, such
     * a fault waits at most this long for the event. The wait restarts whenever another fault is
     * injected or healed.
     */
    private static final long UNTIL_PATIENCE_MILLIS = 10_000;

    private static final long STORM_PATIENCE_MILLIS_MIN = 1_500;

    private static final class Fault {
        final PlannedFault planned;
        final ActiveFault resolved;

        /** It begins at the injection. */
        final Wait until;

        long earliestEndMillis;

        /** Whether the fault was proven so late that it stays active longer than planned. */
        boolean isExtended;

        Fault(PlannedFault planned, ActiveFault resolved, Wait until, long earliestEndMillis) {
            this.planned = planned;
            this.resolved = resolved;
            this.until = until;
            this.earliestEndMillis = earliestEndMillis;
        }
    }

    private final Run run;
    private final DirectedRequests requests;

    /** The node that each fault picked first. */
    private final Map<Long, String> chosen = new HashMap<>();

    /** How many ends of processes came before the heal of a fault that may cause them. */
    private long explainedExitCount;

    /** Every fault that was injected, by id. Healed faults stay here. */
    private final Map<Long, Fault> injected = new HashMap<>();

    // A fault moves through these collections in this order.
    private final Map<Long, Fault> installing = new TreeMap<>();
    private final Map<Long, Fault> inForce = new TreeMap<>();
    private final Map<Long, Fault> healing = new TreeMap<>();

    /** The last time at which an injection or a heal was in progress. */
    private long changedMillis;

    ActiveFaults(Run run, DirectedRequests requests) {
        this.requests = requests;
        this.run = run;
    }

    // ---- Injecting and healing ----

    void inject(PlannedFault planned, long endMillis) {
        View view = run.state.view();
        ActiveFault resolved =
                new ActiveFault(
                        planned.id(), planned.kind().label(), planned.resolve(view, chosen));
        chosen.put(planned.id(), planned.node(view, chosen));
        requests.faultAsked(planned);
        Fault fault = new Fault(planned, resolved, run.await(planned.until()), endMillis);
        injected.put(planned.id(), fault);
        installing.put(planned.id(), fault);
        run.record.faultAsked(
                planned,
                resolved,
                run.state.leader(),
                run.state.leaderTerm(),
                run.state.mustElect(resolved.action()),
                planned.target() == Target.LEADER
                        && planned.needsLeader()
                        && run.state.leader() == null
                        && run.cluster.nodes().size() > 1,
                run.now());
        run.injects(resolved);
        ask(fault, true);
    }

    private void heal(Fault fault) {
        long id = fault.planned.id();
        inForce.remove(id);
        healing.put(id, fault);
        run.record.healAsked(id, run.state.leaderTerm(), run.now());
        ask(fault, false);
    }

    /** Skips a fault that targets the leader if this cluster cannot tell which node leads. */
    private void ask(Fault fault, boolean injects) {
        run.write(historyEventFactory ->
                historyEventFactory.faultAsked(fault.resolved, injects, run.now()));
        if (fault.planned.target() == Target.LEADER && !run.cluster.whyNoLeader().isEmpty()) {
            FaultOutcome why = Findings.of(FaultOutcome.Status.SKIPPED, run.cluster.whyNoLeader());
            changed(new Completion.FaultChange(fault.planned.id(), injects, why));
        } else if (injects) {
            run.cluster.inject(fault.resolved);
        } else {
            run.cluster.heal(fault.resolved);
        }
    }

    /** Records the end of an injection or a heal. */
    void changed(Completion.FaultChange change) {
        Fault fault = fault(change.faultId());
        run.write(historyEventFactory ->
                change.injected() && run.record.missedLeader(change)
                        ? historyEventFactory.leaderMissed(
                                fault.resolved, change.outcome(), run.now())
                        : historyEventFactory.faultChanged(
                                fault.resolved, change.injected(), change.outcome(), run.now()));
        if ((change.injected() ? installing : healing).remove(change.faultId()) == null) {
            throw new IllegalStateException("unexpected result for a fault: " + change);
        }
        run.record.faultChanged(change, run.now());
        requests.faultChanged(fault.planned, change.injected());
        if (change.injected()) {
            started(fault, change.outcome().status() == FaultOutcome.Status.SKIPPED);
        } else {
            if (run.plan.isPaced()
                    && mayEndNode(fault.planned)
                    && change.outcome().status() == FaultOutcome.Status.INSTALLED) {
                explainedExitCount = exitCount();
            }
            run.state.faultEnded(change.faultId(), run.now());
            run.state.beginRecovery(run.now());
        }
    }

    private void started(Fault fault, boolean wasSkipped) {
        PlannedFault planned = fault.planned;
        run.state.faultStarted(planned.id(), wasSkipped ? null : fault.resolved.action());
        // A fault that is not proven may be partly active, so it is healed like the others.
        inForce.put(planned.id(), fault);
        if (planned.kind() == FaultKind.PARTITION_BARE_MAJORITY) {
            run.state.beginRecovery(run.now());
        }
        // In containers, injecting and proving a fault can take a second. So keep the fault for at
        // least half its duration from now. Otherwise a short fault would end before it had any
        // effect.
        long earliestMillis = run.now() / 1_000_000 + planned.durationMillis() / 2;
        if (earliestMillis > fault.earliestEndMillis) {
            fault.earliestEndMillis = earliestMillis;
            fault.isExtended = true;
        }
    }

    private Fault fault(long id) {
        Fault fault = injected.get(id);
        if (fault == null) {
            throw new IllegalStateException("fault " + id + " was never injected");
        }
        return fault;
    }

    // ---- When a fault ends ----

    /** Notes that the plan still moves, so that no fault gives up on the event that ends it. */
    void renewPatience(long nowMillis) {
        changedMillis = nowMillis;
    }

    /** Heals the faults that are due. Returns when to check again, or {@code Long.MAX_VALUE}. */
    long healDue(long nowMillis) {
        // The proof of a skew takes seconds if the node does not read that clock.
        if (isAnyAwaited(installing) || isAnyAwaited(healing)) {
            changedMillis = nowMillis;
        }
        if (waits().anyMatch(Wait::countsWrites)) {
            changedMillis = Math.max(changedMillis, run.state.lastWriteNanos() / 1_000_000);
        }
        long nextMillis = Long.MAX_VALUE;
        for (Fault fault : List.copyOf(inForce.values())) {
            if (isOpenRemoval(fault.planned) && (!isQuiet() || run.state.isRecovering())) {
                continue;
            }
            Trigger until = fault.planned.until();
            long latestMillis =
                    Math.max(fault.earliestEndMillis, changedMillis) + untilPatienceMillis();
            if (run.plan.isPaced() && run.plan.isStorm() && fault.until.awaitsFault()) {
                // The other fault must run out of patience first, or the heals would lose their
                // order.
                latestMillis += run.electionMillis();
            }
            boolean hasHappened = fault.until.isOver(nowMillis);
            nextMillis = Math.min(nextMillis, fault.until.wakeMillis(nowMillis));
            if (fault.earliestEndMillis > nowMillis) {
                nextMillis = Math.min(nextMillis, fault.earliestEndMillis);

            } else if (awaitsMajority(fault)) {
                if (run.now() - changedMillis * 1_000_000 >= run.stallNanos()) {
                    giveUpOnMajority(fault);
                }
            } else if (latestMillis <= nowMillis || !run.state.canSee(until) || hasHappened) {
                heal(fault);
            } else {
                nextMillis = Math.min(nextMillis, latestMillis);
            }
        }
        return nextMillis;
    }

    private static boolean isAnyAwaited(Map<Long, Fault> changing) {
        return !changing.isEmpty()
                && !changing.values().stream()
                        .allMatch(fault -> ClockSkews.isBesideOther(fault.planned));
    }

    /**
     * A storm gives an event a few times as long as the first election took. Other faults may make
     * the event impossible.
     */
    private long untilPatienceMillis() {
        if (run.plan.isPaced()) {
            // A fault may last until another one has run out of patience.
            return (Run.PATIENCE_ELECTIONS + 1) * run.electionMillis();
        }
        return run.plan.isStorm()
                ? Math.clamp(
                        4 * run.state.firstLeaderMillis(),
                        STORM_PATIENCE_MILLIS_MIN,
                        UNTIL_PATIENCE_MILLIS)
                : UNTIL_PATIENCE_MILLIS;
    }

    /** Returns whether a fault has left a bare majority, which has not served its clients yet. */
    boolean awaitsMajority() {
        return inForce.values().stream().anyMatch(this::awaitsMajority);
    }

    private boolean awaitsMajority(Fault fault) {
        return fault.planned.kind() == FaultKind.PARTITION_BARE_MAJORITY
                && (run.state.isRecovering() || awaitsRead(fault))
                && run.record.stuckNanos == 0;
    }

    /** Only a probe is sure to send reads. */
    private boolean awaitsRead(Fault fault) {
        return run.plan.isPaced() && requests.probes(fault.planned) && run.state.owesRead();
    }

    private void giveUpOnMajority(Fault fault) {
        boolean isAlone = inForce.size() == 1 && installing.isEmpty() && healing.isEmpty();
        if (isAlone
                && !run.cluster.messages().mayRightlyStall()
                && hasVoters(Sets.difference(Set.copyOf(run.cluster.nodes()), run.state.away()))
                && run.record.faults().stream().noneMatch(RunRecord.FaultRecord::wasLeftInForce)
                && (run.state.isRecovering()
                        ? run.state.hasWrittenInVain()
                        : run.state.hasReadInVain())
                && run.record.hadDataAt(run.now())
                && 2 * run.state.away().size() < run.cluster.nodes().size()) {
            run.record.stuckNanos = run.stallNanos();
            run.record.lacksOnlyReads = !run.state.isRecovering();
            run.record.stuckWithout = run.state.away().stream().sorted().toList();
        } else {
            heal(fault);
        }
    }

    /** Returns whether the voters give these nodes no excuse for a stall. */
    private boolean hasVoters(Set<String> connected) {
        MessageView messages = run.cluster.messages();
        if (messages.hasNonVoters()) {
            return false;
        }
        return !(messages.mayHaveOtherVoters() || run.record.hasChangedMembers())
                || messages.mustServeAfterChange(connected)
                || (run.plan.isPaced() && reportMajority(connected));
    }

    /** Returns whether each of these nodes reports voters of which they are a majority. */
    private boolean reportMajority(Set<String> connected) {
        return connected.size()
                == run.record.lastStatus().stream()
                        .filter(node -> connected.contains(node.node()))
                        .filter(node ->
                                2 * node.voters().stream().filter(connected::contains).count()
                                        > node.voters().size())
                        .count();
    }

    /** Heals these faults now, whatever their planned end is. */
    void healNow(Predicate<PlannedFault> which) {
        inForce.values().stream().filter(f -> which.test(f.planned)).toList().forEach(this::heal);
    }

    /** Counts a fault as active again if its heal is unproven, but a second heal may be proven. */
    void reopenUnprovenHeals() {
        for (RunRecord.FaultRecord seen : run.record.faults()) {
            Fault fault = fault(seen.planned.id());
            if (isProvenByAnswers(fault) && seen.wasLeftInForce()) {
                inForce.put(seen.planned.id(), fault);
            }
        }
    }

    /**
     * Returns whether only the nodes' answers to status requests can prove that this fault is gone.
     *
     * <p>Another fault can prevent these answers. For example, a frozen node does not report its
     * clock. Without a leader, nodes do not report the members, and no log is repaired. A node that
     * stopped after a failed sync does not start while its disk is full.
     */
    private static boolean isProvenByAnswers(Fault fault) {
        FaultKind.Family family = fault.planned.kind().family();
        FaultAction action = fault.resolved.action();
        return action instanceof FaultAction.Membership
                || family == FaultKind.Family.CLOCK
                || action instanceof FaultAction.LogDamage
                || action instanceof FaultAction.FailedSync
                || action instanceof FaultAction.FailedWrites;
    }

    // ---- Questions ----

    /**
     * Such a removal may be in the log of a deposed leader only. Its heal may delete the node's
     * files, so it waits until all other faults are healed and a write has been committed.
     */
    static boolean isOpenRemoval(PlannedFault fault) {
        return fault.kind() == FaultKind.MEMBERSHIP_ASK_REMOVE;
    }

    /** Returns whether no fault is left but open removals. */
    boolean isQuiet() {
        return installing.isEmpty()
                && healing.isEmpty()
                && inForce().allMatch(ActiveFaults::isOpenRemoval);
    }

    /** A node may stop on purpose when it is removed, or when its disk fails. */
    private static boolean mayEndNode(PlannedFault fault) {
        return fault.kind().family() == FaultKind.Family.MEMBERSHIP
                || fault.kind() == FaultKind.DISK_SYNC_FAILS_ONCE
                || fault.kind() == FaultKind.DISK_WRITES_FAIL;
    }

    private long exitCount() {
        return run.cluster.exits().stream().filter(exit -> !exit.provoked()).count();
    }

    /** Returns whether a node has ended by itself, and no heal will start it again. */
    boolean hasLostNode() {
        return unhealed().noneMatch(ActiveFaults::mayEndNode) && exitCount() > explainedExitCount;
    }

    long patienceNanos() {
        return Math.max(
                PATIENCE_NANOS,
                run.traits.longestRestartMillis() * run.cluster.speed() * 1_000_000);
    }

    /** Returns whether a node is being started again. */
    boolean isRestarting() {
        return healing.values().stream()
                .anyMatch(fault ->
                        fault.resolved.action().mayRestart() || isOpenRemoval(fault.planned));
    }

    /** Returns whether the active faults, if any, must let the cluster take writes. */
    boolean allowsWrites() {
        return installing.isEmpty() && healing.isEmpty() && (isQuiet() || awaitsMajority());
    }

    boolean hasInjectedAny() {
        return !injected.isEmpty();
    }

    /** Returns the faults that are being injected, are active, or are being healed. */
    Stream<PlannedFault> unhealed() {
        return Stream.of(installing, inForce, healing)
                .flatMap(stage -> stage.values().stream())
                .map(fault -> fault.planned);
    }

    /** Returns the faults whose injection has ended, and whose heal has not begun. */
    Stream<PlannedFault> inForce() {
        return inForce.values().stream().map(fault -> fault.planned);
    }

    /** Returns the active faults that still wait for a number of writes. */
    List<PlannedFault> awaitingWrites() {
        return inForce.values().stream()
                .filter(fault -> fault.until.countsWrites())
                .map(fault -> fault.planned)
                .toList();
    }

    /** Returns what the active faults wait for. */
    Stream<Wait> waits() {
        return inForce.values().stream().map(fault -> fault.until);
    }

    /** Returns whether a fault is past its planned end. */
    boolean isAnyOverdue() {
        long nowMillis = run.now() / 1_000_000;
        return inForce.values().stream().anyMatch(fault -> fault.earliestEndMillis <= nowMillis);
    }

    /** Returns the faults that are stopping nodes, keeping them down too long, or starting them. */
    Stream<PlannedFault> restarting() {
        return Stream.concat(
                        Stream.concat(installing.values().stream(), healing.values().stream())
                                .filter(ActiveFaults::endsProcesses),
                        inForce.values().stream().filter(ActiveFaults::isLateKill))
                .map(fault -> fault.planned);
    }

    private static boolean endsProcesses(Fault fault) {
        return fault.planned.kind().family() == FaultKind.Family.KILL
                || fault.resolved.action() instanceof FaultAction.LostWrites;
    }

    private static boolean isLateKill(Fault fault) {
        FaultAction action = fault.resolved.action();
        return fault.isExtended
                && fault.planned.until().equals(Trigger.TIME)
                && (action instanceof FaultAction.Kill
                        || action instanceof FaultAction.Stop
                        || action instanceof FaultAction.LostWrites);
    }
}
