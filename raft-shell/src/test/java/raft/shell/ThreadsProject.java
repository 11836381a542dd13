package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.docker.engine.FaultTools;
import raft.harness.real.netns.Namespaces;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A project with a copy of the Raft with threads and TCP, which a test may edit. */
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
        return CommandRun.start(
                project.resolve("said"),
                project,
                variables,
                Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toList());
    }

    String run(int status, String line, String... more) throws Exception {
        CommandRun command = start(line, more);
        assertThat(command.awaitEnd(CommandRun.SEARCH_MINUTES))
                .as(command.said())
                .isEqualTo(status);
        return command.said().replaceAll("\\s+", " ");
    }
}
