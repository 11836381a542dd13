package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.cluster.Transition;
import raft.harness.run.TransitionFile;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Wrong clocks break a lease, and leave the run's timeline whole. */
@Tag("containers")
final class ClockSkewContainersTest {
    @TempDir private Path folder;

    @BeforeAll
    static void requireContainers() {
        CommandRun.requireContainers();
    }

    @Test
    void leaderWithAWrongClockStepsDownDuringItsPartition() throws Exception {
        String round = "clock leader %s; partition leader; wait 3s; heal; wait leader; ";
        long begin = System.currentTimeMillis();
        Commands.Ended ended =
                new Commands(folder)
                        .run(
                                "shell",
                                "--keep-going",
                                "-c",
                                "up docker --nodes 3; put x 1; "
                                        + round.formatted("-1h")
                                        + round.formatted("+1h")
                                        + "put x 2");
        long end = System.currentTimeMillis();

        List<Transition> changes =
                Files.readAllLines(folder.resolve("latest/raft.jsonl")).stream()
                        .map(TransitionFile::parse)
                        .toList();
        assertThat(changes).as("%s", ended).anyMatch(change -> change.before().equals("leader"));
        assertThat(changes).allMatch(change -> begin <= change.millis() && change.millis() <= end);
        changes.stream()
                .collect(Collectors.groupingBy(Transition::node))
                .values()
                .forEach(own -> assertThat(own).extracting(Transition::millis).isSorted());
    }

    @Test
    @Tag("nightly")
    void defaultFaultsBreakALeaseOnTheWallClock() throws Exception {
        String bug =
                CommandRun.HOME
                        .resolve("raft-shell/src/test/resources/raft/shell/wall-lease.json")
                        .toString();
        Commands.Ended ended =
                new Commands(folder)
                        .run(
                                "test",
                                "--cluster",
                                "docker",
                                "--seed",
                                "1",
                                "--test-count",
                                "5",
                                "--bug",
                                bug);

        assertThat(ended.status()).as("%s", ended).isEqualTo(1);
        assertThat(ended.out().replaceAll("\\s+", " ")).contains("clock was skewed");
    }
}
