package raft.harness.traffic.messages;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The leader n1 has committed index 3 in term 1, and has acknowledged nothing. */
final class FormerLeaderTest {
    private final Scene scene = Scene.calm(false);

    @Test
    void itMustNotVoteForAShorterLog() {
        scene.grant(scene.ask(5, 1, 2, 3, 1));
        assertThat(scene.broken()).isEmpty();
        scene.messages.mayForget(scene.node(4));
        scene.restart(4);
        scene.grant(scene.ask(4, 1, 3, 1, 1));
        assertThat(scene.broken())
                .singleElement()
                .asString()
                .contains("up-to-date", "n1 had committed", "voted for n4");
    }

    @Test
    void itMustNotStandWithAShorterLog() {
        var _ = scene.ask(1, 2, 2, 1, 1);
        assertThat(scene.broken())
                .singleElement()
                .asString()
                .contains("n1 had committed", "its log ends");
    }

    @Test
    void aRestartMayTakeWhatOnlyItsFollowersHadSaved() {
        scene.restart(1);
        var _ = scene.ask(1, 2, 2, 1, 1);
        assertThat(scene.broken()).isEmpty();
    }
}
