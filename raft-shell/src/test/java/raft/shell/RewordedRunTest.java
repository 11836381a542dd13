package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.harness.explain.report.SavedRun;
import raft.harness.support.files.JsonStrings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** An explanation rests on the data of a run, and not on the lab's sentences in it. */
@Tag("slow")
final class RewordedRunTest {
    private static final List<String> SENTENCES =
            List.of(
                    "action",
                    "words",
                    "finding",
                    "explanation",
                    "reasons",
                    "injectEvidence",
                    "healEvidence");

    /** It names other nodes and faults than the true sentences do. */
    private static final String OTHER_WORDS = "pause [n5, n4, n3, n2, n1]";

    @TempDir private Path root;

    @ParameterizedTest
    @CsvSource({"L1,partition-leader-alone", "P1,kill-leader", "R3,partition-leader-alone"})
    void whyNamesTheSameNodeAndStep(String bug, String faults) throws IOException {
        Path run = failedRun(bug, faults);
        JsonNode before = conclusions(run);
        assertThat(before.path("node").asString()).matches("n\\d");

        edit(run.resolve(SavedRun.RESULTS), RewordedRunTest::reword);
        edit(run.resolve(SavedRun.FAULTS), RewordedRunTest::reword);
        edit(
                run.resolve(SavedRun.HISTORY),
                event -> {
                    if (event.path("process").asString("").equals("nemesis")) {
                        event.putArray("value").add(OTHER_WORDS);
                    }
                });

        assertThat(conclusions(run)).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"L1,partition-leader-alone", "P1,kill-leader"})
    void anOlderRunIsExplainedFromItsSentences(String bug, String faults) throws IOException {
        Path run = failedRun(bug, faults);
        JsonNode before = conclusions(run);

        Files.deleteIfExists(run.resolve(SavedRun.FAULTS));
        edit(
                run.resolve(SavedRun.RESULTS),
                results ->
                        results.path("brokenRules")
                                .forEach(rule ->
                                        ((ObjectNode) rule).put("node", "").remove("nodes")));

        assertThat(conclusions(run)).isEqualTo(before);
    }

    private Path failedRun(String bug, String faults) throws IOException {
        Commands.Ended test =
                new Commands(root)
                        .run(
                                "test",
                                "--cluster=sim",
                                "--bug=" + bug,
                                "--faults=" + faults,
                                "--time-limit=20s",
                                "--rate=100",
                                "--seed=1",
                                "--test-count=20");
        assertThat(test.status()).as("%s", test).isOne();
        return root.resolve("latest").toRealPath();
    }

    /** Returns the step without its quotation, and what the faults had done to its node. */
    private JsonNode conclusions(Path run) {
        JsonNode diagnosis =
                JsonMapper.shared()
                        .readTree(
                                new Commands(root)
                                        .run("why", run.toString(), "--output=json")
                                        .out())
                        .path("diagnosis");
        return ((ObjectNode) diagnosis.get("step"))
                .without("words")
                .set("situation", diagnosis.get("situation"));
    }

    private static void reword(JsonNode json) {
        json.forEach(RewordedRunTest::reword);
        for (String field : SENTENCES) {
            if (json instanceof ObjectNode object && object.has(field)) {
                object.set(field, JsonStrings.map(object.get(field), _ -> OTHER_WORDS));
            }
        }
    }

    private static void edit(Path file, Consumer<ObjectNode> change) throws IOException {
        if (Files.exists(file)) {
            List<ObjectNode> all =
                    JsonMapper.shared()
                            .readerFor(ObjectNode.class)
                            .<ObjectNode>readValues(Files.readString(file))
                            .readAll();
            all.forEach(change);
            Files.write(file, all.stream().map(ObjectNode::toString).toList());
        }
    }
}
