package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;

import java.util.List;

/** A better diagnosis must not make the finding of an earlier night new. */
final class FailureKeyTest {
    private static final FindingSignature STALE =
            new FindingSignature("linearizability", FindingKind.STALE_READ, "", "");
    private static final FindingSignature LOST =
            STALE.named(new FindingSignature.Name("a lost write", false));

    @Test
    void itsNameGivesTheTitleAndTheWaiverButNotTheIdentity() {
        FailureKey now = new FailureKey.Violation(LOST, List.of());

        assertThat(now.title()).isEqualTo("a lost write");
        assertThat(LOST.isOnlyStale()).isFalse();
        assertThat(STALE.isOnlyStale()).isTrue();
        assertThat(now.repeats(new FailureKey.Violation(STALE, List.of()))).isTrue();
    }

    @Test
    void itStaysKnownWithoutANeedlessPreconditionButNotWithANewOne() {
        FailureKey plain = new FailureKey.Violation(STALE, List.of());
        FailureKey rare = new FailureKey.Violation(STALE, List.of("power loss"));

        assertThat(plain.repeats(rare)).isTrue();
        assertThat(rare.repeats(plain)).isFalse();
    }
}
