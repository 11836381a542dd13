package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.real.netns.Namespaces;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

@Tag("packaged")
@Tag("slow")
@NeedsPrograms("python3")
final class ShellOutputTest {
    @Test
    void aSecretOfSeveralLinesIsMasked(@TempDir Path project) throws Exception {
        String problem = Namespaces.problem();
        assumeTrue(problem.isEmpty(), problem);
        Path example = CommandRun.HOME.resolve("examples/sockets");
        for (String name : List.of("client.py", "raft.options")) {
            Files.copy(example.resolve(name), project.resolve(name));
        }
        Files.writeString(
                project.resolve("node.py"),
"""
import os, runpy
print('key:', os.environ['DB_PASSWORD'], flush=True)
runpy.run_path('store.py', run_name='__main__')
""");
        Files.copy(example.resolve("node.py"), project.resolve("store.py"));

        CommandRun shell =
                CommandRun.start(
                        project.resolve("shell"),
                        project,
                        List.of("DB_PASSWORD=first-half\nsecond-half"),
                        List.of("shell", "-c", "up --nodes 1 --env DB_PASSWORD; output n1"));
        var _ = shell.awaitEnd();

        assertThat(shell.said()).contains("key: ***").doesNotContain("first-half", "second-half");
    }
}
