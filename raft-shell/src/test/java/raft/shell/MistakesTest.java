package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tests that the search finds one mistake of each cause, and names it. The benchmark has the
 * others.
 */
final class MistakesTest {
    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "U01, leads term",
        "U05, where n1 had committed",
        "U08, Stale read",
        "U12, Stale read",
        "U13, append_entries had none",
        "P12, No node leads",
        "P13, nextIndex"
    })
    void searchFindsTheMistake(String id, String words) throws IOException {
        String text = Files.readString(CommandRun.HOME.resolve("examples/raft.py"));
        for (JsonNode edit :
                JsonMapper.shared()
                        .readTree(
                                CommandRun.HOME.resolve(
                                        "raft-shell/bench/mistakes/" + id + ".json"))
                        .path("edits")) {
            text = text.replace(edit.path("find").asString(), edit.path("replace").asString());
        }
        Commands.Ended search =
                new Commands(folder.resolve("runs"))
                        .run(
                                "sim",
                                "run",
                                "--bin",
                                "python3 " + Files.writeString(folder.resolve("raft.py"), text),
                                "--count",
                                "200",
                                "--jobs",
                                "1",
                                "--fail-fast",
                                "--no-shrink");
        assertThat(search.status()).as("%s", search).isOne();
        assertThat(search.out()).contains(words);
    }
}
