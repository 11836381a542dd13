package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.search.CampaignFolder;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.SimRun;
import raft.shell.live.Session;
import raft.shell.subject.ProgramOptions;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A replay is the same run as its original, or the lab says that it is not. */
@Timeout(300)
@NeedsPrograms("python3")
@Tag("slow")
final class SameRunTest {
    private static final Path RAFT = CommandRun.HOME.resolve("examples/raft.py");
    private static final Path QUORUM = CommandRun.HOME.resolve("examples/quorum/quorum.js");
    private static final String OTHER_RUN = "This replay is not the original run";
    private static final String STORY = "First wrong step: ";

    @TempDir private Path root;

    @Test
    void searchWhyAndShellHaveTheSameDigest() throws Exception {
        for (long seed : new long[] {1, 2}) {
            assertSameDigest(RAFT.toString(), seed, 2);
        }
    }

    @Tag("nightly")
    @Timeout(3600)
    @ParameterizedTest
    @CsvSource({
        "report=full, 1, 100",
        "bug=S4, 5, 14",
        "bug=R1, 5, 14",
        "bug=D3, 5, 14",
        "bug=C1, 24, 33",
        "bug=C9, 1, 10"
    })
    @NeedsPrograms("node")
    void searchWhyAndShellHaveTheSameDigestForARaftWithSnapshots(
            String variant, long first, long last) throws Exception {

        for (long seed = first; seed <= last; seed++) {
            assertSameDigest("node " + QUORUM + " " + variant, seed, 5);
        }
    }

    private void assertSameDigest(String bin, long seed, int seconds) throws Exception {
        ProgramOptions options = new ProgramOptions();
        options.setDefault(bin);
        ProgramRuns runs = options.runs(null);
        var scenario = runs.scenario(seed, 0, seconds * 1000L, "register");
        SimRun.Result searched = SimRun.run(scenario, runs.code(), null);
        Path file = root.resolve("searched.json");
        ScenarioFile.write(file, scenario, Showed.of(searched, options.with(null)));

        Commands.Ended why = new Commands(root).run("why", file.toString(), "--trust");
        assertThat(why.out())
                .as("seed %d: %s", seed, why.err())
                .contains("digest %016x".formatted(searched.digest()))
                .doesNotContain(OTHER_RUN);

        List<String> lines =
                shell(
                                "load %d --time-limit %ds --bin '%s'; goto violation; goto %d --output json"
                                        .formatted(seed, seconds, bin, searched.eventCount()))
                        .lines()
                        .toList();
        JsonNode place = JsonMapper.shared().readTree(lines.getLast());
        assertThat(place.path("digest").asString())
                .as("seed %d", seed)
                .isEqualTo(Long.toHexString(searched.digest()));
    }

    @Test
    @Tag("nightly")
    void whyExplainsAShrunkFileWithoutFurtherOptions() {
        String file = root.resolve("small.json").toString();
        StringWriter out = new StringWriter();
        String shrink =
                "shrink 1 --time-limit 5s --bug C6 --budget 1s --store " + root + " --file " + file;
        assertThat(Commands.execute(out, out, shrink.split(" "))).as("%s", out).isOne();

        Commands.Ended why = new Commands(root).run("why", file);

        assertThat(why.status()).as(why.err()).isOne();
        assertThat(why.out()).contains("replay " + file, STORY).doesNotContain(OTHER_RUN);
        assertThat(shell("load " + file))
                .containsIgnoringWhitespaces(OTHER_RUN, "so use --bug C6 to repeat it");
    }

    @Test
    void whyTellsNoStoryOfASearchWithoutItsRunAfterTheProgramHasChanged() throws IOException {
        String bin = votingTwice("300").toString();
        Commands commands = new Commands(root);
        Commands.Ended search = commands.run("search", "--bin", bin, "--count", "1", "--no-shrink");
        assertThat(search.status()).as(search.out()).isOne();
        FileTools.deleteTree(root.resolve("register"));
        assertThat(commands.run("why").out()).contains(STORY).doesNotContain(OTHER_RUN);

        var _ = votingTwice("301");

        Commands.Ended why = commands.run("why");
        assertThat(why.status()).isOne();
        assertThat(why.out())
                .containsIgnoringWhitespaces(OTHER_RUN, "has changed", "The search found:")
                .doesNotContain(STORY);
        assertThat(shell("load " + CampaignFolder.newestFailure(root).testCase() + " --bin " + bin))
                .containsIgnoringWhitespaces(OTHER_RUN);
    }

    @Test
    void whyExplainsARecordedTestAfterTheProgramHasChanged() throws IOException {
        String bin = votingTwice("300").toString();
        Commands commands = new Commands(root);
        assertThat(commands.run("test", "--bin", bin, "--seed", "1", "--time-limit", "3s").status())
                .isOne();
        assertThat(commands.run("why").out()).contains(STORY).doesNotContain(OTHER_RUN);

        var _ = votingTwice("301");

        Commands.Ended why = commands.run("why");
        assertThat(why.status()).isOne();
        assertThat(why.out()).contains(STORY).doesNotContain(OTHER_RUN);
    }

    /** Writes a Raft whose followers vote again in the term of their leader. */
    private Path votingTwice(String electionMillis) throws IOException {
        String follows = "self.role, self.leader = \"follower\", source";
        String text = Files.readString(RAFT);
        assertThat(text).contains(follows, "= 50, 300");
        Path program =
                Files.writeString(
                        root.resolve("wrong.py"),
                        text.replace(follows, follows + "; self.vote = self.me")
                                .replace("= 50, 300", "= 50, " + electionMillis));
        return Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    }

    /** Runs a line of the shell, which must succeed, and returns its output. */
    private String shell(String line) {
        StringWriter out = new StringWriter();
        try (Session session = new Session(root, _ -> {})) {
            PrintWriter both = new PrintWriter(out, true);
            assertThat(Verbs.engine(session, both, both).line(line))
                    .as("%s: %s", line, out)
                    .isZero();
        }
        return out.toString();
    }
}
