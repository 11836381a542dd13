package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.FaultTotals;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.judge.Readings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.Simulation;
import raft.harness.search.SavedFailure;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;

import java.util.List;

final class OlderSimulationReplayTest {
    private static SimRun.Result pass(Overheard.Reading messages) {
        return new SimRun.Result(
                Judgment.VALID,
                0,
                0,
                0,
                0,
                List.of(),
                null,
                List.of(),
                false,
                messages,
                null,
                FaultTotals.NONE,
                null);
    }

    @Test
    void aReplayIsInconclusiveIfTheSavedRuleWasOff() throws Exception {
        Showed showed =
                new Showed(Simulation.name(), "violation", Readings.VOTE, null, null, null, null);
        OlderSimulationReplay saved =
                OlderSimulationReplay.of(
                        SavedFailure.ofSeed(Seed.here(1), Scenario.ofSeed(1, 5_000, null), showed),
                        NodeCode.right());

        assertThat(saved.outcome(pass(Readings.off("of a restart")), Outcome.VALID))
                .isEqualTo(Outcome.INSUFFICIENT_EVIDENCE);
        assertThat(saved.outcome(pass(Readings.on(0)), Outcome.VALID)).isEqualTo(Outcome.VALID);
    }
}
