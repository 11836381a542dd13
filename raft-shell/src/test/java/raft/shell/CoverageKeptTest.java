package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A simulated run saves its coverage (the situations that it reached) in its folder. A search over
 * many seeds also prints the total.
 */
final class CoverageKeptTest {
    @TempDir private Path root;

    @Test
    @Tag("slow")
    void testOnASimulatedClusterSavesItsCoverage() throws IOException {
        Commands.Ended ended = test();
        JsonNode kept = kept();
        check(kept);
        assertThat(kept.path("sometimes").path("a voter was added").asLong(-1)).isZero();

        // The same seed reaches the same situations equally often.
        Files.delete(coverageFile());
        assertThat(test().status()).isEqualTo(ended.status());
        assertThat(kept()).isEqualTo(kept);
    }

    private Commands.Ended test() {
        Commands.Ended ended =
                new Commands(root).simulate("--time-limit 10s --seed 3 --faults kill,partition");
        assertThat(ended.status()).as(ended.err()).isIn(0, 2);
        return ended;
    }

    @Test
    void campaignPrintsAndSavesTheTotalCoverage() throws IOException {
        Commands.Ended ended =
                new Commands(root).run("search", "--count", "2", "--time-limit", "5");
        assertThat(ended.status()).as(ended.out()).isZero();
        JsonNode kept = kept();
        check(kept);
        assertThat(ended.out())
                .contains(
                        "coverage: "
                                + kept.path("reachedCellCount").asLong()
                                + " of "
                                + kept.path("cellCount").asLong()
                                + " combinations of role, message, term, logs and disk");
        assertThat(ended.out()).contains("no violation in 2 runs");
        List<JsonNode> situations = kept.path("sometimes").valueStream().toList();
        long cameUp = situations.stream().filter(count -> count.asLong() > 0).count();
        assertThat(cameUp).isPositive();
        assertThat(ended.out())
                .contains("rare situations: " + cameUp + " of " + situations.size() + " came up");
    }

    private static void check(JsonNode kept) {
        JsonNode cells = kept.path("cells");
        assertThat(cells.size()).isPositive().isEqualTo(kept.path("reachedCellCount").asInt());
        assertThat(cells.propertyNames())
                .anyMatch(cell -> cell.startsWith("follower appendentries term-same logs-"));
    }

    private JsonNode kept() throws IOException {
        return JsonMapper.shared().readTree(Files.readAllBytes(coverageFile()));
    }

    /** Returns the only coverage file. */
    private Path coverageFile() throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            List<Path> found =
                    files.filter(file -> file.endsWith("coverage.json")).sorted().toList();
            assertThat(found).hasSize(1);
            return found.getFirst();
        }
    }
}
