package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.search.kept.Cause;

import java.util.List;

/** A better diagnosis must not make the finding of an earlier night new. */
final class FailureKeyTest {
    private static final FindingSignature STALE =
            new FindingSignature("linearizability", FindingKind.STALE_READ, "", "");
    private static final FindingSignature LOST =
            STALE.named(new FindingSignature.Name("a lost write", false));

    @Test
    void itsNameGivesTheTitleAndTheWaiverButNotTheIdentity() {
        FailureKey now = new FailureKey.Violation(LOST, List.of(), null);

        assertThat(now.title()).isEqualTo("a lost write");
        assertThat(LOST.isOnlyStale()).isFalse();
        assertThat(STALE.isOnlyStale()).isTrue();
        assertThat(now.repeats(new FailureKey.Violation(STALE, List.of(), null))).isTrue();
    }

    @Test
    void itStaysKnownWithoutANeedlessPreconditionButNotWithANewOne() {
        FailureKey plain = new FailureKey.Violation(STALE, List.of(), null);
        FailureKey rare = new FailureKey.Violation(STALE, List.of("power loss"), null);

        assertThat(plain.repeats(rare)).isTrue();
        assertThat(rare.repeats(plain)).isFalse();
    }

    @Test
    void provenStepsJoinTheSymptomsOfOneBugAndSeparateTwoBugs() {
        var vote = new Cause("durability", "one vote per term", "", true);
        var log = new Cause("durability", "leader completeness", "", true);
        var twoLeaders = new FindingSignature("one leader", FindingKind.BROKEN_RULE, "", "");
        var crash = new FindingSignature("no crash", FindingKind.CRASH, "", "here");
        FailureKey first = new FailureKey.Violation(LOST, List.of(), vote);

        assertThat(new FailureKey.Violation(twoLeaders, List.of(), vote).joins(first)).isTrue();
        assertThat(new FailureKey.Violation(crash, List.of(), vote).joins(first)).isFalse();
        assertThat(new FailureKey.Violation(LOST, List.of(), log).joins(first)).isFalse();
        assertThat(new FailureKey.Violation(LOST, List.of(), log).repeats(first)).isFalse();
        assertThat(new FailureKey.Violation(LOST, List.of(), null).repeats(first)).isTrue();
    }
}
