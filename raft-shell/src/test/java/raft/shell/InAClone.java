package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Base of the tests that type commands into a clone, on a machine without Docker. */
abstract class InAClone {
    @TempDir Path clone;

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
                        "sockets/raft.names",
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

    /** Runs a line in bash, checks its exit status, and returns its output. */
    String run(String line, int status) throws IOException, InterruptedException {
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
