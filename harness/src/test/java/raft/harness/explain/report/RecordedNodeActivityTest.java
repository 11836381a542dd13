package raft.harness.explain.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.why.ObservedRole;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class RecordedNodeActivityTest {
    @TempDir private Path run;

    @Test
    void lastSampleCountsIfTheRunEndedBeforeASecondOneConfirmedIt() throws IOException {
        Files.writeString(
                Files.createDirectories(run.resolve("nodes/n1")).resolve("status.jsonl"),
"""
{"time":1000000000,"utc":1800000001000,"role":"follower","status":{"term":4}}
{"time":3000000000,"utc":1800000003000,"role":"leader","status":{"term":5}}
""");
        Files.writeString(
                run.resolve("raft.jsonl"),
"""
{"node":"n1","number":1,"millis":1800000002000,"topic":"role","term":4,"value":"follower"}
""");

        RecordedNodeActivity lane =
                RecordedNodeActivity.read(run, Long.MAX_VALUE, _ -> {}).getFirst();

        assertThat(lane.roles()).endsWith(new ObservedRole(3_000_000, "leader", 5, true));
    }
}
