package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.search.CampaignFolder;
import raft.shell.command.OwnProcess;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A search in the simulator, and what a user does after a failure. */
@Timeout(300)
@Tag("slow")
final class SimulatorSearchTest {
    @TempDir private Path root;

    @Test
    void failureOfASearchIsExplainedWithoutItsEvents() {
        Commands commands = new Commands(root);
        Commands.Ended search =
                commands.run("search", "--time-limit", "5s", "--bug", "C6", "--no-shrink");
        assertThat(search.out())
                .containsPattern("^seed [0-9]+: a broken invariant")
                .contains("First wrong step", "To explain: ./raft why " + root)
                .doesNotContain("election timeout")
                .containsPattern("\n[56] of [0-9]+ runs failed\nThe search stopped early");

        Commands.Ended why = commands.run("why");
        assertThat(why.status()).as(why.err()).isEqualTo(1);
        assertThat(why.out()).contains("First wrong step");

        assertThat(why.out().lines().count()).isLessThan(60);
    }

    @Test
    @NeedsPrograms("python3")
    @Tag("nightly")
    void searchInWhichNoWriteSucceedsDoesNotPassEvenAfterAMerge() throws Exception {
        String search =
                "search --count 2 --time-limit 2s --bin " + refusing("\"write\", \"cas\"", 14);
        Path shards = root.resolve("shards");
        for (String shard : List.of("1/2", "2/2")) {
            assertThat(
                            new Commands(shards)
                                    .run((search + " --shard " + shard).split(" ", -1))
                                    .status())
                    .isEqualTo(2);
        }

        Commands.Ended merged =
                new Commands(root.resolve("merged")).run("search", "--merge", shards.toString());

        assertThat(merged.out())
                .contains("NOT ENOUGH: no cas or write succeeded in any run")
                .containsOnlyOnce("docs/troubleshooting.md");
        assertThat(merged.status()).isEqualTo(2);
    }

    @Test
    @NeedsPrograms("python3")
    void searchOfAProgramWithoutCompareAndSetCanPass() throws Exception {
        Commands.Ended search =
                new Commands(root)
                        .run(
                                "search",
                                "--count",
                                "2",
                                "--time-limit",
                                "2s",
                                "--bin",
                                refusing("\"cas\",", 10).toString());

        assertThat(search.status()).as(search.out()).isZero();
    }

    @Test
    void faultsThatTheSearchCannotUseAreRefused() {
        for (String faults : List.of("resources", "none", "partitoin")) {
            Commands.Ended search = new Commands(root).run("search", "--faults", faults);
            assertThat(search.status()).as("%s", search).isEqualTo(254);
            assertThat(search.err()).contains("'" + faults + "'");
        }
    }

    /** Returns the example's Raft, which answers some kinds of request with an error. */
    private Path refusing(String kinds, int code) throws IOException {
        String dispatch = "if kind in (\"read\", \"write\", \"cas\"):";
        String refusal =
                """
                if kind in (%s):
                            return self.send(source, in_reply_to=body["msg_id"], type="error", code=%d)
                """
                        .formatted(kinds, code);
        Path program =
                Files.writeString(
                        root.resolve("refusing.py"),
                        Files.readString(Path.of("../examples/raft.py"))
                                .replace(dispatch, refusal + "        " + dispatch));
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    @Tag("nightly")
    void replayOfARecordedRunUsesItsPlantedBug() {
        String options =
                "--bug X2 --workload lock --time-limit 1s --seed 6 --faults partition,kill,pause";
        assertThat(new Commands(root).simulate(options).status()).isEqualTo(1);

        String file = root.resolve("latest/scenario.json").toString();
        Commands.Ended replay = new Commands(root).run("replay", file, "--check");
        assertThat(replay.status()).isEqualTo(1);
        assertThat(replay.out())
                .contains("had the same events", "CAME BACK: in exactly the original run");
    }

    @Test
    void interruptedSearchSavesItsResultsButIsNotValid() throws Exception {
        Path out = root.resolve("out.txt");
        // Reset the handling of SIGINT. If this test runs as a background job of a shell, the
        // search would otherwise ignore the signal.
        List<String> search = new ArrayList<>(List.of("env", "--default-signal=INT"));
        search.addAll(
                OwnProcess.command(
                        List.of(
                                "search",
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
            new ProcessBuilder("sh", "-c", "kill -INT " + process.pid()).start().waitFor();
            assertThat(process.waitFor()).as(Files.readString(out)).isEqualTo(2);
            assertThat(out)
                    .content()
                    .contains("the search was interrupted")
                    .containsPattern("no violation in [0-9]+ runs\nSaved in ");
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aDeadlineEndsALongerBudgetWithAVerdictAndItsFiles() throws IOException {
        Commands.Ended search =
                new Commands(root)
                        .run("search", "--budget", "5h", "--deadline", "6s", "--time-limit", "5s");

        assertThat(search.status()).as("%s", search).isZero();
        assertThat(search.err()).contains("ends by its deadline");
        assertThat(search.out())
                .containsIgnoringWhitespaces("More time is likely to help", "something new in run");
        assertThat(CampaignFolder.newestFirst(root).getFirst().path().resolve("campaign.json"))
                .content()
                .contains("\"valid\"");
    }

    @Test
    void aDeadlineKeepsTheFindingForItsReplay() {
        Commands commands = new Commands(root);

        Commands.Ended search =
                commands.run(
                        "search",
                        "--deadline",
                        "20s",
                        "--fail-fast",
                        "--time-limit",
                        "5s",
                        "--bug",
                        "C6");
        assertThat(search.status()).as("%s", search).isOne();

        Commands.Ended replay = commands.run("replay", "--budget", "5h", "--deadline", "60s");
        assertThat(replay.out()).as("%s", replay).contains("CAME BACK");
    }

    @Test
    void aDeadlineInWhichNothingFitsIsRefused() {
        for (String command : List.of("search", "replay")) {
            Commands.Ended ended = new Commands(root).run(command, "--deadline", "1s");

            assertThat(ended.status()).isEqualTo(254);
            assertThat(ended.err()).containsIgnoringWhitespaces("5s to a year");
        }
    }
}
