package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.checker.history.HistoryReader;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Watches a test that runs in another process with {@code ./raft watch}, then interrupts it. */
@Tag("containers")
@Tag("terminal")
final class WatchContainerTerminalTest {
    @TempDir Path folder;

    @BeforeAll
    static void thereAreATerminalAndAnEngine() {
        Tmux.assumeThere();
        CommandRun.requireContainers();
    }

    @Test
    @Tag("nightly")
    void watchingDoesNotDisturbARunAndAnInterruptKeepsWhatWasRecorded() throws Exception {
        CommandRun test =
                CommandRun.test(
                        folder,
                        List.of(),
                        "--cluster",
                        "docker",
                        "--nodes",
                        "3",
                        "--faults",
                        "none",
                        "--time-limit",
                        "10m",
                        "--rate",
                        "50");
        test.await("requests", () -> test.history().lines().count() > 100);
        assertThat(test.containers()).isNotEmpty();
        try (Tmux terminal = new Tmux()) {
            terminal.start(100, Map.of(), "watch", test.runId());
            terminal.await(
                    screen -> screen.contains("LEADER") && screen.contains("follower"),
                    "the nodes' roles");
            terminal.await(
                    screen -> screen.matches("(?s).*requests +[1-9][0-9]*/s ok.*"),
                    "the requests of the other process");
            terminal.press("k");
            terminal.await("can inject faults or run 'why'");
            terminal.press("q");
            terminal.await("LEFT 0");
            long before = successes(test);
            test.await("more successful requests", () -> successes(test) > before + 20);
            assertThat(test.history()).as("the key k injected no fault").doesNotContain("nemesis");
        } finally {
            test.interrupt();
            test.awaitEnd();
        }
        assertThat(test.awaitEnd()).as(test.err()).isEqualTo(255);
        Path saved = test.runFolder();
        assertThat(HistoryReader.read(saved.resolve("history.jsonl")).events())
                .hasSizeGreaterThan(100);
        JsonNode results = JsonMapper.shared().readTree(saved.resolve("results.json"));
        assertThat(results.get("verdict").asString()).isEqualTo("error");
        assertThat(results.get("linearizability").asString()).isEqualTo("valid");
        assertThat(test.containers()).isEmpty();
    }

    private static long successes(CommandRun test) {
        return test.history().lines().filter(line -> line.contains("\"type\":\"ok\"")).count();
    }
}
