package raft.shell.test;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.Results;
import raft.harness.judge.Outcome;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

final class SideBySideTest {
    @TempDir private Path root;

    private Results ended(int number, Outcome verdict) throws IOException {
        ObjectNode json =
                JsonMapper.shared()
                        .createObjectNode()
                        .put("verdict", verdict.label())
                        .put("run", Files.createDirectory(root.resolve("run" + number)).toString());
        return JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build()
                .treeToValue(json, Results.class);
    }

    @Test
    void violationOfAnotherRunEndsAllAndIsKept() throws Exception {
        SideBySide.Ending ending =
                SideBySide.run(
                        (number, isOver) -> {
                            while (number != 2 && !isOver.getAsBoolean()) {
                                Thread.sleep(1);
                            }
                            return ended(number, number == 2 ? Outcome.VIOLATION : Outcome.ERROR);
                        },
                        root,
                        Duration.ofMillis(1),
                        () -> 0);
        assertThat(ending.results().run()).endsWith("run2");
        assertThat(root.toFile().list()).containsExactlyInAnyOrder("run2", "latest");
    }

    @Test
    void busyMachineRunsOnlyOneCluster() throws Exception {
        CountDownLatch looked = new CountDownLatch(2);
        SideBySide.Ending ending =
                SideBySide.run(
                        (number, _) -> {
                            looked.await();
                            return ended(number, Outcome.VALID);
                        },
                        root,
                        Duration.ofMillis(1),
                        () -> {
                            looked.countDown();
                            return 0.9;
                        });
        assertThat(ending.otherCount()).isZero();
    }
}
