package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.MessageProgress;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Needs;
import raft.harness.judge.ReachedGoals;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Load;
import raft.harness.plan.Scenario;
import raft.harness.run.Interruptible;
import raft.harness.run.Steering;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.subject.Setup;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.util.Objects;

/**
 * Steers one cluster through many episodes. The first cluster of a search plays those of the {@link
 * TimerCalibrator} before all others. After each episode, a broken rule or a wrong answer ends the
 * run.
 */
final class WarmCluster implements Steering, AutoCloseable {
    /** However fast their clocks run, nodes get this much true time to recover. */
    private static final double PATIENCE_SECONDS_MIN = 2;

    final ScaledClock clock;
    private final ProgramProfile profile;
    private final Scenario first;
    private final ScenarioRunner.EpisodeSource episodes;
    private final ScenarioRunner.Conditions conditions;
    private final RunHandle handle;
    private final IdleClockAccelerator accelerator;
    private final WriteLatencies writes = new WriteLatencies();
    private final long bornNanos = System.nanoTime();
    private Interruptible.@Nullable Inside starting;
    private @Nullable Cluster cluster;
    private @Nullable TimerCalibrator calibrator;
    private @Nullable ClockSpeedController controller;
    private ClusterTimeCosts costs = new ClusterTimeCosts(0);
    private long firstElectionMillis;
    private double bootSeconds;
    private double readySeconds;
    private boolean hasWrongAnswer;
    private boolean needsExactTiming;

    /** Whether the last episode was one of the {@link TimerCalibrator}. */
    private boolean wasMeasuring;

    private long trueFromFault = Long.MAX_VALUE;

    WarmCluster(
            ProgramProfile profile,
            Scenario first,
            ScenarioRunner.EpisodeSource episodes,
            ScenarioRunner.Conditions conditions,
            RunHandle handle) {
        this.profile = profile;
        this.first = first;
        this.needsExactTiming = directsClients(first);
        this.episodes = episodes;
        this.conditions = conditions;
        this.handle = handle;
        this.clock =
                conditions.has(ScenarioRunner.Condition.TRUE_SPEED)
                        ? ScaledClock.TRUE
                        : profile.newClock();
        this.accelerator = new IdleClockAccelerator(clock);
    }

    private double age() {
        return (System.nanoTime() - bornNanos) / 1e9;
    }

    // ---- The start

    /** From here until {@link #begin}, the handle ends the run by an interrupt. */
    Cluster start(Subject subject, Setup usual) throws IOException {
        starting = handle.starting.enter();
        profile.setStarting(true);
        if (handle.isFinishing()) {
            throw new IOException("the search has ended");
        }
        if (profile.calibration() == null && clock.isAdjustable()) {
            accelerator.start();
        }
        Needs needs =
                conditions.has(ScenarioRunner.Condition.DISK_FAULTS) || profile.mode.usesScheduler()
                        ? Needs.DISK_FAULTS
                        : usual.needs();
        Cluster started =
                subject.start(
                        usual.with(
                                needs.paced(clock.isAdjustable()),
                                clock,
                                profile.startupMillisMax()));
        long waitedMillis = Math.max(0, started.traits().firstWriteMillis());
        firstElectionMillis =
                electionPart(started, clock.nanosInLast(waitedMillis * 1_000_000) / 1_000_000);
        accelerator.sawFirstWrite();
        readySeconds = age();
        bootSeconds = readySeconds - (profile.mode.usesScheduler() ? 0 : waitedMillis / 1e3);
        checkClocks(started);
        if (profile.calibration() == null) {
            limitAcceleration(started);
        }
        return started;
    }

    /**
     * The wait for the first write may hold several terms and a client's timeout. The first
     * candidate had the shortest of all timeouts.
     */
    private static long electionPart(Cluster started, long waitedMillis) {
        long timeoutMillis =
                started.messages().progress().firstCandidacyMillis()
                        - (started.utcMillis() - waitedMillis);
        return timeoutMillis > 0 ? Math.min(waitedMillis, timeoutMillis * 3 / 2) : waitedMillis;
    }

    private void limitAcceleration(Cluster nodes) {
        long ageNanos = clock.nanosInLast(Math.round(1e9 * (age() - bootSeconds)));
        accelerator.sawMessages(nodes.messages().progress().count() * 1e9 / Math.max(1, ageNanos));
    }

    private void checkClocks(Cluster nodes) {
        if (clock.isAdjustable() && !nodes.whyNotFast().isEmpty()) {
            profile.keepTrueTime(nodes.whyNotFast());
            accelerator.close();
            clock.setSpeed(1);
        }
    }

    @Override
    public void begin(Cluster started, Load load) {
        leaveStart();
        cluster = started;
        costs = new ClusterTimeCosts(age());
        MeasuredTimers known = profile.calibration();
        if (!conditions.has(ScenarioRunner.Condition.TRUE_SPEED) && isTypical()) {
            // Only the first cluster tests the client.
            profile.started(clock, known == null ? readySeconds : age(), bootSeconds);
        }
        if (known == null) {
            calibrator =
                    new TimerCalibrator(started, first.with(load), writes, firstElectionMillis);
        } else {
            control(known).started(age(), bootSeconds);
        }
    }

    /** The start of a tiny cluster says nothing about the others. */
    private boolean isTypical() {
        return profile.calibration() == null || first.options().nodeCount() >= 3;
    }

    private void leaveStart() {
        if (starting != null) {
            profile.setStarting(false);
            starting.close();
            starting = null;
        }
    }

    private ClockSpeedController control(MeasuredTimers measuredTimers) {
        controller =
                new ClockSpeedController(
                        measuredTimers,
                        writes,
                        profile.startSpeed(),
                        profile.cruising(),
                        patienceSeconds());
        return controller;
    }

    private void endCalibration() {
        accelerator.close();
        if (calibrator != null) {
            MeasuredTimers measured = calibrator.result();
            calibrator = null;
            profile.calibrated(measured, clock.speed());
            writes.clear();
            var _ = control(measured);
        }
    }

    // ---- Episodes

    @Override
    public @Nullable Scenario next(RunRecord record) {
        Cluster nodes = Objects.requireNonNull(cluster);
        profile.learnFrom(nodes, record);
        handle.setLeaderChanges(Math.max(0, record.leaderChanges().size() - 1));
        Scenario measuring = calibrator == null ? null : calibrator.next(record);
        if (measuring != null) {
            wasMeasuring = true;
            limitAcceleration(nodes);
            return measuring;
        }
        endCalibration();
        checkClocks(nodes);
        MessageProgress messages = nodes.messages().progress();
        boolean hasWrongClock =
                !conditions.has(ScenarioRunner.Condition.TRUE_SPEED)
                        && profile.keepsTrueTime() == clock.isAdjustable();
        boolean lacksNode =
                record.faults().stream()
                        .anyMatch(fault ->
                                fault.wasLeftInForce()
                                        && !fault.resolved.action().nodesThatLeave().isEmpty());
        // Nobody can tell whether a node that runs with a damaged file is repaired.
        boolean isDamaged =
                record.faults().stream()
                        .anyMatch(fault ->
                                fault.resolved.action() instanceof FaultAction.LogDamage
                                        && !fault.wasSkipped());
        if (messages.breaksRule()) {
            handle.sawViolation();
        }
        if (isOver()
                || lacksNode
                || isDamaged
                || hasViolation()
                || messages.isNearlyFull()
                || hasWrongClock) {
            return null;
        }
        profile.setCruising(Objects.requireNonNull(controller).cruising());

        Scenario next =
                episodes.next(
                        new EpisodeSelectionInputs(
                                profile.capabilities(nodes),
                                Objects.requireNonNull(profile.calibration()),
                                ReachedGoals.of(record, nodes),
                                messages.constellations(),
                                nodes.nowNanos() / 1e9,
                                profile.costOfStart(costs.startSeconds()),
                                costs.affordsRestart(),
                                costs.affordsDirectedRestart(),
                                costs.isWorn(),
                                profile.mode,
                                OptionalStoreFeature.offeredBy(nodes),
                                !record.faults().isEmpty()
                                        && record.faults().getLast().wasInstalled(),
                                record.faultCounts()));
        if (next != null) {
            wasMeasuring = false;
            needsExactTiming = directsClients(next);
            trueFromFault = Math.min(trueFromFault, record.faults().size() + 1L);
        }
        return next;
    }

    private static boolean directsClients(Scenario episode) {
        return episode.plan().faults().stream()
                .anyMatch(fault -> fault.clients() != ClientPattern.USUAL);
    }

    /** Takes the history while it grows. */
    void recorded(HistoryEvent event) {
        writes.add(event);
        episodes.recorded(event);
    }

    @Override
    public void look(boolean isRestarting, boolean isNetworkSlow, long outageNanos) {
        if (cluster != null) {
            handle.setPosition(new RunHandle.Position(cluster.nowNanos(), isRestarting));
        }
        writes.setNetworkSlow(isNetworkSlow);
        if (calibrator != null && calibrator.givesUp(outageNanos)) {
            endCalibration();
        }
        if (controller == null) {
            return;
        }
        double now = age();
        if (clock.isAdjustable() && !profile.keepsTrueTime()) {
            controller.setLimit(needsExactTiming ? profile.exactSpeedMax() : Integer.MAX_VALUE);
            clock.setSpeed(controller.speed(now, isRestarting, outageNanos));
        }
        costs.look(now, isRestarting, controller.cruising());
        handle.setSpeed(clock.speed());
        if (clock.speed() > 1) {
            trueFromFault = Long.MAX_VALUE;
        }
    }

    @Override
    public void sawWrongAnswer() {
        hasWrongAnswer = true;
        handle.sawViolation();
    }

    @Override
    public boolean isOver() {
        return handle.isFinishing()
                || (hasWrongAnswer
                        && conditions.has(ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER)
                        && calibrator == null);
    }

    /** Returns whether it has shown something after which no episode should follow. */
    boolean hasViolation() {
        return (hasWrongAnswer && conditions.has(ScenarioRunner.Condition.ENDS_AT_WRONG_ANSWER))
                || (conditions.has(ScenarioRunner.Condition.ENDS_AT_BROKEN_RULE)
                        && Objects.requireNonNull(cluster).messages().progress().breaksRule());
    }

    private double patienceSeconds() {
        return Math.max(PATIENCE_SECONDS_MIN, profile.bootSeconds());
    }

    @Override
    public long stallNanosMin() {
        MeasuredTimers known = profile.calibration();
        long electionMillis = known == null ? firstElectionMillis : known.electionMillis();
        return Math.max(
                FaultPlan.stallMillis(electionMillis) * 1_000_000,
                clock.nanosInLast(Math.round(1.5e9 * patienceSeconds())));
    }

    @Override
    public boolean hadFastClocks() {
        return clock.topSpeed() > 1;
    }

    @Override
    public long measuredElectionMillis() {
        MeasuredTimers measured = calibrator == null ? profile.calibration() : calibrator.result();
        return wasMeasuring && measured != null ? measured.electionMillis() : 0;
    }

    // ---- The end

    boolean hasBegun() {
        return cluster != null;
    }

    /** See {@link RunResult#trueFromFault}. */
    long trueFromFault() {
        return trueFromFault;
    }

    RunResult.Cost cost() {
        return new RunResult.Cost(
                age(), hasBegun() ? costs.startSeconds() : age(), costs.restartSeconds());
    }

    @Override
    public void close() {
        leaveStart();
        accelerator.close();
        if (!handle.isFinishing()) {
            endCalibration();
            if (!hasBegun() && isTypical()) {
                profile.failedToStart(clock);
            }
        }
    }
}
