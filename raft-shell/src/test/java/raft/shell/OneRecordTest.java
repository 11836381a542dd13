package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.checker.history.RunTime;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** All views of a saved run show the same faults on one clock, and accept each other's times. */
final class OneRecordTest {
    /** A row of a table of faults: the kind, perhaps its number, and its first two times. */
    private static final Pattern FAULT_ROW =
            Pattern.compile("(?m)^ *([a-z-]+)(?: #\\d+)? +(\\d+\\.\\d s) +(\\d+\\.\\d s|-) ");

    private static final Pattern OPERATION_ROW =
            Pattern.compile("(?m)^ +(\\d+) +(\\d+\\.\\d{3} s) +\\S+(?: ms)? +(\\S+) ");

    @TempDir private Path root;

    private String show(String... options) {
        var words = new ArrayList<>(List.of("history", "show"));
        words.addAll(List.of(options));
        Commands.Ended ended = new Commands(root).run(words.toArray(String[]::new));
        assertThat(ended.status()).as(ended.err()).isZero();
        return ended.out();
    }

    private List<Long> operations(String filter) {
        return show("--filter", filter, "--count", "0", "-o", "json")
                .lines()
                .map(line -> JsonMapper.shared().readTree(line).at("/invoke/index").asLong())
                .toList();
    }

    private static List<String> faultRows(String text) {
        return FAULT_ROW
                .matcher(text)
                .results()
                .map(row -> row.group(1) + " " + row.group(2) + " " + row.group(3))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--seed 1 --faults partition,kill",
                "--seed 2 --faults pause,clock --workload queue",
                "--seed 3 --faults kill,packets --workload lock --concurrency 3"
            })
    @Tag("slow")
    void theViewsOfARunAgree(String options) throws IOException {
        Commands.Ended test =
                new Commands(root).simulate(options + " --nodes 3 --time-limit 20s --rate 30");
        Path run = new RunList(root).find("latest");
        History history = HistoryReader.read(run.resolve(SavedRun.HISTORY));
        JsonNode faults = JsonMapper.shared().readTree(show("--stats", "-o", "json")).get("faults");

        assertThat(faultRows(show("--stats"))).hasSize(faults.size()).isNotEmpty();
        assertThat(faultRows(test.out())).isEqualTo(faultRows(show("--stats")));
        for (JsonNode fault : faults) {
            aFaultBeginsAtItsRequest(fault, history, Files.readString(run.resolve("report.html")));
        }
        printedTimesAndClientsSelectTheirOperation();
    }

    private void aFaultBeginsAtItsRequest(JsonNode fault, History history, String report) {
        String name = fault.get("name").asString();
        HistoryEvent request =
                history.events().stream()
                        .filter(event -> event.process() == HistoryEvent.NEMESIS)
                        .filter(event -> event.key().toString().contains(name))
                        .findFirst()
                        .orElseThrow();
        String from = RunTime.tenths(request.timeNanos());

        assertThat(show("--stats")).containsPattern(name + " +" + from);
        assertThat(report).containsPattern("(?s)" + name + "<(?:(?!</tr>).)*" + from);
        assertThat(show("--process", "nemesis", "--since", from, "--count", "0"))
                .containsPattern("(?m)^ +" + request.index() + " +");
        if (fault.get("proven").asBoolean()) {
            String range =
                    RunTime.millis(request.timeNanos() + 1_000_000)
                            + ".."
                            + RunTime.millis(fault.get("healAskedNanos").asLong());
            assertThat(operations("during:" + name)).containsAll(operations("time:" + range));
        }
    }

    private void printedTimesAndClientsSelectTheirOperation() {
        List<MatchResult> rows =
                OPERATION_ROW.matcher(show("--filter", "", "--count", "0")).results().toList();
        assertThat(rows).hasSizeGreaterThan(100);
        for (int i = 0; i < rows.size(); i += rows.size() / 10) {
            MatchResult row = rows.get(i);
            assertThat(operations("time:" + row.group(2) + " client:" + row.group(3)))
                    .contains(Long.parseLong(row.group(1)));
        }
    }
}
