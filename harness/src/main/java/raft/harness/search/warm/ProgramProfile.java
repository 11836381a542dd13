package raft.harness.search.warm;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ExecutionMode;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.judge.RunRecord;
import raft.harness.plan.episodes.ClusterCapabilities;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** What the real runner has learned about a program from all its clusters. Thread-safe. */
final class ProgramProfile {
    /** A start may take this much longer than three usual ones. */
    private static final long START_SLACK_MILLIS = 10_000;

    /** After this many failed starts with the launcher, and no other, the nodes run without it. */
    private static final int LAUNCHER_TRIES = 2;

    private static final int SMALL_GAIN = 4;
    private static final long STOP_NANOS_MAX = 9_000_000_000L;

    final ExecutionMode mode;

    private final Consumer<String> notices;
    private @Nullable MeasuredTimers measuredTimers;
    private double cruising = 1;
    private double startSeconds;
    private double bootSeconds;
    private double quickestStartSeconds = Double.MAX_VALUE;
    private boolean isRaft;
    private String whyNoRelay = "";
    private boolean knowsLeader;
    private boolean hasThreeVoters;
    private boolean hasPreVote;
    private boolean stopsSlowly;
    private boolean hasSynced;
    private boolean hasMissedSync;
    private boolean hasProvenJump;
    private boolean hasMissedJumps;
    private boolean hasStartedWithLauncher;
    private int launcherFailures;
    private int startingCount;
    private boolean keepsTrueTime;

    /**
     * @param notices receives sentences for the user
     */
    ProgramProfile(ExecutionMode mode, Consumer<String> notices) {
        this.mode = mode;
        // In virtual time, the clocks need no other speed.
        this.keepsTrueTime = mode.usesScheduler();
        this.notices = notices;
    }

    synchronized @Nullable MeasuredTimers calibration() {
        return measuredTimers;
    }

    /**
     * @param speed the speed at which it was measured
     */
    synchronized void calibrated(MeasuredTimers measured, int speed) {
        measuredTimers = measured;
        cruising = Math.max(speed, ClockSpeedController.firstGuess(measured));
        notices.accept(
                String.format(
                        Locale.ROOT,
                        measured.isElectionGuessed()
                                ? "a start takes %.1f s; the search could not measure an election,"
                                        + " and assumes %.2f s%s"
                                : "a start takes %.1f s and an election %.2f s%s",
                        startSeconds,
                        measured.electionMillis() / 1e3,
                        keepsTrueTime || measured.speedMax() == 1
                                ? ""
                                : "; the clocks may run at up to "
                                        + measured.speedMax()
                                        + " times their speed"));
        if (!whyNoRelay.isEmpty()) {
            notices.accept("faults cannot aim at single messages, because " + whyNoRelay);
        } else if (!isRaft) {
            notices.accept(
                    "the lab cannot read Raft in the nodes' messages, so it finds less; see"
                            + " docs/messages.md");
        }
    }

    /** A young cluster has sent too few messages to show what earlier ones have shown. */
    synchronized void learnFrom(Cluster cluster, RunRecord record) {
        boolean hasThreeMembers = cluster.nodes().size() == 3 && !record.hasChangedMembers();
        for (RunRecord.FaultRecord fault : record.faults()) {
            // Two voters could not have replaced their leader.
            hasThreeVoters |= hasThreeMembers && fault.hasReplacedLeader();
            if (fault.resolved.action() instanceof FaultAction.Stop
                    && fault.installedNanos - fault.askedNanos > STOP_NANOS_MAX
                    && !cluster.traits().usesScheduler()
                    && !stopsSlowly) {
                stopsSlowly = true;
                notices.accept(
                        "the search leaves out graceful stops, because a node was slow to end after"
                                + " SIGTERM");
            }
            if (fault.resolved.action() instanceof FaultAction.OfSyncs action
                    && action.whyOnlyInVirtualTime().isEmpty()) {
                hasSynced |= fault.wasInstalled();
                hasMissedSync |= !fault.wasInstalled();
            }
        }
        List<RunRecord.FaultRecord> jumps =
                record.faults().stream()
                        .filter(fault -> fault.planned.kind() == FaultKind.CLOCK_JUMP)
                        .toList();
        hasProvenJump |= jumps.stream().anyMatch(RunRecord.FaultRecord::wasInstalled);
        // A single jump may have met a node that was down.
        hasMissedJumps |= jumps.stream().filter(jump -> !jump.wasInstalled()).count() > 1;
        isRaft |= cluster.messages().hearsRaft();
        hasPreVote |= cluster.messages().hasHeardPreVote();
        whyNoRelay = cluster.traits().whyNoRelay();
        knowsLeader |= cluster.whyNoLeader().isEmpty();
    }

    synchronized ClusterCapabilities capabilities(Cluster cluster) {
        Set<FaultKind> possible = Sets.complementOf(cluster.impossible().keySet(), FaultKind.class);
        if (!isRaft && !(hasThreeVoters && cluster.nodes().size() == 3)) {
            possible.remove(FaultKind.PARTITION_BARE_MAJORITY);
        }
        if (stopsSlowly) {
            possible.removeIf(FaultKind::isGentleEnd);
        }
        // The program does not read its wall clock.
        if (hasMissedJumps && !hasProvenJump) {
            possible.remove(FaultKind.CLOCK_JUMP);
        }
        // Each of these would wait for seconds for a sync that never comes.
        if (hasMissedSync && !hasSynced) {
            possible.removeAll(
                    Set.of(
                            FaultKind.DISK_SLOW,
                            FaultKind.DISK_HANG,
                            FaultKind.DISK_SLOW_FOLLOWERS,
                            FaultKind.DISK_SYNC_FAILS_ONCE));
        }
        return new ClusterCapabilities(
                cluster.nodes(),
                possible,
                Objects.requireNonNull(measuredTimers).electionMillis(),
                isRaft,
                knowsLeader,
                hasPreVote);
    }

    // ---- Starts

    /**
     * @param boot the part of the start before the nodes waited for their first election
     */
    synchronized void started(ScaledClock clock, double seconds, double boot) {
        hasStartedWithLauncher |= clock.isAdjustable();
        quickestStartSeconds = Math.min(quickestStartSeconds, seconds);
        bootSeconds = startSeconds == 0 ? boot : (bootSeconds + boot) / 2;
        startSeconds = startSeconds == 0 ? seconds : (startSeconds + seconds) / 2;
    }

    synchronized void setStarting(boolean begins) {
        startingCount += begins ? 1 : -1;
    }

    synchronized void failedToStart(ScaledClock clock) {
        if (clock.isAdjustable()
                && ++launcherFailures == LAUNCHER_TRIES
                && !hasStartedWithLauncher) {
            keepTrueTime("the nodes start only without the ptrace shim");
        }
    }

    synchronized double startSeconds() {
        return startSeconds;
    }

    /** Returns what a start has cost. The rest of its time went to the clusters beside it. */
    synchronized double costOfStart(double seconds) {
        return Math.min(seconds, 1.5 * quickestStartSeconds);
    }

    synchronized double bootSeconds() {
        return bootSeconds;
    }

    synchronized long startupMillisMax() {
        return measuredTimers == null || mode.usesScheduler()
                ? Long.MAX_VALUE
                : START_SLACK_MILLIS
                        + Math.round(3e3 * startSeconds)
                        + 4 * measuredTimers.electionMillis() / startSpeed();
    }

    // ---- Clocks

    /** Returns the speed at which nodes boot within one election. */
    synchronized int startSpeed() {
        return measuredTimers == null || launcherFailures > 0 || keepsTrueTime
                ? 1
                : (int)
                        Math.clamp(
                                measuredTimers.electionMillis() / 1e3 / bootSeconds,
                                1,
                                Math.min(cruising, measuredTimers.speedMax()));
    }

    /**
     * Returns the highest speed for an episode that needs exact timing. If starts are costly, a
     * small gain is not worth the new cluster that must confirm each finding. A cluster that starts
     * takes most of the processor.
     */
    synchronized int exactSpeedMax() {
        int speed = Objects.requireNonNull(measuredTimers).exactSpeedMax();
        return speed <= SMALL_GAIN && startSeconds >= ProcessRunPool.CHEAP_START_SECONDS
                ? 1
                : Math.ceilDiv(speed, startingCount > 0 ? 3 : 1);
    }

    /** If the first cluster has failed, the second one shows whether the clocks were the cause. */
    synchronized ScaledClock newClock() {
        return keepsTrueTime || (measuredTimers == null && launcherFailures > 0)
                ? ScaledClock.TRUE
                : ScaledClock.adjustable(startSpeed());
    }

    synchronized void keepTrueTime(String why) {
        if (!keepsTrueTime) {
            notices.accept("the clocks run at normal speed: " + why);
        }
        keepsTrueTime = true;
    }

    synchronized boolean keepsTrueTime() {
        return keepsTrueTime;
    }

    synchronized double cruising() {
        return cruising;
    }

    synchronized void setCruising(double speed) {
        cruising = speed;
    }
}
