package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ClusterTraits;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.faults.Trigger;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides when each fault of a plan starts. A fault waits for its time and for its trigger. The
 * rest of the plan is postponed while the cluster is not ready for the next fault.
 */
final class FaultSchedule {
    private static final long FIRST_WRITE_PATIENCE_MILLIS = 15_000;
    private static final long POSTPONE_STEP_MILLIS = 20;
    private static final long LEADERLESS_NANOS = 2_000_000_000L;

    private final Run run;
    private final ActiveFaults active;
    private final ArrayDeque<PlannedFault> waiting;

    /**
     * Faults whose start time has passed, but which still wait for their trigger or for a leader.
     * Only events after the start time trigger a fault.
     */
    private final Map<PlannedFault, Wait> armed = new LinkedHashMap<>();

    private final boolean awaitsMessages;
    private long postponedMillis;

    /** See {@link #alert()}; null after a change of {@link #armed}. */
    private @Nullable List<Map.Entry<PlannedFault, Wait>> alert;

    private int alertChangeCount;

    FaultSchedule(Run run, ActiveFaults active) {
        this.run = run;
        this.active = active;
        this.awaitsMessages = run.plan.awaitsMessages();
        this.waiting = new ArrayDeque<>(run.plan.faults());
    }

    /** Starts and ends the faults that are due. Returns the time at which to check again. */
    long advance() {
        long nowMillis = run.now() / 1_000_000;
        postpone(nowMillis);
        while (!waiting.isEmpty() && nextStartMillis() <= nowMillis) {
            PlannedFault fault = waiting.removeFirst();
            Wait wait = run.await(fault.trigger());
            if (isTriggered(fault, wait, nowMillis)) {
                active.inject(fault, fault.endMillis() + postponedMillis);
            } else {
                armed.put(fault, wait);
                alert = null;
            }
        }
        if (!armed.isEmpty()
                && alert().stream()
                        .anyMatch(one -> isTriggered(one.getKey(), one.getValue(), nowMillis))) {
            injectTriggered(nowMillis);
        }
        if (run.plan.isPaced() && waits().anyMatch(wait -> wait.isUnderWay(nowMillis))) {
            active.renewPatience(nowMillis);
        }
        long wakeMillis = Math.min(nextStartMillis(), active.healDue(nowMillis));
        for (Map.Entry<PlannedFault, Wait> one : alert()) {
            wakeMillis = Math.min(wakeMillis, one.getValue().wakeMillis(nowMillis));
        }
        if (awaitsMessages) {
            run.cluster.await(cues());
        }
        if (run.plan.isPaced()) {
            noticeStandstill();
        }
        return wakeMillis * 1_000_000;
    }

    /** Continues a finished plan with these faults. The run's time limit then counts from here. */
    void append(FaultPlan next) {
        int count = run.plan.faults().size();
        run.plan = run.plan.followedBy(next, run.state.lastEnded());
        run.state.follow(run.plan);
        waiting.addAll(run.plan.faults().subList(count, run.plan.faults().size()));
        long startMillis = waiting.isEmpty() ? 0 : waiting.getFirst().startMillis();
        postponedMillis = Math.max(0, run.now() / 1_000_000 - startMillis);
    }

    /**
     * Adds a second try of a fault to the end of the plan, and makes the run longer. It is planned
     * alone, because an overlap is the usual reason why a proof fails.
     */
    void retry(PlannedFault first) {
        List<PlannedFault> all = new ArrayList<>(run.plan.faults());
        long id = all.stream().mapToLong(PlannedFault::id).max().orElse(0) + 1;
        long startMillis = run.options.runNanos() / 1_000_000;
        PlannedFault second =
                new PlannedFault(
                                id,
                                first.kind(),
                                Trigger.TIME,
                                startMillis,
                                startMillis + first.durationMillis(),
                                first.order(),
                                first.parameters())
                        .aimedAt(first.target());
        all.add(second);
        waiting.add(second);
        run.plan = run.plan.with(all);

        long endMillis = second.endMillis() + second.durationMillis();
        run.options = run.options.with(endMillis * 1_000_000, run.options.operationTimeoutNanos());
    }

    private Stream<Wait> waits() {
        return Stream.concat(alert().stream().map(Map.Entry::getValue), active.waits());
    }

    /** Returns the messages for which faults are waiting. */
    Set<Cue> cues() {
        return waits().map(Wait::cue).filter(Objects::nonNull).collect(Collectors.toSet());
    }

    /** Returns whether a paced plan has no fault left, and the cluster has taken a write since. */
    boolean isFinished() {
        return run.plan.isPaced()
                && waiting.isEmpty()
                && armed.isEmpty()
                && active.unhealed().findAny().isEmpty()
                && !run.state.isRecovering();
    }

    /** A paced plan waits for a leader or for writes, and would do so until the end of the run. */
    private void noticeStandstill() {
        // The cluster may have lost its leader for good after it had recovered.
        if (!run.state.isRecovering()
                && !armed.isEmpty()
                && run.state.awaitsLeader()
                && active.isQuiet()
                && run.now() - run.state.lastWriteNanos() >= LEADERLESS_NANOS) {
            run.state.beginRecovery(run.now());
        }
        if (run.state.isRecovering()
                && run.now() - run.state.recoveringSinceNanos() >= run.stallNanos()
                && run.state.hasWrittenInVain()
                && active.isQuiet()
                && run.record.hadDataAt(run.now())) {
            run.record.stuckNanos = run.stallNanos();
        }
    }

    /** Returns how far the remaining faults and the end of the workload are postponed. */
    long postponedNanos() {
        return postponedMillis * 1_000_000;
    }

    /**
     * Returns whether a fault is past its planned start or end, and waits for an event or a leader.
     */
    boolean awaitsEvent() {
        return !armed.isEmpty() || active.isAnyOverdue();
    }

    /** Drops the faults that have not started, and records those that should have. */
    void end() {
        // A storm has more faults than the fastest cluster can get.
        run.record.neverStarted(
                hasStormBegun()
                        ? List.of()
                        : Stream.concat(waiting.stream(), armed.keySet().stream()).toList());
        waiting.clear();
        armed.clear();
        alert = null;
    }

    private boolean hasStormBegun() {
        return run.plan.isStorm() && active.hasInjectedAny();
    }

    /** Returns the armed faults that are not dormant. A long storm has thousands of the others. */
    private List<Map.Entry<PlannedFault, Wait>> alert() {
        if (alert == null || alertChangeCount != run.state.faultChangeCount()) {
            alertChangeCount = run.state.faultChangeCount();
            alert = armed.entrySet().stream().filter(one -> !one.getValue().isDormant()).toList();
        }
        return alert;
    }

    private void injectTriggered(long nowMillis) {
        for (Map.Entry<PlannedFault, Wait> entry : List.copyOf(armed.entrySet())) {
            PlannedFault fault = entry.getKey();
            if (isTriggered(fault, entry.getValue(), nowMillis)) {
                armed.remove(fault);
                alert = null;
                active.inject(fault, nowMillis + fault.durationMillis());
            }
        }
    }

    /** Returns the start time of the next fault, or a time in the far future if none is left. */
    private long nextStartMillis() {
        return waiting.isEmpty()
                ? Long.MAX_VALUE / 1_000_000
                : waiting.peekFirst().startMillis() + postponedMillis;
    }

    /**
     * Returns whether a fault may start. It waits for its trigger. If it targets the leader, it
     * also waits until a leader is known, so that it does not hit a follower.
     */
    private boolean isTriggered(PlannedFault fault, Wait wait, long nowMillis) {
        return wait.isOver(nowMillis) && !(fault.needsLeader() && run.state.awaitsLeader());
    }

    /**
     * Moves the rest of the plan to a later time, if the cluster is not ready for the next fault.
     */
    private void postpone(long nowMillis) {
        PlannedFault next = waiting.peekFirst();
        // The faults of a storm wait for each other anyway.
        if (next == null || nextStartMillis() > nowMillis || hasStormBegun()) {
            return;
        }
        long lateMillis = nowMillis - next.startMillis();
        boolean recovers = awaitsRecovery();
        if (recovers && run.now() - run.state.recoveringSinceNanos() >= run.stallNanos()) {
            if (!run.state.hasWrittenInVain()) {
                return;
            }
            run.record.stuckNanos = run.stallNanos();
        }
        if (recovers
                || (lateMillis < FIRST_WRITE_PATIENCE_MILLIS && awaitsFirstWrite(next))
                || (lateMillis < ActiveFaults.PATIENCE_NANOS / 1_000_000
                        && awaitsEarlierFault(next))
                || awaitsRestart(next)) {
            postponedMillis = lateMillis + POSTPONE_STEP_MILLIS;
        }
    }

    /**
     * Returns whether the next fault must wait because no write has succeeded since the last heal.
     */
    private boolean awaitsRecovery() {
        return run.traits.has(ClusterTraits.Flag.MUST_RECOVER)
                && run.state.isRecovering()
                && active.unhealed().findAny().isEmpty()
                && run.record.hadDataAt(run.now());
    }

    /**
     * Returns whether the first fault must wait because the cluster has no data to lose yet, or has
     * hardly served. A fault planned for time 0 never waits.
     */
    private boolean awaitsFirstWrite(PlannedFault next) {
        boolean lacksData =
                run.traits.has(ClusterTraits.Flag.STARTS_SLOWLY)
                        && !run.record.hadDataAt(run.now());
        return (lacksData || run.state.needsServingTime())
                && !active.hasInjectedAny()
                && next.startMillis() > 0
                && next.trigger().equals(Trigger.TIME);
    }

    /**
     * Returns whether an earlier fault should be over, but still waits for the event that ends it.
     */
    private boolean awaitsEarlierFault(PlannedFault next) {
        return active.inForce()
                .filter(this::awaitsItsEnd)
                .anyMatch(earlier -> earlier.endMillis() <= next.startMillis());
    }

    /**
     * Returns whether an active fault waits for the event that ends it. Returns false if that event
     * comes from another fault that has not started yet.
     */
    private boolean awaitsItsEnd(PlannedFault fault) {
        return !fault.until().equals(Trigger.TIME)
                && !(Trigger.awaited(fault.until())
                                instanceof Trigger.OfFault(long id, Trigger.Stage ignored)
                        && waiting.stream().anyMatch(later -> later.id() == id));
    }

    /**
     * Returns whether an earlier fault is still stopping nodes, keeping them down or starting them,
     * which can take minutes. If the next fault stopped another node in that time, more nodes would
     * be down than the plan says.
     */
    private boolean awaitsRestart(PlannedFault next) {
        return active.restarting()
                .filter(earlier -> earlier.endMillis() <= next.startMillis())
                .map(earlier -> run.now() - run.record.lastAskedNanos(earlier.id()))
                .anyMatch(waitedNanos -> waitedNanos < active.patienceNanos());
    }
}
