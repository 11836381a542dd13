package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.SavedRun;
import raft.harness.plan.Simulation;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;

/** A scenario of another simulation is a regression test for the user's program. */
@NeedsPrograms("python3")
@Tag("slow")
final class RegressionScenarioTest {
    private static final Path RELEASE = Releases.FOLDER.resolve("51923053");

    @TempDir Path folder;

    private final StringWriter out = new StringWriter();
    private Path scenario = Path.of("");
    private Path program = Path.of("");

    @BeforeEach
    void saveTheFailure() throws IOException {
        program = Files.copy(RELEASE.resolve("careless.py.txt"), folder.resolve("node.py"));
        scenario = Files.copy(RELEASE.resolve("scenario-storm.json"), folder.resolve("old.json"));
        FileTime yesterday = FileTime.from(Instant.now().minusSeconds(86_400));
        Files.setLastModifiedTime(program, yesterday);
        Files.setLastModifiedTime(scenario, yesterday);
    }

    /** {@link SavedFailureTableTest} goes on until a fix is confirmed. */
    @Test
    void theCorrectedProgramPassesButOnePassIsNoFix() throws IOException {
        correct();

        int status =
                run("replay", scenario.toString(), "--store", folder.toString(), "--budget", "1ms");

        assertThat(status).isEqualTo(2);
        assertThat(out.toString()).contains("NOT SHOWN: the program has changed, but 1 occasion");
        assertThat(new SavedRun(folder.resolve("latest")).results().verdict()).isEqualTo("valid");
    }

    /** The edited scenario stands for a simulation that misses the bug: one node never votes. */
    @Tag("nightly")
    @Test
    void unchangedProgramIsNeverValid() throws IOException {
        String small = folder.resolve("small.json").toString();
        assertThat(
                        run(
                                "shrink",
                                scenario.toString(),
                                "--budget",
                                "1",
                                "--file",
                                small,
                                "--store",
                                folder.toString()))
                .isOne();
        Files.writeString(
                scenario,
                Files.readString(Path.of(small))
                        .replace(Simulation.name(), "0000abcd")
                        .replace("\"nodeCount\" : 3", "\"nodeCount\" : 1")
                        .replaceFirst(
                                "(?s)\"faults\" : \\[.*", "\"faults\" : [ ], \"script\" : [ ] }"));
        Files.setLastModifiedTime(program, FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(test()).as("%s", out).isEqualTo(2);
        assertThat(out.toString()).doesNotContain("FIXED");

        correct();
        assertThat(test()).as("%s", out).isZero();
    }

    private void correct() throws IOException {
        Files.writeString(
                program,
                Files.readString(program)
                        .replace("in (None, source)\n", "in (None, source) and fresh\n"));
    }

    private int test() {
        return run("replay", scenario.toString(), "--store", folder.toString());
    }

    private int run(String... words) {
        String[] all = Arrays.copyOf(words, words.length + 1);
        all[words.length] = "--bin=python3 " + program;
        out.getBuffer().setLength(0);
        return Commands.execute(out, out, all);
    }
}
