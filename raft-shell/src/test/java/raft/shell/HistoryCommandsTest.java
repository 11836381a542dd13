package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryFormat;
import raft.checker.history.HistoryReader;
import raft.checker.model.Models;
import raft.harness.explain.report.SavedRun;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** {@code ./raft history …} on an imported history that has a violation. */
@Tag("slow")
final class HistoryCommandsTest {
    private static final Path BAD = Path.of("../histories/corpus/bad/stale-read.jsonl");

    @TempDir private Path root;

    private String out = "";
    private String err = "";

    private int execute(String... words) {
        Commands.Ended ended = new Commands(root).run(words);
        out = ended.out();
        err = ended.err();
        return ended.status();
    }

    /** One millisecond per event stands for a file without times. */
    private void importWithTimes() throws IOException {
        Path timed =
                Files.writeString(
                        root.resolve("timed.jsonl"),
                        Files.readString(BAD).replace("000000,", "500000,"));
        assertThat(execute("history", "import", timed.toString())).isEqualTo(1);
    }

    @BeforeEach
    void aRunIsThere() {
        assertThat(execute("history", "import", BAD.toString(), "--name", "stale")).isEqualTo(1);
        assertThat(out).startsWith("violation: ").contains("Saved in ");
    }

    @Test
    void theListNamesTheRunAndItsVerdict() {
        assertThat(execute("history", "list")).isZero();
        assertThat(out).contains("stale/").contains("violation");
        assertThat(out.lines()).allMatch(line -> line.length() <= 80);
        assertThat(execute("history", "list", "--output", "json")).isZero();
        JsonNode run = JsonMapper.shared().readTree(out);
        assertThat(run.path("verdict").asString()).isEqualTo("violation");
        assertThat(run.path("operations").asLong()).isPositive();
    }

    @Test
    void historyWithoutOperationsIsUnknown() throws IOException {
        Path empty =
                Files.write(root.resolve("empty.jsonl"), Files.readAllLines(BAD).subList(0, 1));
        assertThat(execute("history", "import", empty.toString())).isEqualTo(2);
        assertThat(out).startsWith("unknown: 0 operations");
        assertThat(execute("why", "latest")).isEqualTo(2);
        assertThat(out).contains("contains no operation");
    }

    @Test
    void whyRefusesAHistoryWithAnUnreadableLine() throws IOException {
        String write = "{\"time\":0,\"process\":0,\"type\":\"%s\",\"f\":\"write\",\"value\":1}";
        Path file =
                Files.write(
                        root.resolve("garbled.jsonl"),
                        List.of(
                                Files.readAllLines(BAD).getFirst(),
                                write.formatted("invoke"),
                                "garbled",
                                write.formatted("ok")));
        assertThat(execute("why", file.toString())).as(out).isEqualTo(254);
        assertThat(err).contains("garbled.jsonl:3").doesNotContain("line 2", "line 4");
    }

    @Test
    void whyChecksARecordedViolationAgainWithTheGivenModel() throws IOException {
        assertThat(execute("why", "latest", "--model", "set")).isEqualTo(254);
        Files.writeString(
                root.resolve("latest/results.json"),
                "{\"verdict\":\"violation\",\"brokenRules\":[{\"rule\":\"vote\",\"words\":\"n1"
                        + " voted twice\"}]}");
        assertThat(execute("why", "latest", "--model", "cas-register")).isEqualTo(1);
        assertThat(out).contains("The operations that matter:", "n1 voted twice");
    }

    @Test
    void whyShowsBrokenRulesAndHowToRepeatTheRun() throws IOException {
        Path run = root.resolve("latest").toRealPath();
        Files.writeString(
                run.resolve("results.json"),
                "{\"verdict\":\"violation\",\"linearizability\":\"valid\",\"brokenRules\":[{\"rule\":\"vote\",\"words\":\"n1"
                    + " voted twice\"}],\"repeat\":\"./raft test --seed 4\"}");
        assertThat(execute("why", "latest")).isEqualTo(1);
        assertThat(out).contains("n1 voted twice", "To repeat: ./raft test --seed 4");
    }

    @Test
    void commandThatRepeatsAPlanNamesNoOtherFaults() throws IOException {
        Path plan = root.resolve("plan.json");
        Files.writeString(
                plan,
                "{\"schema\":2,\"faults\":[{\"id\":1,\"kind\":\"kill-one\",\"startMillis\":500,"
                        + "\"endMillis\":1000}]}");
        String words = "test --cluster sim --nodes 3 --time-limit 2s --output json --plan " + plan;
        assertThat(execute(words.split(" "))).as(err).isIn(0, 2);
        JsonNode test =
                new SavedRun(Path.of(JsonMapper.shared().readTree(out).path("run").asString()))
                        .test();
        assertThat(test.path("repeat").asString())
                .contains("--plan " + plan)
                .doesNotContain("--faults");
        assertThat(test.path("faults")).hasToString("[\"kill\"]");
    }

    @Test
    void whyShowsWhichEvidenceIsMissing() throws IOException {
        Path run = root.resolve("latest").toRealPath();
        Files.writeString(
                run.resolve("results.json"),
                "{\"verdict\":\"insufficient-evidence\",\"linearizability\":\"valid\",\"reasons\":[],\"gates\":[{\"passed\":false,\"words\":\"0"
                    + " of 2 kills were proven\"}]}");
        assertThat(execute("why", "latest")).isEqualTo(2);
        assertThat(out).contains("too little was tested", "0 of 2 kills were proven");
        assertThat(execute("history", "list", "--verdict", "insufficient")).isZero();
        assertThat(out).contains(" insufficient ");
    }

    @Test
    void whyShowsTheContradictionAndSavesIt() throws IOException {
        Path kept = root.resolve("kept/small");
        assertThat(execute("why", "latest", "--save", kept.toString())).isEqualTo(1);
        assertThat(out).contains("The operations that matter:").contains("process");
        // The line "To repeat" has a command to copy, so it must not be wrapped.
        assertThat(out.lines())
                .filteredOn(line -> !line.startsWith("To repeat: "))
                .allMatch(line -> line.length() <= 80);
        History small = HistoryReader.read(root.resolve("kept/small.jsonl"));
        assertThat(Checker.check(small, Models.named("cas-register"), Budget.DEFAULT))
                .isInstanceOf(Verdict.Violation.class);
        assertThat(Files.readString(root.resolve("kept/small.md"))).contains("## Its events");
    }

    @ParameterizedTest
    @CsvSource({
        "jsonl, JSON_LINES",
        "edn, EDN",
        "jepsen-log, JEPSEN_LOG",
        "porcupine, OPERATIONS_JSON"
    })
    void exportedHistoryIsReadBackAndStillAViolation(String name, HistoryFormat format)
            throws IOException {
        Path file = exported(name);
        assertThat(HistoryFormat.detect(file)).isEqualTo(format);
        History read = HistoryFormat.read(file, warning -> {});
        assertThat(Checker.check(read, Models.named("cas-register"), Budget.DEFAULT))
                .isInstanceOf(Verdict.Violation.class);
    }

    /** Exports the latest history in this format and returns the file. */
    private Path exported(String format) {
        Path file = root.resolve("exported");
        assertThat(
                        execute(
                                "history",
                                "export",
                                "latest",
                                "--format",
                                format,
                                "--file",
                                file.toString()))
                .as(err)
                .isZero();
        return file;
    }

    @ParameterizedTest
    @CsvSource({"jsonl", "edn", "jepsen-log", "porcupine"})
    void keysStayApartInEveryFormat(String name) throws IOException {
        Path run = root.resolve("latest").toRealPath();
        String history = Files.readString(run.resolve("history.jsonl"));
        String header = history.substring(0, history.indexOf('\n') + 1);
        Files.writeString(
                run.resolve("history.jsonl"),
                header
                        + event(0, 0, "invoke", "write", 1, "7")
                        + event(1, 0, "ok", "write", 1, "7")
                        + event(2, 1, "invoke", "read", 2, "null")
                        + event(3, 1, "ok", "read", 2, "null")
                        + event(4, 0, "invoke", "cas", 2, "[null,8]")
                        + event(5, 0, "info", "cas", 2, "[null,8],\"error\":\"timeout\""));
        Path file = exported(name);
        History read = HistoryFormat.read(file, warning -> {});
        assertThat(read.events().stream().map(e -> e.key() + " " + e.value()).distinct())
                .containsExactly("1 7", "2 nil", "2 [nil, 8]");
        assertThat(Checker.check(read, Models.named("cas-register"), Budget.DEFAULT))
                .isInstanceOf(Verdict.Valid.class);
    }

    private static String event(
            int index, int process, String type, String f, int key, String value) {
        return String.format(
                Locale.ROOT,
                "{\"index\":%d,\"time\":%d,\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"key\":%d,"
                        + "\"value\":%s}\n",
                index,
                index * 1_000_000,
                process,
                type,
                f,
                key,
                value);
    }

    @Test
    void nodeLogsAreLimitedToTheRequestedTime() throws IOException {
        Path node = root.resolve("latest").toRealPath().resolve("nodes/n1");
        Files.createDirectories(node);
        Files.writeString(
                node.resolve("status.jsonl"),
                "{\"time\":0,\"utc\":0,\"status\":{\"role\":\"leader\"}}\n");
        Files.writeString(
                node.resolve("node.log"),
                "1970-01-01T00:00:00.000Z INFO n1 early\n1970-01-01T00:01:00.000Z INFO n1 late\n");
        assertThat(execute("history", "show", "latest", "--logs")).isZero();
        assertThat(out).contains("n1 | early", "n1 | late");
        assertThat(execute("history", "show", "latest", "--logs", "--until", "30s")).isZero();
        assertThat(out).contains("n1 | early").doesNotContain("late");
    }

    @Test
    void perfettoGetsOneSliceForEachOperation() throws IOException {
        assertThat(execute("history", "export", "latest", "--format", "perfetto")).isZero();
        JsonNode trace = JsonMapper.shared().readTree(out);
        long slices = 0;
        for (JsonNode event : trace.path("traceEvents")) {
            slices += event.path("ph").asString().equals("X") ? 1 : 0;
        }
        long operations =
                HistoryReader.read(BAD).events().stream()
                        .filter(e -> e.type().name().equals("INVOKE"))
                        .count();
        assertThat(slices).isEqualTo(operations);
    }

    @Test
    void showFiltersPagesAndPairs() throws IOException {
        importWithTimes();
        assertThat(execute("history", "show", "latest", "--type", "invoke", "--count", "1"))
                .isZero();
        assertThat(out.lines().count()).isEqualTo(2);
        assertThat(out).contains("--page 2 shows the next");
        assertThat(execute("history", "show", "latest", "--operations", "--f", "read")).isZero();
        assertThat(out).contains("ms").contains("ok");
        assertThat(execute("history", "show", "latest", "--value", "777")).isZero();
        assertThat(out).contains("no event matches");
    }

    @Test
    void aRunDoesNotDifferFromItself() throws IOException {
        importWithTimes();
        assertThat(execute("history", "diff", "latest", "latest")).isZero();
        assertThat(out).contains("the same, to the nanosecond");
        assertThat(execute("history", "show", "--stats", "latest")).isZero();
        assertThat(out).contains("latency, ms").contains("write");
        assertThat(execute("history", "show", "--timeline", "latest")).isZero();
        assertThat(out).contains("client 0");
    }

    @Test
    void missingPartsAreReportedAndTheRestIsShown() throws IOException {
        Path run = root.resolve("latest").toRealPath();
        Files.delete(run.resolve("results.json"));
        assertThat(execute("history", "list")).isZero();
        assertThat(out).contains("unfinished");
        assertThat(execute("why", "latest"))
                .as("checked again if the results are missing")
                .isEqualTo(1);
        String text = Files.readString(run.resolve("history.jsonl"));
        Files.writeString(run.resolve("history.jsonl"), text.substring(0, text.length() - 9));
        assertThat(execute("history", "show", "latest")).isZero();
        assertThat(err).contains("the last line is cut off");
        Files.delete(run.resolve("history.jsonl"));
        assertThat(execute("history", "show", "latest")).isEqualTo(254);
        assertThat(err).contains("nothing was recorded");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "history show moon | no run or file is called 'moon'",
                "history show latest --process x | --process must be a number or nemesis",
                "history show latest --since 2s --until 1s | --since must be before --until",
                "history show latest --page 0 | --page starts at 1",
                "history show latest --page 99 | the last page is 1",
                "history list --verdict moon | choose one of valid, insufficient-evidence, unknown",
                "history export latest --format moon | expected one of",
                "history show --timeline latest --around 999 | events are numbered 0 to",
                "history import /nowhere | does not exist"
            })
    void mistakesAreNamedInOneSentence(String words, String expected) {
        assertThat(execute(words.strip().split(" "))).isEqualTo(254);
        assertThat(err).contains(expected.strip()).doesNotContain("\tat ");
        assertThat(out).isEmpty();
    }
}
