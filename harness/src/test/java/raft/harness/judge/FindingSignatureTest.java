package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.faults.Promise;

import java.util.List;
import java.util.Set;

final class FindingSignatureTest {
    private static final FindingSignature VOTE = FindingSignature.ofRule(Readings.VOTE, false);

    @Test
    void onlyTheFindingsOwnRuleMustBeOn() {
        Overheard.Reading replay = Readings.off("of a restart");
        FindingSignature other = FindingSignature.ofRule(Rules.LOG_MATCHING.name(), false);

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

        assertThat(FindingSignature.ofRule(rule, true).failedGate(null, waived)).isNotNull();
        assertThat(FindingSignature.ofRule(rule, false).failedGate(null, waived)).isNull();
    }

    @Test
    void aLostWriteDoesNotComeBackAsAStaleRead() {
        String rule = Rules.LINEARIZABILITY.name();
        FindingSignature lost = FindingSignature.ofRule(rule, false);
        List<FindingSignature> shown = List.of(FindingSignature.ofRule(rule, true));

        assertThat(lost.isAmong(shown)).isFalse();
        assertThat(lost.otherFinding(shown))
                .contains("(a lost or wrong write) did not show", "another finding: a stale read");
        assertThat(lost.otherFinding(List.of(VOTE, lost))).as("behind its cause").isEmpty();
        assertThat(FindingSignature.ofRule(rule, null).isAmong(shown))
                .as("of an older scenario")
                .isTrue();
    }

    @Test
    void aCrashComesBackOnlyAtItsPlace() {
        var here = new FindingSignature(Rules.CRASH.name(), FindingKind.CRASH, "", "here");
        var there = new FindingSignature(Rules.CRASH.name(), FindingKind.CRASH, "", "there");

        assertThat(here.isAmong(List.of(there))).isFalse();
        assertThat(FindingSignature.ofRule(Rules.CRASH.name(), false).isAmong(List.of(there)))
                .as("of an older plan")
                .isTrue();
    }
}
