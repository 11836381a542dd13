package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.search.RunHandle;

final class TrialCpuCostTest {
    private static RunHandle.Position playing(long seconds) {
        return new RunHandle.Position(seconds * 1_000_000_000, false);
    }

    private static TrialCpuCost of(double processorSeconds, long nodeSeconds) {
        var cost = new TrialCpuCost();
        cost.add(0, playing(0));
        cost.add(processorSeconds, playing(nodeSeconds));
        return cost;
    }

    @Test
    void startsRestartsAndTheVerdictDoNotCount() {
        var cost = new TrialCpuCost();
        cost.add(100, RunHandle.Position.START);
        cost.add(1, playing(0));
        cost.add(2, playing(0));
        cost.add(2, playing(2));
        cost.add(50, new RunHandle.Position(3_000_000_000L, true));
        cost.add(50, playing(4));
        cost.add(2, playing(5));
        cost.add(40, playing(5));

        assertThat(cost.rate()).isEqualTo(2);
        assertThat(cost.isVeryHigh()).isFalse();
        assertThat(cost.seemsEndless()).isFalse();
    }

    @Test
    void onlyALongAndSlowTrialIsComparedWithRealTime() {
        assertThat(of(20, 1).isVeryHigh()).isFalse();
        assertThat(of(40, 6).isVeryHigh()).isFalse();
        assertThat(of(40, 2).isVeryHigh()).isTrue();
    }

    @Test
    void realTimeMustBeMeasuredToDoFarMore() {
        TrialCpuCost virtual = of(40, 2);

        assertThat(virtual.isFarAbove(of(1, 5))).isTrue();
        assertThat(virtual.isFarAbove(of(25, 5))).isFalse();
        assertThat(virtual.isFarAbove(new TrialCpuCost())).isFalse();
    }

    @Test
    void aStartThatNeverEndsIsGivenUp() {
        var cost = new TrialCpuCost();
        cost.add(1_000, RunHandle.Position.START);

        assertThat(cost.seemsEndless()).isTrue();
    }
}
