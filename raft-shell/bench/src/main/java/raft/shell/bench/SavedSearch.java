package raft.shell.bench;

import raft.shell.command.ExitStatus;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files of a search that another process has run.
 *
 * @param figures its campaign.json
 * @param rules the broken rules, the most serious first
 */
record SavedSearch(JsonNode figures, List<String> rules) {
    /**
     * @param store the command's --store, which must hold no other search
     */
    static SavedSearch run(ProcessBuilder command, Path store)
            throws IOException, InterruptedException {
        if (command.start().waitFor() > ExitStatus.UNKNOWN) {
            throw new IOException("the search failed; see " + command.redirectError().file());
        }
        try (Stream<Path> searches = Files.list(store.resolve("sim-seeds"))) {
            Path saved = searches.findAny().orElseThrow();
            JsonMapper json = JsonMapper.shared();
            Path failures = saved.resolve("failures.jsonl");
            List<String> lines = Files.exists(failures) ? Files.readAllLines(failures) : List.of();
            return new SavedSearch(
                    json.readTree(saved.resolve("campaign.json")),
                    lines.stream()
                            .map(line -> json.readTree(line).path("rule").asString())
                            .toList());
        }
    }
}
