package raft.harness.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;

final class SearchEvidenceTest {
    @ParameterizedTest
    @CsvSource({
        "3, false, 1, true, 10, 0, ''",
        "3, false, 1, true, 9, 2, .*--budget.*",
        "3, true, 1, true, 9, 0, .*raise --count",
        "3, true, 0, true, 50, 2, the search finished no fault schedule.*",
        "1, false, 1, true, 0, 0, elections could not be counted.*",
        "3, false, 1, false, 0, 0, elections could not be counted.*"
    })
    void aSearchNeedsElectionsIfItCanCountThem(
            int nodes,
            boolean hasCount,
            int completeStorms,
            boolean sawLeader,
            int leaderChanges,
            int status,
            String caveat) {
        var asked = new SearchOptions.Builder(Path.of(""));
        asked.nodes = nodes;
        asked.count = hasCount ? 1 : 0;

        SearchEvidence verdict =
                SearchEvidence.of(
                        asked.build(List.of(), Set.of()),
                        completeStorms > 0,
                        sawLeader,
                        leaderChanges);

        assertThat(verdict.caveat()).matches(caveat);
        assertThat(verdict.isEnough()).isEqualTo(status == 0);
    }
}
