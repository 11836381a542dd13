package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.explain.earlier.OlderActions;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultEffect;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

final class WrongAnswerContextTest {
    private static final Map<String, List<ObservedRole>> NODES =
            new TreeMap<>(
                    Map.of(
                            "n1",
                            List.of(new ObservedRole(1_000_000, "leader", 1, false)),
                            "n2",
                            List.of(new ObservedRole(3_000_000, "leader", 2, false)),
                            "n3",
                            List.of(new ObservedRole(0, "follower", 1, false))));

    private static FaultSpan fault(String action, double fromSeconds, double toSeconds) {
        long from = (long) (fromSeconds * 1e9);
        return new FaultSpan(
                "fault #1",
                action,
                "installed",
                from,
                from,
                -1,
                toSeconds < 0 ? -1 : (long) (toSeconds * 1e9),
                List.of(),
                true,
                List.of(),
                false,
                OlderActions.effect("", action));
    }

    private static String at(double seconds, String node, FaultSpan... faults) {
        return WrongAnswerContext.of(NODES, List.of(faults), node, (long) (seconds * 1e9));
    }

    @Test
    void leaderThatWasCutOffDidNotKnowItsSuccessor() {
        assertThat(at(3.4, "n1", fault("cut [n1->n2, n1->n3, n2->n1, n3->n1]", 2, -1)))
                .isEqualTo(
                        "n2 had replaced n1 as leader 400 ms earlier. n1 did not know, because"
                                + " fault had cut n1 off from n2 and n3 for 1.4 s.");
        assertThat(at(3.4, "n1", fault("cut [n2->n1]", 2, -1)))
                .endsWith("fault had dropped all messages from n2 to n1 for 1.4 s.");
        assertThat(at(3.4, "n1", fault("cut [n1->n10]", 2, -1)))
                .isEqualTo("n2 had replaced n1 as leader 400 ms earlier.");
    }

    @Test
    void situationNamesTheCurrentLeader() {
        assertThat(at(2, "n1")).isEqualTo("n1 had been the leader of term 1 for 1.0 s.");
        assertThat(at(2, "n3")).isEqualTo("n3 was not the leader. n1 had led term 1 for 1.0 s.");
        assertThat(at(0.5, "n3")).isEmpty();
    }

    @Test
    void leaderThatSteppedDownIsNoLeader() {
        List<ObservedRole> stepsDown =
                List.of(
                        new ObservedRole(1_805_000, "leader", 2, false),
                        new ObservedRole(2_437_000, "follower", 3, false));
        assertThat(WrongAnswerContext.of(Map.of("n1", stepsDown), List.of(), "n3", 2_767_000_000L))
                .isEqualTo("No node was the leader. n1 had led term 2 until 330 ms earlier.");
        assertThat(WrongAnswerContext.of(Map.of("n1", stepsDown), List.of(), "n1", 2_437_000_000L))
                .isEqualTo("No node was the leader. n1 had led term 2 until that moment.");
    }

    @Test
    void skippedFaultExplainsNothing() {
        FaultSpan skipped =
                new FaultSpan(
                        "kill-one #1",
                        "kill [n1]",
                        "skipped",
                        0,
                        0,
                        -1,
                        -1,
                        List.of(),
                        false,
                        List.of(),
                        false,
                        OlderActions.effect("", "kill [n1]"));
        assertThat(at(3.4, "n1", skipped))
                .isEqualTo("n2 had replaced n1 as leader 400 ms earlier.");
    }

    @Test
    void faultThatWasProvenOnlyLaterExplainsNothing() {
        var slow =
                new FaultSpan(
                        "cut #1",
                        "cut [n2->n1]",
                        "installed",
                        0,
                        4_000_000_000L,
                        -1,
                        -1,
                        List.of(),
                        false,
                        List.of(),
                        false,
                        OlderActions.effect("", "cut [n2->n1]"));
        assertThat(at(3.4, "n1", slow)).isEqualTo("n2 had replaced n1 as leader 400 ms earlier.");
    }

    @Test
    void faultsThatWereOverExplainNothing() {
        assertThat(at(3.4, "n1", fault("pause [n1]", 2, 2.5))).doesNotContain("pause");
        assertThat(at(3.4, "n1", fault("pause [n1]", 2, -1)))
                .endsWith("n1 did not know, because fault had paused n1 1.4 s earlier.");
    }

    @Test
    void wrongClockIsNamedOnlyForItsNodeAndTime() {
        FaultEffect effect = FaultEffect.of(new FaultAction.ClockJump(List.of("n1"), -60_000));
        long second = 1_000_000_000;
        FaultSpan jump =
                new FaultSpan(
                        "clock-jump #1",
                        "",
                        "installed",
                        second,
                        second,
                        5 * second,
                        5 * second,
                        List.of(),
                        true,
                        List.of(),
                        false,
                        effect);

        assertThat(at(4, "n1", jump))
                .endsWith("n1's clock was skewed: clock-jump had set it back by 60.0 s.");
        assertThat(at(4, "n2", jump) + at(6, "n1", jump)).doesNotContain("clock");
    }
}
