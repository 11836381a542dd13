package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import raft.harness.explain.report.RunList;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Questions to a history in the terminal. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class HistoryFilterTest {
    private Commands commands;

    @BeforeAll
    void importHistory(@TempDir Path root) {
        commands = new Commands(root);
        assertThat(FilterCase.importHistory(commands).status()).isZero();
    }

    private Commands.Ended show(String... options) {
        return commands.run(
                Stream.concat(Stream.of("history", "show"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String events(Commands.Ended ended, String path) {
        assertThat(ended.status()).as(ended.err()).isZero();
        return ended.out()
                .lines()
                .map(line -> JsonMapper.shared().readTree(line).at(path).asString())
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @MethodSource("raft.shell.FilterCase#all")
    void aFilterGivesTheAnswerOfTheTable(FilterCase row) {
        Commands.Ended ended = show("--filter", row.filter(), "-o", "json");

        if (row.answer().startsWith("!")) {
            assertThat(ended.status()).isEqualTo(254);
            assertThat(ended.err().lines().findFirst())
                    .contains("raft: " + row.answer().substring(2));
        } else {
            assertThat(events(ended, "/invoke/index")).isEqualTo(row.answer());
        }
    }

    @Test
    void anAnswerHasOneLineForEachOperation() {
        assertThat(show("--filter", "client:1 key:5 time:13s..25s").out())
                .isEqualToNormalizingNewlines(
"""
  event      began      took client outcome operation
     20   13.900 s  500.0 ms      1 info    write   5: 4 at n2 (timeout)
     30   21.000 s   50.0 ms      1 ok      read    5: 6 at n2
""");
    }

    @Test
    void theEventsOfJepsensNemesisFormFaults(@TempDir Path folder) throws IOException {
        String nemesis = "start-partition stop-partition kill start-partition start stop-partition";
        List<String> lines = new ArrayList<>();
        for (String f : nemesis.split(" ", -1)) {
            String fault = ":process :nemesis, :type :info, :f :" + f;
            String write = ":process 0, :f :write, :value 1, :type ";
            for (String event : List.of(fault, fault, write + ":invoke", write + ":ok")) {
                lines.add("{%s, :time %d}".formatted(event, lines.size() * 1_000_000_007L));
            }
        }
        String file = Files.write(folder.resolve("history.edn"), lines).toString();

        Map.of("partition", "2 14 18", "partition:2", "14 18", "kill", "10 14")
                .forEach((fault, events) -> {
                    var ended = show(file, "--filter", "during:" + fault, "-o", "json");
                    assertThat(events(ended, "/invoke/index")).as(fault).isEqualTo(events);
                });
    }

    @Test
    void flagsAndFiltersMustAllMatch() {
        Commands.Ended ended =
                show("--filter", "client:1", "--filter", "op:read", "--key", "5", "-o", "json");

        assertThat(events(ended, "/invoke/index")).isEqualTo("30 35");
    }

    @Test
    void aClientHasTheEventsOfAllItsProcesses() {
        assertThat(events(show("--client", "1", "--type", "invoke", "-o", "json"), "/process"))
                .isEqualTo("1 1 4 7 7 7");
    }

    @Test
    void aProcessThatHasEndedPointsToItsClient() {
        assertThat(show("--process", "4", "--since", "20s").out())
                .contains("no event matches", "try --client 1");
    }

    @Test
    void aMistypedFlagGetsASuggestionAndKeepsItsStatus() {
        Commands.Ended ended = show("--f", "wirte");

        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("did you mean 'write'?");
    }

    @Test
    void aTimelineMarksTheTimeBeforeAProof() {
        String timeline = show("--timeline", "--since", "1s", "--until", "7s").out();

        assertThat(timeline).containsPattern("partition-halves +·{15,}▒{15,}");
    }

    @Test
    void theLabelsOfATimelineDoNotTouch() {
        String labels =
                show("--timeline", "--since", "69.5s", "--until", "70.5s")
                        .out()
                        .lines()
                        .toList()
                        .getFirst();

        assertThat(labels).matches("( +\\d+\\.\\d ms){3,}");
    }

    @Test
    void timeWithoutARequestIsNoOutage() {
        // Nothing succeeds between 5.2 s and 11.5 s, but requests are open only for moments.
        assertThat(show("--stats").out())
                .contains("from 13.9 s to 15.5 s")
                .doesNotContain("from 5.2 s");
    }

    @Test
    void twoRunsAreComparedByKindOfFault(@TempDir Path root) throws IOException {
        var runs = new Commands(root);
        String options = "--nodes 3 --time-limit 12s --rate 50 --seed 1 --faults ";
        runs.simulate(options + "kill-leader");
        String kills = new RunList(root).find("latest").toRealPath().toString();
        runs.simulate(options + "partition-leader-alone");

        assertThat(runs.run("history", "diff", kills, "latest").out())
                .containsPattern("by fault, first/second +times +outage s +recovery s +p50 ms")
                .containsPattern("kill-leader +\\d/- +\\d\\.\\d/- +\\d\\.\\d/- +[\\d.]+/-")
                .containsPattern("partition-leader-alone +-/\\d +-/\\d\\.\\d ")
                .containsPattern("no fault .* [\\d.]+/[\\d.]+\\R");
    }
}
