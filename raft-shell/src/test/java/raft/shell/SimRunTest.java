package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.shell.command.OwnProcess;

import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** {@code ./raft sim run}, and what a user does after a failure. */
@Timeout(300)
final class SimRunTest {
    @TempDir private Path root;

    @Test
    void failureOfASearchIsExplainedWithoutItsEvents() {
        Commands commands = new Commands(root);
        Commands.Ended search =
                commands.run("sim", "run", "--time-limit", "5s", "--bug", "C6", "--no-shrink");
        assertThat(search.out())
                .containsPattern(
                        "\n[56] of [0-9]+ runs failed; stopped early, use --count for more\n")
                .endsWith("To explain: ./raft why --store " + root + "\n");

        Commands.Ended why = commands.run("why");
        assertThat(why.status()).as(why.err()).isEqualTo(1);
        assertThat(why.out())
                .startsWith("The newest violation is from 'sim run', seed ")
                .contains("VIOLATION after ", "How it came about, newest first:");
        assertThat(why.out().lines().count()).isLessThan(60);
    }

    @Test
    void replayOfARecordedRunUsesItsPlantedBug() {
        String options =
                "--bug X2 --workload lock --time-limit 1s --seed 6 --faults partition,kill,pause";
        assertThat(new Commands(root).simulate(options).status()).isEqualTo(1);

        String file = root.resolve("latest/scenario.json").toString();
        StringWriter out = new StringWriter();
        assertThat(Commands.execute(out, out, "sim", "replay", file, "--check")).isEqualTo(1);
        assertThat(out.toString())
                .contains("using --bug X2", "had the same events", "VIOLATION after ");
        assertThat(Commands.execute(out, out, "sim", "shrink", file, "--file", file))
                .isEqualTo(254);
    }

    @Test
    void interruptedSearchEndsAsIfItWereComplete() throws Exception {
        Path out = root.resolve("out.txt");
        // Reset the handling of SIGINT. If this test runs as a background job of a shell, the
        // search would otherwise ignore the signal.
        List<String> search = new ArrayList<>(List.of("env", "--default-signal=INT"));
        search.addAll(
                OwnProcess.command(
                        List.of(
                                "sim",
                                "run",
                                "--count",
                                "1000000",
                                "--time-limit",
                                "5s",
                                "--store",
                                root.toString())));
        Process process =
                new ProcessBuilder(search)
                        .redirectErrorStream(true)
                        .redirectOutput(out.toFile())
                        .start();
        try {
            while (!Files.readString(out).contains("runs, ")) {
                assertThat(process.isAlive()).as(Files.readString(out)).isTrue();
                Thread.sleep(50);
            }
            new ProcessBuilder("kill", "-INT", Long.toString(process.pid())).start().waitFor();
            assertThat(process.waitFor()).as(Files.readString(out)).isZero();
            assertThat(out).content().containsPattern("no violation in [0-9]+ runs\nSaved in ");
        } finally {
            process.destroyForcibly();
        }
    }
}
