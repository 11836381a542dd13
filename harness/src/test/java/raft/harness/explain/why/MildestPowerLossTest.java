package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.LossSeverity;

import java.util.List;

final class MildestPowerLossTest {
    private static final ReplayExperiment WHOLE_PASSES = tried(LossSeverity.WHOLE, false);

    private static ReplayExperiment tried(LossSeverity worst, boolean hasFailed) {
        return new ReplayExperiment(ReplayExperiment.Kind.MILDER_LOSS, worst.name(), hasFailed, "");
    }

    @Test
    void itIsTheFirstThatFails() {
        assertThat(MildestPowerLoss.of(List.of(tried(LossSeverity.WHOLE, true))))
                .isEqualTo(LossSeverity.WHOLE);
        assertThat(MildestPowerLoss.of(List.of(WHOLE_PASSES, tried(LossSeverity.TORN, true))))
                .isEqualTo(LossSeverity.TORN);
        assertThat(MildestPowerLoss.of(List.of(WHOLE_PASSES, tried(LossSeverity.TORN, false))))
                .isEqualTo(LossSeverity.REORDERED);
    }

    @Test
    void nothingIsClaimedWithoutTheReplayOfEachMilderLoss() {
        assertThat(MildestPowerLoss.of(List.of())).isNull();
        assertThat(MildestPowerLoss.of(List.of(WHOLE_PASSES))).isNull();
    }
}
