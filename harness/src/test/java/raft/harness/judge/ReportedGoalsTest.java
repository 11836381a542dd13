package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.cluster.Transition;

import java.util.List;
import java.util.Map;

final class ReportedGoalsTest {
    private static Transition change(
            String node, String topic, long term, String value, String cause) {
        return new Transition(node, 1, 0, topic, term, value, "", "", "", cause);
    }

    @Test
    void countsWhatTheNodesHaveReported() {
        List<Transition> changes =
                List.of(
                        change("n1", "snapshot", 1, "", ""),
                        change("n2", "snapshot", 1, "", Transition.INSTALL),
                        change("n3", "role", 2, "candidate", ""),
                        change("n2", "role", 3, "candidate", ""),
                        change("n2", "role", 3, "leader", ""),
                        change("n1", "truncate", 3, "7", ""),
                        change("n1", "role", 4, "candidate", ""));

        assertThat(ReportedGoals.of(changes).byLabel())
                .isEqualTo(
                        Map.of(
                                "snapshot",
                                1L,
                                "leads-after-snapshot",
                                1L,
                                "overwritten",
                                1L,
                                "failed-election",
                                1L));
    }
}
