package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.why.ObservedRole;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class NodeTimelineTimesTest {
    private static final long BEGIN = 1_800_000_000_000L;

    @TempDir private Path run;

    /** Version 1 has the node's own stamps, and version 2 those of the run. */
    @ParameterizedTest
    @CsvSource({"1,-60000", "1,60000", "1,-4000", "1,4000", "2,-60000", "2,4000"})
    void leaderStepsDownAtItsTrueTime(int version, long jumpMillis) throws IOException {
        Path node = Files.createDirectories(run.resolve("nodes/n1"));
        Files.writeString(
                node.resolve("status.jsonl"),
                "{\"time\":0,\"utc\":" + BEGIN + ",\"status\":{\"role\":\"follower\"}}\n");
        String sample = "{\"time\":%d000000000,\"offsetMillis\":%d}\n";
        Files.writeString(
                node.resolve("clock.jsonl"),
                sample.formatted(1, -3)
                        + sample.formatted(3, jumpMillis)
                        + sample.formatted(9, -2));
        String change =
                "{\"schema\":%d,\"node\":\"n1\",\"topic\":\"role\",\"term\":1,\"value\":\"%s\",\"millis\":%d}\n";
        Files.writeString(
                run.resolve("raft.jsonl"),
                change.formatted(version, "leader", BEGIN + 1_000)
                        + change.formatted(
                                version,
                                "follower",
                                BEGIN + 4_000 + (version == 1 ? jumpMillis : 0))
                        + change.formatted(version, "candidate", BEGIN + 15_000));

        assertThat(RecordedNodeActivity.read(run, Long.MAX_VALUE, _ -> {}).getFirst().roles())
                .extracting(ObservedRole::micros)
                .containsExactly(0L, 1_000_000L, 4_000_000L, 15_000_000L);
    }
}
