package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What it means that the plan of a failed test passes. */
@Tag("slow")
final class SavedPlanTest {
    private static final String RUN = "--nodes 3 --seed 1 --time-limit 2s ";

    @TempDir private Path root;

    @Test
    void aFailedTestSavesItsRuleAndAPassProvesLittle() throws IOException {
        Commands commands = new Commands(root);
        assertThat(commands.simulate(RUN + "--faults none --bug C6").status()).isOne();
        Path plan = root.resolve("latest/plan.json").toRealPath();
        assertThat(plan).content().containsPattern("brokenRule.*committed is durable");

        Commands.Ended replay = commands.simulate(RUN + "--test-count 2 --plan " + plan);

        assertThat(replay.status()).as("%s", replay).isZero();
        assertThat(replay.out()).containsOnlyOnce("2 passes of a schedule prove little");
    }

    @Test
    void aWaivedFindingMakesItsReplayInconclusive() throws IOException {
        String staleRead =
"""
{"schema": 6, "brokenRule": "linearizability", "staleRead": true, "faults": []}
""";
        Path plan = Files.writeString(root.resolve("plan.json"), staleRead);

        Commands.Ended replay =
                new Commands(root).simulate(RUN + "--waive fresh-reads --plan " + plan);

        assertThat(replay.status()).as("%s", replay).isEqualTo(2);
        assertThat(replay.out()).contains("NOT ENOUGH EVIDENCE", "finding is a stale read");
    }
}
