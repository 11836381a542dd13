package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.Promise;

import java.util.Set;

final class SavedFindingTest {
    private static final SavedFinding VOTE = new SavedFinding(Readings.VOTE, false);

    @Test
    void onlyTheFindingsOwnRuleMustBeOn() {
        Overheard.Reading replay = Readings.off("of a restart");
        SavedFinding other = new SavedFinding(Rules.LOG_MATCHING.name(), false);

        assertThat(VOTE.failedGate(replay, Set.of()))
                .extracting(Gate::words)
                .asString()
                .contains(Readings.VOTE, "because of a restart");
        assertThat(other.failedGate(replay, Set.of())).isNull();
    }

    @Test
    void aRuleWithoutACaseGetsOnlyASentence() {
        assertThat(VOTE.failedGate(Readings.on(0), Set.of())).isNull();
        assertThat(VOTE.caveat(Readings.on(0))).contains("no case");
        assertThat(VOTE.caveat(Readings.on(1))).isEmpty();
    }

    @Test
    void waivedReadsHideAStaleReadButNoLostWrite() {
        String rule = Rules.LINEARIZABILITY.name();
        Set<Promise> waived = Set.of(Promise.FRESH_READS);

        assertThat(new SavedFinding(rule, true).failedGate(null, waived)).isNotNull();
        assertThat(new SavedFinding(rule, false).failedGate(null, waived)).isNull();
    }
}
