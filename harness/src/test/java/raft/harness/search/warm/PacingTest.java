package raft.harness.search.warm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.ScaledClock;
import raft.harness.plan.Load;

import java.util.Collections;
import java.util.List;

/** Tests how the search spends its time: speeds and restarts. */
final class PacingTest {
    private static final long ELECTION_NANOS = 1_000_000_000;

    private final WriteLatencies writes = new WriteLatencies();
    private final ClockSpeedController controller =
            new ClockSpeedController(FakeRunner.CALIBRATION, writes, 1, 1, 3);
    private double now;

    /** Returns the speed at which nodes settle whose writes take this much true time. */
    private int settle(long workMillis) {
        int speed = 1;
        for (int write = 0; write < 500; write++) {
            writes.add(event(HistoryEvent.Type.INVOKE, 0));
            writes.add(event(HistoryEvent.Type.OK, speed * workMillis * 1_000_000));
            now += 0.01;
            speed = controller.speed(now, false, 0);
        }
        return speed;
    }

    private static HistoryEvent event(HistoryEvent.Type type, long nanos) {
        return new HistoryEvent(
                0, nanos, 0, type, "write", Value.of(1), Value.of(1), "n1", null, 0, 0);
    }

    @Test
    void theSpeedFollowsTheLoadOfTheMachineInBothDirections() {
        assertThat(settle(2)).isEqualTo(16);
        assertThat(settle(30)).isBetween(3, 7);
        assertThat(settle(2)).isEqualTo(16);
    }

    @Test
    void aShortHeartbeatLimitsTheSpeedOfALongElection() {
        assertThat(new MeasuredTimers(6_000, 30, 2, Load.USUAL, false).speedMax()).isEqualTo(15);
        assertThat(new MeasuredTimers(6_000, 2_000, 2, Load.USUAL, false).speedMax())
                .isEqualTo(100);
    }

    @Test
    void aRestartingNodeGetsTimeToStartAndToWarmUp() {
        var _ = settle(2);
        assertThat(controller.speed(10, true, 0)).isOne();
        assertThat(controller.speed(14, false, 0)).isOne();
        assertThat(controller.speed(15, false, 0)).isEqualTo(4);
        assertThat(controller.speed(16, false, 0)).isEqualTo(16);
    }

    @Test
    void anOutageSlowsTheClocksUntilThatProvesUseless() {
        var _ = settle(2);
        assertThat(controller.speed(10, false, 6 * ELECTION_NANOS)).isBetween(4, 8);
        assertThat(controller.speed(12, false, 12 * ELECTION_NANOS)).isOne();
        assertThat(controller.speed(14, false, 14 * ELECTION_NANOS)).isGreaterThan(8);
    }

    @Test
    void onlyIdleNodesAreMeasuredWithFastClocks() {
        ScaledClock clock = ScaledClock.adjustable(1);
        IdleClockAccelerator accelerator = new IdleClockAccelerator(clock);
        Collections.nCopies(20, 1.5).forEach(accelerator::saw);
        assertThat(clock.topSpeed()).isOne();
        Collections.nCopies(20, 0.1).forEach(accelerator::saw);
        assertThat(clock.speed()).isGreaterThanOrEqualTo(8);
        Collections.nCopies(5, 1.5).forEach(accelerator::saw);
        assertThat(clock.speed()).isOne();
    }

    @Test
    void shortTimersAreNotMeasuredWithFastClocks() {
        ScaledClock clock = ScaledClock.adjustable(1);
        IdleClockAccelerator accelerator = new IdleClockAccelerator(clock);
        Collections.nCopies(32, 0.1).forEach(accelerator::saw);
        assertThat(clock.speed()).as("nodes that get nowhere have true time again").isOne();
        accelerator.sawMessages(100);
        Collections.nCopies(20, 0.1).forEach(accelerator::saw);
        assertThat(clock.speed()).isEqualTo(2);
    }

    @Test
    void oneOddElectionDoesNotDecideTheTimers() {
        assertThat(TimerCalibrator.usualElection(List.of(40L, 600L, 700L))).isEqualTo(600);
        assertThat(TimerCalibrator.usualElection(List.of(500L, 600L, 3_000L))).isEqualTo(600);
    }

    @Test
    void splitVotesDoNotStretchTheElection() {
        var split = new TimerCalibrator.Election(2_500, 2);
        var plain = new TimerCalibrator.Election(1_100, 1);

        assertThat(TimerCalibrator.withoutSplitVotes(List.of(split, plain, split)))
                .containsExactly(1_100L);
        assertThat(TimerCalibrator.withoutSplitVotes(List.of(split))).containsExactly(2_500L);
    }

    @Test
    void aSlowRestartUsesUpTheRationAndAQuickOneDoesNot() {
        ClusterTimeCosts costs = new ClusterTimeCosts(10);
        costs.look(10.2, true, 5);
        costs.look(10.3, false, 5);
        assertThat(costs.affordsRestart()).isTrue();
        costs.look(14, true, 5);
        costs.look(20, false, 5);
        assertThat(costs.affordsRestart()).isFalse();
        costs.look(60, false, 5);
        assertThat(costs.affordsRestart()).isTrue();
        assertThat(costs.isWorn()).isFalse();
        costs.look(90, false, 2);
        assertThat(costs.isWorn()).isTrue();
    }

    @Test
    void onlyAClusterWithADearStartRationsItsDirectedRestarts() {
        ClusterTimeCosts cheap = new ClusterTimeCosts(1);
        cheap.look(20, true, 1);
        cheap.look(21, false, 1);
        assertThat(cheap.affordsDirectedRestart()).isTrue();

        ClusterTimeCosts dear = new ClusterTimeCosts(30);
        assertThat(dear.affordsDirectedRestart()).isFalse();
        dear.look(41, false, 1);
        assertThat(dear.affordsDirectedRestart()).isTrue();
        dear.look(61, true, 1);
        dear.look(62, false, 1);
        assertThat(dear.affordsDirectedRestart()).isFalse();
        dear.look(100, false, 1);
        assertThat(dear.affordsDirectedRestart()).isTrue();
    }
}
