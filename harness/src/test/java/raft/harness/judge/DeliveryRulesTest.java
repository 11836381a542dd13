package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

final class DeliveryRulesTest {
    private final DeliveryRules rules = new DeliveryRules();

    private void report(String node, int millis, int after, int index, String rest) {
        rules.see(
                node,
                "raftlab-delivery {\"millis\":%d,\"after\":%d,\"index\":%d%s}"
                        .formatted(millis, after, index, rest));
    }

    private void command(String node, int millis, int after, int index, String command) {
        report(node, millis, after, index, ",\"command\":\"" + command + "\"");
    }

    private List<String> broken() {
        return rules.broken().stream().map(Judgment::words).toList();
    }

    @Test
    void restartsSnapshotsNoOpsAndCutOffLinesBreakNothing() {
        command("n1", 1, 0, 1, "a #x");
        report("n1", 2, 1, 2, "");
        report("n1", 3, 2, 3, "");
        command("n1", 4, 0, 1, "a #x");
        report("n2", 5, 0, 3, ",\"holds\":3");
        report("n2", 6, 3, 3, ",\"holds\":3");
        rules.see("n2", "raftlab-delivery {\"millis\":7,\"after\":3,\"ind");
        rules.see("n2", "raftlab-delivery {}");

        assertThat(broken()).isEmpty();
    }

    @Test
    void aGapIsFoundAlsoBehindTheUsersOwnWords() {
        rules.see("n1", "voting…raftlab-delivery {\"millis\":1,\"after\":1,\"index\":3}");

        assertThat(broken())
                .containsExactly(
                        "delivery in order: n1 delivered index 3 after index 1, and left a gap");
    }

    @Test
    void theEarliestRepetitionIsNamed() {
        command("n1", 9, 5, 5, "a #x");
        report("n2", 4, 12, 10, ",\"holds\":10");

        assertThat(broken())
                .containsExactly(
                        "delivery in order: n2 delivered a snapshot of index 10 although it had"
                                + " already delivered up to index 12");
    }

    @Test
    void aSnapshotMustHoldItsIndex() {
        report("n1", 1, 0, 20, ",\"holds\":10");

        assertThat(broken())
                .containsExactly(
                        "snapshot (§7): n1 delivered a snapshot as index 20, but its content is"
                                + " that of index 10");
    }

    @Test
    void theLaterOfTwoCommandsForAnIndexIsBlamed() {
        command("n1", 8, 0, 1, "a #x");
        command("n2", 2, 0, 1, "b #y");

        assertThat(broken())
                .containsExactly(
                        "state machine safety (§5.4.3): n1 delivered 'a #x' at index 1, but n2 had"
                                + " delivered 'b #y' there");
    }

    @Test
    void aCommandMayHaveOnlyOneIndex() {
        command("n1", 1, 0, 1, "a #x");
        command("n1", 2, 1, 2, "a #x");

        assertThat(broken())
                .containsExactly(
                        "state machine safety (§5.4.3): n1 delivered 'a #x' at index 2, but n1 had"
                                + " delivered it at index 1");
    }
}
