package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.util.List;

/** A planted bug on real containers. */
@Tag("containers")
final class PlantedBugContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    /**
     * Proves that the harness finds a bug that was planted in the node's source.
     *
     * <p>A stale read is only possible if a new leader is elected before the old one steps down.
     * One partition does not always cause that, so the leader is cut off repeatedly, until the
     * running test reports a violation.
     */
    @Test
    void leaderThatAnswersReadsWithoutAQuorumIsReportedWithTheOperationsConcerned()
            throws Exception {
        String options =
                "--seed 5 --time-limit 150s --output json --rate 400 --concurrency 20"
                        + " --faults partition-leader-alone --bug L1";
        CommandRun run = CommandRun.test(folder, List.of(), options.split(" "));
        run.await("violation", () -> run.said().contains("VIOLATION at event"));
        run.interrupt();
        assertThat(run.awaitEnd()).as(run.said()).isEqualTo(1);
        JsonNode results = run.json();
        assertThat(results.get("verdict").asString()).isEqualTo("violation");
        assertThat(results.get("linearizability").asString()).isEqualTo("violation");
        assertThat(results.get("explanation").asString()).contains("read");
        assertThat(results.get("counterexample").size()).isGreaterThan(1);
    }
}
