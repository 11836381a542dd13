package raft.harness.search;

import com.google.common.collect.Sets;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.FaultKind;
import raft.harness.plan.episodes.ClusterCapabilities;

import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/** What the real runner has learned about a program from all its clusters. Thread-safe. */
final class ProgramProfile {
    /** A start may take this much longer than three usual ones. */
    private static final long START_SLACK_MILLIS = 10_000;

    /** After this many failed starts with the launcher, and no other, the nodes run without it. */
    private static final int LAUNCHER_TRIES = 2;

    private final Consumer<String> notices;
    private @Nullable Calibration calibration;
    private double cruising = 1;
    private double startSeconds;
    private double bootSeconds;
    private boolean isRaft;
    private boolean knowsLeader;
    private boolean hasStartedWithLauncher;
    private int launcherFailures;
    private boolean keepsTrueTime;

    /**
     * @param notices receives sentences for the user
     */
    ProgramProfile(Consumer<String> notices) {
        this.notices = notices;
    }

    synchronized @Nullable Calibration calibration() {
        return calibration;
    }

    /**
     * @param speed the speed at which it was measured
     */
    synchronized void calibrated(Calibration measured, int speed) {
        calibration = measured;
        cruising = Math.max(speed, SpeedController.firstGuess(measured));
        notices.accept(
                String.format(
                        Locale.ROOT,
                        "a start takes %.1f s and an election %.2f s%s",
                        startSeconds,
                        measured.electionMillis() / 1e3,
                        keepsTrueTime || measured.speedMax() == 1
                                ? ""
                                : "; the clocks may run at up to "
                                        + measured.speedMax()
                                        + " times their speed"));
        if (!isRaft) {
            notices.accept(
                    "the lab cannot read Raft in the nodes' messages, so it finds less; see"
                            + " docs/messages.md");
        }
    }

    /** A young cluster has sent too few messages to show what earlier ones have shown. */
    synchronized void learnFrom(Cluster cluster) {
        isRaft |= cluster.hearsRaft();
        knowsLeader |= cluster.whyNoLeader().isEmpty();
    }

    synchronized ClusterCapabilities capabilities(Cluster cluster) {
        return new ClusterCapabilities(
                cluster.nodes(),
                Sets.complementOf(cluster.impossible().keySet(), FaultKind.class),
                Objects.requireNonNull(calibration).electionMillis(),
                isRaft,
                knowsLeader);
    }

    // ---- Starts

    /**
     * @param boot the part of the start before the nodes waited for their first election
     */
    synchronized void started(ScaledClock clock, double seconds, double boot) {
        hasStartedWithLauncher |= clock.isAdjustable();
        bootSeconds = startSeconds == 0 ? boot : (bootSeconds + boot) / 2;
        startSeconds = startSeconds == 0 ? seconds : (startSeconds + seconds) / 2;
    }

    synchronized void failedToStart(ScaledClock clock) {
        if (clock.isAdjustable()
                && ++launcherFailures == LAUNCHER_TRIES
                && !hasStartedWithLauncher) {
            keepTrueTime("the nodes start only without the launcher");
        }
    }

    synchronized double startSeconds() {
        return startSeconds;
    }

    synchronized double bootSeconds() {
        return bootSeconds;
    }

    synchronized long startupMillisMax() {
        return calibration == null
                ? Long.MAX_VALUE
                : START_SLACK_MILLIS
                        + Math.round(3e3 * startSeconds)
                        + 4 * calibration.electionMillis() / startSpeed();
    }

    // ---- Clocks

    /** Returns the speed at which nodes boot within one election. */
    synchronized int startSpeed() {
        return calibration == null || launcherFailures > 0 || keepsTrueTime
                ? 1
                : (int)
                        Math.clamp(
                                calibration.electionMillis() / 1e3 / bootSeconds,
                                1,
                                Math.min(cruising, calibration.speedMax()));
    }

    /** If the first cluster has failed, the second one shows whether the clocks were the cause. */
    synchronized ScaledClock newClock() {
        return keepsTrueTime || (calibration == null && launcherFailures > 0)
                ? ScaledClock.TRUE
                : ScaledClock.adjustable(startSpeed());
    }

    synchronized void keepTrueTime(String why) {
        if (!keepsTrueTime) {
            notices.accept("the clocks run at true speed: " + why);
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
