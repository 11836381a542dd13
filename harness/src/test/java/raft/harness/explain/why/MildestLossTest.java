package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.LossSeverity;

import java.util.List;

final class MildestLossTest {
    private static final Experiment WHOLE_PASSES = tried(LossSeverity.WHOLE, false);

    private static Experiment tried(LossSeverity worst, boolean hasFailed) {
        return new Experiment(Experiment.Kind.MILDER_LOSS, worst.name(), hasFailed, "");
    }

    @Test
    void itIsTheFirstThatFails() {
        assertThat(MildestLoss.of(List.of(tried(LossSeverity.WHOLE, true))))
                .isEqualTo(LossSeverity.WHOLE);
        assertThat(MildestLoss.of(List.of(WHOLE_PASSES, tried(LossSeverity.TORN, true))))
                .isEqualTo(LossSeverity.TORN);
        assertThat(MildestLoss.of(List.of(WHOLE_PASSES, tried(LossSeverity.TORN, false))))
                .isEqualTo(LossSeverity.REORDERED);
    }

    @Test
    void nothingIsClaimedWithoutTheReplayOfEachMilderLoss() {
        assertThat(MildestLoss.of(List.of())).isNull();
        assertThat(MildestLoss.of(List.of(WHOLE_PASSES))).isNull();
    }
}
