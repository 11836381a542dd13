package raft.harness.explain.earlier;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;

final class OlderResultsTest {
    private static JsonNode upgraded(String json) {
        ObjectNode results = JsonMapper.shared().readValue(json, ObjectNode.class);
        OlderResults.upgrade(results, Path.of("no-history"));
        return results;
    }

    @Test
    void eventsOfACounterexampleComeFromItsLines() {
        JsonNode results =
                upgraded(
                        """
                        {"counterexample": ["   7  1.000 ms  process 0", "…", "12 2.000 ms"]}
                        """);

        assertThat(results.path("counterexampleEvents")).hasToString("[7,12]");
    }

    @Test
    void brokenRuleComesFromAReason() {
        JsonNode results =
                upgraded(
                        """
                        {"verdict": "violation", "reasons": ["1.500000 s, event 9: log: n1: a gap"]}
                        """);

        JsonNode broken = results.path("brokenRules").path(0);
        assertThat(broken.path("rule").asString()).isEqualTo("log");
        assertThat(broken.path("millis").asLong()).isEqualTo(1500);
        assertThat(broken.path("finding").asString()).isEqualTo("n1: a gap");
    }

    @Test
    void sentencesOfTodaysResultsAreNotRead() {
        String today =
                """
                {"counterexample": ["7 read"], "counterexampleEvents": [3],
                 "brokenRules": [{"rule": "log", "words": "log: one", "finding": "another", "nodes": []}]}
                """;

        assertThat(upgraded(today)).isEqualTo(JsonMapper.shared().readTree(today));
    }
}
