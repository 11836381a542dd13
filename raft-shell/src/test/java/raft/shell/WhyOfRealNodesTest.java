package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.plan.PlanFile;
import raft.harness.real.netns.Namespaces;
import raft.harness.support.files.FileTools;
import raft.testing.NeedsPrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests what the lab says about real processes that hang, die at the start, or break a rule. */
@Tag("containers")
@NeedsPrograms({"python3", "gcc"})
final class WhyOfRealNodesTest {
    private static final Path BENCH = CommandRun.HOME.resolve("raft-shell/bench");

    @TempDir private Path folder;

    @BeforeAll
    static void namespacesAreAllowed() {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
    }

    /** Runs the Raft with threads, with pairs of old and new text. */
    private Commands.Ended run(String command, String... edits) throws IOException {
        String node = Files.readString(BENCH.resolve("threads/node.py"));
        for (int i = 0; i < edits.length; i += 2) {
            assertThat(node).containsOnlyOnce(edits[i]);
            node = node.replace(edits[i], edits[i + 1]);
        }
        Path project = Files.createDirectories(folder.resolve("project"));
        Files.writeString(project.resolve("node.py"), node);
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(
                List.of(
                        "--nodes=3",
                        "--port={8000+index}",
                        "--workdir=" + project,
                        "--run=python3 node.py {index} {count}",
                        "--client=python3 " + BENCH.resolve("sockets/client.py")));
        return new Commands(folder.resolve("runs")).run(words.toArray(String[]::new));
    }

    @Test
    void anExceptionAtTheStartIsNotBlamedOnTheSetUp() throws IOException {
        Commands.Ended test =
                run(
                        "test --startup 5s",
                        "    threading.excepthook = crash\n",
                        "",
                        "words = line.split()",
                        "words = line.splt()");

        assertThat(test.out())
                .containsPattern("ERROR: n. threw in node.py:\\d+.*AttributeError")
                .doesNotContain("--timeout", "--startup");
    }

    @Test
    @Tag("nightly")
    void aDeadlockLeadsToItsLine() throws IOException {
        Commands.Ended search =
                run(
                        "search --budget 10m --fail-fast --no-shrink",
                        "self.progress.notify_all()\n        self.role = FOLLOWER",
                        "self.lock.acquire()\n        self.role = FOLLOWER");

        assertThat(search.out())
                .containsIgnoringWhitespaces(
                        "which is silent",
                        "become_follower() waits for a lock, and seems to hold one");
    }

    @Test
    @Tag("nightly")
    void theFindingOfASearchComesBackInAReplay() throws IOException {
        String[] bug = {
            "            self.become_follower()\n\n    def become",
            "            self.role = LEADER if self.role == LEADER else FOLLOWER\n\n    def become"
        };
        Commands.Ended search;
        int triesLeft = 10;
        // A busy machine can depose a leader before the first fault. Such a finding has no plan.
        do {
            FileTools.deleteTree(Files.createDirectories(folder.resolve("runs")));
            search = run("search --budget 10m --fail-fast --no-shrink", bug);
        } while (PlanFile.nodeCount(folder.resolve("runs/latest/plan.json")) == 0
                && --triesLeft > 0);
        assertThat(search.out())
                .containsIgnoringWhitespaces("never asked for votes", "raft replay");
        try (Stream<Path> searches = Files.list(folder.resolve("runs/sim-seeds"))) {
            assertThat(
                            new Commands(folder)
                                    .run("why", searches.toList().getFirst().toString())
                                    .out())
                    .containsIgnoringWhitespaces("must step down", "raft replay");
        }
        Commands.Ended again =
                new Commands(folder.resolve("runs")).run("replay", "--budget", "10m");
        assertThat(again.status()).as("%s", again).isOne();
        assertThat(again.out()).contains("CAME BACK");
    }
}
