package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.SavedRun;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.netns.Namespaces;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A project with a copy of the Raft with threads and TCP, which a test may edit. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
abstract class ThreadsProject {
    static final String SAME = "This replay has the same history and messages";

    static final String MAIN = "def main() -> None:\n";

    @TempDir Path project;

    List<String> variables = List.of();

    @BeforeEach
    void copyExample() throws IOException {
        assumeTrue(FaultTools.hasScheduler(), "virtual time needs Linux on x86-64 or arm64");
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path bench = CommandRun.HOME.resolve("raft-shell/bench");
        Files.copy(bench.resolve("threads/node.py"), project.resolve("node.py"));
        Files.copy(bench.resolve("sockets/client.py"), project.resolve("client.py"));
        Files.writeString(
                project.resolve("raft.options"),
                """
                --run 'python3 node.py {index} {count}' --port '{8000+index}'
                --client 'python3 client.py' --nodes 3 --rate 30 --concurrency 6
                """);
    }

    void edit(String old, String fresh) throws IOException {
        Path node = project.resolve("node.py");
        assertThat(node).content().containsOnlyOnce(old);
        Files.writeString(node, Files.readString(node).replace(old, fresh));
    }

    CommandRun start(String line, String... more) throws IOException {
        return CommandRun.start(project.resolve("said"), project, variables, words(line, more));
    }

    /** Runs a command to its end. It gets a process of its own only if it has variables. */
    Commands.Ended ended(String line, String... more) throws Exception {
        if (variables.isEmpty()) {
            return Commands.inFolder(project, words(line, more));
        }
        CommandRun command = start(line, more);
        return new Commands.Ended(
                command.awaitEnd(CommandRun.SEARCH_MINUTES), command.out(), command.err());
    }

    String run(int status, String line, String... more) throws Exception {
        Commands.Ended command = ended(line, more);
        assertThat(command.status()).as(command.said()).isEqualTo(status);
        return command.said().replaceAll("\\s+", " ");
    }

    private static List<String> words(String line, String... more) {
        return Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toList();
    }

    /** Replaces the Raft with a store on one node, whose runs cost a fifth as much. */
    void useOneNode() throws IOException {
        Files.copy(
                OneNodeProject.STORES.resolve("node.py"),
                project.resolve("node.py"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.writeString(
                project.resolve("raft.options"),
                "--run 'python3 -S node.py' --port 8000 --client 'python3 client.py' --nodes 1");
    }

    /** Without a count of its failures, a finding needs twice as many runs to be FIXED. */
    static void countAsFrequent(Path run) throws IOException {
        Path plan = run.resolve(SavedRun.PLAN);
        JsonNode saved = JsonMapper.shared().readTree(plan);
        if (saved.at("/recording/rate/failures").asInt() < 2) {
            saved.withObject("/recording/rate").put("failures", 10).put("runs", 10);
            Files.writeString(plan, saved.toString());
        }
    }
}
