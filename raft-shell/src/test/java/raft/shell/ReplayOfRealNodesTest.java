package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.SavedRun;
import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** In a project with sockets, the printed command takes the nodes from the project's file. */
@Tag("containers") // Like containers, namespaces need real time and the built lab.
@NeedsPrograms({"python3", "gcc"})
final class ReplayOfRealNodesTest {
    private static final String OPTIONS =
            """
            --run 'python3 node.py {index} {count} %s' --port '{8000+index}'
            --client 'python3 client.py' --env DB_PASSWORD=example-1234 --nodes 3
            """;

    @TempDir private Path project;

    @BeforeEach
    void copyExample() throws IOException {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        for (String name : List.of("node.py", "client.py", "raft.names")) {
            Files.copy(
                    CommandRun.HOME.resolve("examples/sockets").resolve(name),
                    project.resolve(name));
        }
        Files.writeString(project.resolve("raft.options"), OPTIONS.formatted("--stale-reads"));
    }

    private String run(int status, List<String> words) {
        Commands.Ended command = Commands.inFolder(project, words);
        assertThat(command.status()).as(command.said()).isEqualTo(status);
        return command.out();
    }

    private SavedRun latest() {
        return new SavedRun(project.resolve("histories/latest"));
    }

    @Test
    void aTestRepeatsWithItsSecretAndFollowsTheProjectsFile() throws Exception {
        String found =
                run(
                        1,
                        List.of(
                                "test --faults partition-leader-alone --fault-length 1s --time-limit 4s"
                                        .split(" ")));
        List<String> repeat = PrintedCommands.repeats(found).getFirst();
        assertThat(repeat).hasSize(2);
        var finding = latest().results().signatures();

        Files.writeString(
                project.resolve("raft.options"), OPTIONS.formatted("--stale-reads --edited"));
        run(1, repeat);

        assertThat(latest().results().signatures()).isEqualTo(finding);
        assertThat(latest().test().path("source").toString()).contains("--edited", "DB_PASSWORD");
    }

    @Test
    @Tag("nightly")
    void theFindingsOfASearchRepeatFromTheirRunsAndFromCopiesOfTheirPlans() throws Exception {
        Path node = project.resolve("node.py");
        String upToDate = ">= [self.log[-1][\"term\"], len(self.log)]";
        assertThat(node).content().contains(upToDate);
        Files.writeString(node, Files.readString(node).replace(upToDate, ">= []"));
        Files.writeString(project.resolve("raft.options"), OPTIONS.formatted(""));

        String found = run(1, List.of("search", "--fail-fast", "--budget", "2m"));
        Files.copy(project.resolve("histories/latest/plan.json"), project.resolve("kept.json"));

        assertThat(run(1, PrintedCommands.repeats(found).getFirst())).contains("CAME BACK");
        run(1, List.of("replay", "kept.json", "--budget", "2m"));
    }
}
