package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs the commands of the README and the examples of docs/programs.md as they are printed, on a
 * machine without Docker. The slow ones run only at night; {@code DocumentsTest} parses them with
 * each change.
 */
@Tag("packaged")
final class ReadmeTest {
    private static final String FIRST = "./raft test";
    private static final String DOCTOR = "./raft doctor";
    private static final String BUG = "./raft test --bug L1 --faults partition-leader-alone";
    private static final String WHY = "./raft why";
    private static final String STORE =
            "./raft test --bin examples/store.py --nodes 3 --time-limit 5s";
    private static final String RAFT = "./raft test --bin examples/raft.py --time-limit 10s";
    private static final String SEARCH = "./raft search --bin examples/raft.py --count 100";
    private static final String SOCKETS = "(cd examples/sockets && ../../raft test)";

    /** It would run this test again. */
    private static final List<String> ONLY_PARSED = List.of("./raft dev verify");

    @TempDir private Path clone;

    /** The empty options file keeps the runs out of the real project. */
    @BeforeEach
    void imitateAClone() throws IOException {
        Files.createSymbolicLink(clone.resolve("raft"), CommandRun.HOME.resolve("raft"));
        Files.writeString(clone.resolve("raft.options"), "");
        Files.createDirectories(clone.resolve("examples/sockets"));
        for (String name :
                List.of(
                        "raft.py",
                        "store.py",
                        "sockets/node.py",
                        "sockets/client.py",
                        "sockets/raft.options")) {
            Files.copy(
                    CommandRun.HOME.resolve("examples").resolve(name),
                    clone.resolve("examples").resolve(name));
        }
    }

    /** JUnit warns about a link that leaves its temporary folder. */
    @AfterEach
    void removeLink() throws IOException {
        Files.delete(clone.resolve("raft"));
    }

    @Test
    void everyCommandOfTheReadmeIsInThisTest() throws IOException {
        Stream<String> printed =
                Pattern.compile("(?ms)^```\\w*$(.*?)^```$")
                        .matcher(Files.readString(CommandRun.HOME.resolve("README.md")))
                        .results()
                        .flatMap(block -> block.group(1).lines())
                        .filter(line -> line.contains("./raft"))
                        .map(line -> line.replaceAll("^\\$ | +# .*", ""));
        assertThat(printed.filter(line -> !ONLY_PARSED.contains(line)))
                .containsExactlyInAnyOrder(FIRST, BUG, WHY, SOCKETS);
        assertThat(CommandRun.HOME.resolve("docs/programs.md"))
                .content()
                .contains(STORE, RAFT, SEARCH);
    }

    @Test
    @Tag("nightly")
    void theFirstTestIsValid() throws Exception {
        assertThat(run(FIRST, 0)).contains("5 simulated nodes", "VALID");
    }

    @Test
    @Tag("nightly")
    void thePlantedBugIsFoundAndExplained() throws Exception {
        assertThat(run(BUG, 1)).contains("VIOLATION");
        assertThat(run(WHY, 1)).contains("partition-leader-alone", "as leader");
    }

    @Test
    @NeedsPrograms("python3")
    void nodesThatNeverTalkGiveAViolation() throws Exception {
        assertThat(run(STORE, 1)).contains("VIOLATION: the history is not linearizable");
    }

    @Test
    @Tag("nightly")
    @NeedsPrograms("python3")
    void theRaftInPythonIsValid() throws Exception {
        assertThat(run(RAFT, 0)).contains("VALID");
        assertThat(run(SEARCH, 0)).contains("100");
    }

    @Test
    @Tag("nightly")
    @NeedsPrograms({"python3", "gcc"})
    void theRaftWithSocketsIsValid() throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        assertThat(run(SOCKETS, 0)).contains("VALID");
    }

    @Test
    void doctorSaysThatDockerIsMissing() throws Exception {
        assertThat(run(DOCTOR, 255)).contains("no Docker engine", "to fix: ");
    }

    /** Runs a line in bash, checks its exit status, and returns its output. */
    private String run(String line, int status) throws IOException, InterruptedException {
        Path output = clone.resolve("output.txt");
        ProcessBuilder builder =
                new ProcessBuilder("bash", "-c", line)
                        .directory(clone.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("RAFT_NO_BUILD", "1");
        builder.environment().put("DOCKER_HOST", "unix://" + clone.resolve("no-engine"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("%s ends", line).isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
        }
        String said = Files.readString(output);
        assertThat(process.exitValue()).as("%s%n%s", line, said).isEqualTo(status);
        return said;
    }
}
