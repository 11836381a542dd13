package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;

/** Checks that the lab still finds the Hazelcast bug that docs/track-record.md describes. */
@Tag("containers")
@Tag("nightly")
final class PublishedBugContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @Test
    void bothSidesOfAPartitionedHazelcastAcceptWrites() throws Exception {
        String options =
                "--system hazelcast:version=3.8.3 --nodes 3 --faults partition-halves --rate 50"
                        + " --concurrency 10 --time-limit 20s";
        JsonNode results = CommandRun.results(folder, 1, options);
        assertThat(results.get("verdict").asString()).isEqualTo("violation");
    }
}
