package raft.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class ThreadDumpsTest {
    @Test
    void theStacksLeaveTheOutputAndNothingIsLost(@TempDir Path run) throws IOException {
        Path log = Files.createDirectories(run.resolve("nodes/n1")).resolve("node.log");
        Files.writeString(log, "ok\nSIGQUIT: quit\n");

        ThreadDumps.separate(run, Map.of("n1", 3L, "n2", 0L));

        assertThat(log).content().isEqualTo("ok\n");
        assertThat(ThreadDumps.read(run, List.of("n1", "n2")))
                .isEqualTo(Map.of("n1", "SIGQUIT: quit\n"));
    }
}
