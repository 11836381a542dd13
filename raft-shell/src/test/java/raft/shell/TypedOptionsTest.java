package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The file raft.options as people type it. */
@Tag("packaged")
@Tag("slow")
final class TypedOptionsTest {
    @TempDir private Path project;
    @TempDir private Path home;

    private Commands.Ended raft(String options, String command) throws Exception {
        Files.writeString(project.resolve("raft.options"), options);
        return Commands.inFolder(project, command);
    }

    private Commands.Ended raftWithHome(String options, String command) throws Exception {
        Files.writeString(project.resolve("raft.options"), options);
        List<String> environment =
                List.of("HOME=" + home, "JAVA_HOME=" + System.getProperty("java.home"));
        CommandRun run = CommandRun.start(home, project, environment, List.of(command.split(" ")));
        return new Commands.Ended(run.awaitEnd(), run.out(), run.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "–nodes 3 | raft.options:4: '–nodes' begins with a long dash; write --nodes",
                "--time_limit 3 | raft.options:4: '--time_limit' is not an option",
                "nodes 3 | raft.options:4: 'nodes' is not an option",
                "--nods 3 | raft.options:4: 'test' has no option --nods",
                "--nodes three | raft.options:4: Invalid value for option '--nodes'",
                "--rate 6 | raft.options:2 and raft.options:4: option '--rate'",
                "--bin \"node | raft.options:4: the quote \" is not closed"
            })
    void mistakeIsNamedWithItsLine(String line, String message) throws Exception {
        Commands.Ended ended = raft("# mine\r\n--rate \\\r\n 5\r\n" + line, "test");

        assertThat(ended.status()).isEqualTo(254);
        assertThat(ended.err()).contains(message);
    }

    @Test
    void mistakeOnTheCommandLineIsNotBlamedOnTheFile() throws Exception {
        assertThat(raft("--nodes 3", "test --nodes three").err()).startsWith("raft: Invalid value");
    }

    @Test
    void searchRunsAndWarnsOfEachMistakeThatItIgnores() throws Exception {
        String options = "--node 3\n--wave durability\n--rate 5\n—nodes 3\n--store $RUNS";

        Commands.Ended ended = raft(options, "search --count 1 --time-limit 5");

        assertThat(ended.status()).as(ended.err()).isZero();
        assertThat(ended.err())
                .contains("this command ignores --node in line 1")
                .containsOnlyOnce("raft.options:2: --wave is ignored")
                .contains("raft.options:4: '—nodes' begins with a long dash")
                .contains("raft.options:5: only ~ and $HOME are expanded")
                .doesNotContain("--rate is ignored");
    }

    @ParameterizedTest
    @CsvSource({
        "--store ~/runs, test",
        "--store $HOME/runs, test",
        "'', test --store=${HOME}/runs"
    })
    void pathMayBeginWithTheHomeFolder(String option, String command) throws Exception {
        raftWithHome("--cluster sim --faults none --time-limit 1s " + option, command);

        assertThat(home.resolve("runs/latest/results.json")).exists();
        assertThat(project.toFile().list()).containsExactly("raft.options");
    }
}
