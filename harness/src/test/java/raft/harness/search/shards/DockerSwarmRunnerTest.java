package raft.harness.search.shards;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class DockerSwarmRunnerTest {
    @Test
    void aShardGetsASecretInItsEnvironment() {
        var task =
                DockerSwarmRunner.task(
                        "lab", false, Map.of("TOKEN", "a=b"), List.of("--env=TOKEN"));

        assertThat(task.getContainerSpec())
                .extracting("env", "args")
                .containsExactly(List.of("TOKEN=a=b"), List.of("--env=TOKEN"));
    }
}
