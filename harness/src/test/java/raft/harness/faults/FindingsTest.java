package raft.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.faults.FaultOutcome.Status;

import java.util.List;

final class FindingsTest {
    @ParameterizedTest
    @CsvSource({
        "INSTALLED, INSTALLED, INSTALLED",
        "SKIPPED, SKIPPED, SKIPPED",
        "INSTALLED, SKIPPED, INDETERMINATE",
        "INSTALLED, INDETERMINATE, INDETERMINATE",
        "SKIPPED, INDETERMINATE, INDETERMINATE",
    })
    void faultOfSeveralNodesIsProvenOnlyIfEveryPartIs(Status a, Status b, Status all) {
        FaultOutcome outcome =
                Findings.all(List.of(Findings.of(a, "n1 ..."), Findings.of(b, "n2 ...")));
        assertThat(outcome).isEqualTo(new FaultOutcome(all, List.of("n1 ...", "n2 ...")));
    }

    /**
     * A fault can count as healed although one node had nothing to heal. For example, a dead node
     * need not be resumed after a pause.
     */
    @ParameterizedTest
    @CsvSource({
        "INSTALLED, INSTALLED, INSTALLED",
        "INSTALLED, SKIPPED, INSTALLED",
        "SKIPPED, SKIPPED, SKIPPED",
        "INSTALLED, INDETERMINATE, INDETERMINATE",
        "SKIPPED, INDETERMINATE, INDETERMINATE",
    })
    void faultOfSeveralNodesIsGoneIfNoPartIsLeft(Status a, Status b, Status gone) {
        FaultOutcome outcome =
                Findings.gone(List.of(Findings.of(a, "n1 ..."), Findings.of(b, "n2 ...")));
        assertThat(outcome).isEqualTo(new FaultOutcome(gone, List.of("n1 ...", "n2 ...")));
    }
}
