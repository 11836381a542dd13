package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.nio.file.Path;

/** ZooKeeper, tested like our own node. */
@Tag("containers")
@Tag("nightly")
final class ZooKeeperContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void anEngineAnswers() {
        CommandRun.requireContainers();
    }

    @Test
    void isLinearizableWhenTheLeaderIsKilled() throws Exception {
        String options =
                "--system zookeeper --nodes 3 --faults kill-leader --rate 20 --concurrency 24"
                        + " --timeout 2s --time-limit 12s --seed 3";
        JsonNode results = CommandRun.results(folder, 0, options);
        assertThat(results.get("verdict").asString()).isEqualTo("valid");
        assertThat(results.get("system").asString()).startsWith("zookeeper 3.");
        CommandRun.assertEachFaultIsProven(results);
        assertThat(results.get("leaders").size()).as("leaders seen").isGreaterThan(1);
        assertThat(Path.of(results.get("run").asString(), "nodes/n1/node.log"))
                .content()
                .contains("LOOKING");
    }
}
