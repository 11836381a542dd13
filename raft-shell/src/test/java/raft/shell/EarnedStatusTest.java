package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import raft.harness.support.files.FileTools;
import raft.shell.command.OwnProcess;
import raft.testing.NeedsPrograms;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A store on one node with two troubles at once. Neither may hide the other. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class EarnedStatusTest extends ThreadsProject {

    private static final String TEST =
            "test --virtual-time --faults none --rate 100 --seed 1 --time-limit ";
    private static final String ANSWERS = "    if kind == \"get\":\n";
    private static final String STALE_READ =
            "if kind == \"get\" and 90 < count < 120 and key in older: return older[key]";
    private static final String CRASH =
            "if count == 400: print(\"fatal: no index\", flush=True), os._exit(3)";

    private String intact;

    /** The mistakes come after a count of requests. */
    @BeforeEach
    void prepareMistakes() throws IOException {
        useOneNode();
        edit("values = {}\n", "values, older, count = {}, {}, 0\n");
        String writes = "values[key] = more[-1]";
        edit(writes, "older[key] = values.get(key, \"\"); " + writes);
        edit(ANSWERS, "    global count\n    count += 1\n" + ANSWERS);
        intact = Files.readString(project.resolve("node.py"));
    }

    private void make(String... mistakes) throws IOException {
        String lines = String.join("\n", mistakes).indent(4);
        Files.writeString(project.resolve("node.py"), intact.replace(ANSWERS, lines + ANSWERS));
    }

    @Test
    void aFullDiskExcusesOnlyWhatItCanCause() throws Exception {
        String fills = "if count == 220: open(\"big\", \"wb\").write(bytes(20 << 20))";
        String command = TEST + "3s --disk-size 8m --log-failure Error";
        make(STALE_READ, fills);
        assertThat(run(1, command)).contains("Stale read", "met a limit of the lab");
        make("if count == 70: print(\"Error\", flush=True)", fills);
        run(1, command);
        make(fills);
        assertThat(run(255, command)).contains("ERROR: n1 met a limit of the lab");
    }

    @Test
    void anAcceptedStaleReadHidesNoCrashAndBlocksNoReplay() throws Exception {
        make(STALE_READ);
        run(1, TEST + "2s");
        make(STALE_READ, "pass # A changed program is not shrunk.");
        run(0, "findings accept --reason open");
        assertThat(run(0, TEST + "2s")).contains("VALID: the test found only accepted findings.");

        make(STALE_READ, CRASH);
        assertThat(run(1, TEST + "5s")).contains("n1 ended by itself");
        String crashed = project.resolve("histories/latest").toRealPath().toString();
        assertThat(run(1, "replay", crashed)).contains(SAME, "CAME BACK");

        make(STALE_READ);
        assertThat(run(2, "replay --budget 1ms", crashed))
                .contains("Accepted: stale-read", "1 occasion shows no fix");
        FileTools.deleteTree(project.resolve("raft-findings"));
        assertThat(run(1, "replay --budget 1ms", crashed))
                .contains("findings accept", "--waive fresh-reads");
        Files.writeString(
                project.resolve("raft.options"),
                "\n--waive fresh-reads\n",
                StandardOpenOption.APPEND);
        assertThat(run(2, "replay --budget 1ms", crashed)).contains("1 occasion shows no fix");
    }

    @Test
    void aStallIsAViolationWithAnyFaultsAndNeedsACauseToBeAccepted() throws Exception {
        make("if kind != \"get\" and count > 60: return \"not leader\"");
        assertThat(run(1, TEST + "1s")).contains("The cluster has stalled");
        make("pass");
        assertThat(run(254, "findings accept --reason open")).contains("add --log");
    }

    @Test
    void aCrashInTheTrialOfADeclaredFeatureIsAFinding() throws Exception {
        make("if kind == \"compact\": os._exit(3)");
        Files.writeString(
                project.resolve("client.py"),
                """
                import raftlab
                raftlab.serve(read=lambda node, key: node.ask(f"get {key}"),
                              write=lambda node, key, value: node.ask(f"set {key} {value}"),
                              maintain=lambda node: node.ask("compact"))
                """);

        assertThat(
                        run(
                                1,
                                "search --virtual-time --seed 1 --count 4 --jobs 1 --fail-fast"
                                        + " --no-shrink"))
                .contains("a crash", "maintenance on n1");
    }

    @Test
    void outputThatIsLostIsAnError() throws Exception {
        Process lab =
                new ProcessBuilder(OwnProcess.command(List.of("--help")))
                        .redirectOutput(new File("/dev/full"))
                        .start();

        assertThat(lab.errorReader().readAllAsString()).contains("the output could not be written");
        assertThat(lab.waitFor()).isEqualTo(255);
    }
}
