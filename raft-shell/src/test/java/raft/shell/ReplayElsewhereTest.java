package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.support.files.FileTools;
import raft.testing.NeedsPrograms;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A finding in virtual time travels to a copy of its project, and to another environment. */
@Tag("containers") // Like containers, namespaces need the built lab.
@NeedsPrograms({"python3", "gcc"})
final class ReplayElsewhereTest extends ThreadsProject {

    private static final String SECRET = "a-secret-of-the-first-machine";
    private static final String TEST =
            "test --virtual-time --seed 1 --faults partition-leader-alone --rate 40 --concurrency"
                    + " 14 --timeout 200ms --time-limit 3s --no-self-test";

    @TempDir private Path elsewhere;

    /**
     * As a collector of garbage does, the node lets its path and the size of its environment decide
     * its timing.
     */
    @BeforeEach
    void plantBug() throws IOException {
        edit("confirmed >= self.majority", "confirmed >= int(os.environ.get('CONFIRMATIONS', 0))");
        edit(
                MAIN,
                MAIN
                        + "    time.sleep((len(os.getcwd()) + sum(len(k + v) for k, v in"
                        + " os.environ.items())) % 997 / 1e4)\n");
    }

    private Path moveToCopy() throws IOException {
        Path first = project;
        project = elsewhere.resolve("a longer path/on the laptop");
        FileTools.copyTree(
                first.resolve("histories/latest").toRealPath(), project.resolve("download"));
        for (String name : List.of("node.py", "client.py", "raft.options")) {
            Files.copy(first.resolve(name), project.resolve(name));
        }
        return first;
    }

    @Test
    void aFindingRepeatsInACopyWithOtherVariables() throws Exception {
        variables = List.of("ONLY_IN_CI=" + SECRET, "BOTH=short");
        run(1, TEST);
        Files.copy(project.resolve("histories/latest/plan.json"), elsewhere.resolve("kept.json"));
        FileTools.deleteTree(moveToCopy());
        variables = List.of("ONLY_ON_THE_LAPTOP=1", "BOTH=much longer");

        assertThat(run(1, "replay download"))
                .contains(SAME, "differs in ONLY_IN_CI", "CAME BACK: in exactly the original run.");
        assertThat(run(1, "replay", elsewhere.resolve("kept.json").toString()))
                .contains("CAME BACK: in exactly the original run.");
        assertThat(run(1, "why")).contains("Stale read");
        try (Stream<Path> files = Files.walk(project)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file ->
                            assertThat(file)
                                    .content(StandardCharsets.ISO_8859_1)
                                    .doesNotContain(SECRET));
        }
    }

    /** Neither folder exists here, and the nodes cannot create them. */
    @Test
    @Tag("nightly")
    void aFindingRepeatsWithThePathsOfAnotherMachine() throws Exception {
        edit(
                MAIN,
                MAIN
                        + "    print('in', os.getcwd(), os.environ['HOME'],"
                        + " os.path.isdir(os.environ['HOME']), os.getuid())\n");
        edit(
                "len(os.getcwd()) + sum(len(k + v) for k, v in os.environ.items())",
                "os.getcwd() == '%s' or os.getcwd() == '/builds/store'"
                        .formatted(project.toRealPath()));

        run(1, TEST);
        Path plan = project.resolve("histories/latest/plan.json").toRealPath();
        JsonNode saved = JsonMapper.shared().readTree(plan);
        saved.withObject("/recording/environment")
                .put("folder", "/builds/store")
                .put("ids", "4711:4711")
                .withObjectProperty("values")
                .put("HOME", "/runner/home");
        saved.withObject("/recording/environment/lengths").put("HOME", "/runner/home".length());
        Files.writeString(plan, saved.toString());
        moveToCopy();

        assertThat(run(1, "replay download")).contains("CAME BACK: in exactly the original run.");
        assertThat(project.resolve("histories/latest/nodes/n1/node.log"))
                .content()
                .contains("in /builds/store /runner/home True 4711");
    }

    @Test
    @Tag("nightly")
    void aReplayInAFixedCopyTestsTheCopyAndNamesCodeOutside() throws Exception {
        run(1, TEST + " --env LOG=debug");
        Path first = moveToCopy();
        edit("int(os.environ.get('CONFIRMATIONS', 0))", "self.majority");

        assertThat(run(2, "replay download --budget 1s"))
                .contains("NOT SHOWN: node.py has changed", "The first different message")
                .doesNotContain("outside your project");
        assertThat(run(2, "replay --budget 1s"))
                .as("the latest run stands for the finding")
                .contains("looking for a stale read");

        project = Files.createDirectory(elsewhere.resolve("another project"));
        assertThat(run(1, "replay --store runs", first.resolve("histories/latest").toString()))
                .contains("starts code outside your project: " + first);
    }

    @Test
    @Tag("nightly")
    void aVariableThatTheNodeNeedsReachesItAndIsNamedIfItIsMissing() throws Exception {
        edit(
                "os.environ.get('CONFIRMATIONS', 0)",
                "0 if os.environ.get('READS') == 'local' else self.majority");
        variables = List.of("READS=local");
        run(1, TEST);
        variables = List.of();

        assertThat(run(2, "replay --budget 1s"))
                .contains("another value of READS", "DIVERGED: ")
                .containsPattern("first different message is number \\d+ .*its field \"");
    }
}
