package raft.harness.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.Completion;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Trigger;

import java.util.List;

/** Tests triggers with several steps. */
final class WaitTest {
    private static final long PATIENCE_MILLIS = 1_000;

    private final ClusterState state =
            new ClusterState(List.of("n1", "n2", "n3"), FaultPlan.NONE, false);

    private Wait await(String trigger) {
        assertThat(Trigger.parse(trigger)).hasToString(trigger);
        return new Wait(state, Trigger.parse(trigger), 0, _ -> PATIENCE_MILLIS);
    }

    private void vote() {
        state.heard(new Completion.Heard(Cue.VOTE, "n2", "n3", 4), true);
    }

    @Test
    void onlyAMessageAfterTheFirstEventCounts() {
        Wait wait = await("vote after fault 1 ended");
        vote();
        assertThat(wait.isOver(5_000)).isFalse();
        assertThat(wait.cue()).isNull();

        state.faultEnded(1, 0);
        assertThat(wait.isOver(5_000)).isFalse();
        assertThat(wait.cue()).isEqualTo(Cue.VOTE);

        vote();
        assertThat(wait.isOver(5_001)).isTrue();
        assertThat(state.view().heard()).containsExactly("n2", "n3");
    }

    @Test
    void aMessageThatNeverComesDoesNotStopThePlan() {
        Wait wait = await("snapshot after time");

        assertThat(wait.isOver(0)).isFalse();
        assertThat(wait.wakeMillis(0)).isEqualTo(PATIENCE_MILLIS);
        assertThat(wait.isOver(PATIENCE_MILLIS)).isTrue();
    }

    @Test
    void aLapseBeginsWithTheEventBeforeIt() {
        Wait wait = await("3000 ms after vote");
        vote();

        assertThat(wait.isOver(500)).isFalse();
        assertThat(wait.isOver(3_499)).isFalse();
        assertThat(wait.isOver(3_500)).isTrue();
    }
}
