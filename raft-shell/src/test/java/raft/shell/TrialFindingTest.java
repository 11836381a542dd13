package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** A store that loses its leader for good while the search measures its elections. */
@Tag("containers") // Like containers, namespaces need the built lab.
@Tag("nightly")
@NeedsPrograms({"python3", "gcc"})
final class TrialFindingTest extends ThreadsProject {

    @Test
    void aStallInTheTrialIsJudgedByTheMeasuredElection() throws Exception {
        Path store = Path.of("src/test/resources/stuck");
        for (String file : List.of("node.py", "raft.options")) {
            Files.copy(
                    store.resolve(file),
                    project.resolve(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        String said = run(1, "search --fail-fast --no-shrink --seed 1");

        assertThat(said).contains("found a stall", "In 30 s without faults");
        JsonNode results =
                JsonMapper.shared().readTree(project.resolve("histories/latest/results.json"));
        // That is virtual time. The guess for an election would make it three minutes.
        assertThat(results.path("seconds").asDouble()).isLessThan(45);
    }
}
