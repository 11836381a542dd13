package raft.harness.judge;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class NodeLogsTest {
    @TempDir private Path folder;

    @Test
    void crashesAndUserDefinedPatternsAreFound() throws IOException {
        Path node = Files.createDirectories(folder.resolve("nodes/db1"));
        Files.writeString(
                node.resolve("node.log"), "started\npanic: out of order\n at x\nWARN checksum\n");

        assertThat(NodeLogs.findings(folder, List.of("check.um")))
                .containsExactly(
                        Judgment.violation(Judgment.CRASH, "db1 panic: out of order |  at x"),
                        Judgment.violation(Judgment.LOG_LINE, "db1 WARN checksum"));
        assertThat(NodeLogs.findings(folder, List.of())).hasSize(1);
    }
}
