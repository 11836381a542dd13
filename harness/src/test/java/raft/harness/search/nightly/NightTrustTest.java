package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.judge.FaultTotals;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.shards.Shard;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The files of a night say what has happened, also if the night went wrong. */
@Tag("slow")
final class NightTrustTest {
    private static final String VALID =
            "{\"verdict\":\"valid\",\"provenFaults\":{\"clock\":{\"count\":2,\"millis\":3000}}}";
    private static final String GREEN = "failures=\"0\" errors=\"0\"";
    private static final List<Cell> CELLS =
            Cell.matrix(
                    List.of("register", "queue", "set", "counter"),
                    List.of("all"),
                    List.of("sim"),
                    List.of(5));

    @TempDir private Path root;
    private final List<NightRun> ended = new ArrayList<>();
    private final List<AcceptedFinding> acceptances = new ArrayList<>();
    private Path folder;

    private NightSummary night(long budgetMillis, int rounds, Night.Launcher launcher)
            throws Exception {
        return night(
                new NightOptions(
                        CELLS, budgetMillis, 1_000, 10, 42, rounds, List.of(), 0, Shard.ALL, ""),
                launcher);
    }

    private NightSummary night(NightOptions options, Night.Launcher launcher) throws Exception {
        ended.clear();
        return Night.run(
                root,
                options,
                new Night.Start(
                        true, true, Duration.ZERO, () -> ProgramVersion.UNKNOWN, acceptances),
                launcher,
                new Night.Observer() {
                    @Override
                    public void begins(Path night, boolean resumed) {
                        folder = night;
                    }

                    @Override
                    public void starts(Night.Now now, NightSummary soFar) {}

                    @Override
                    public void ends(NightRun run) {
                        ended.add(run);
                    }

                    @Override
                    public boolean stopRequested() {
                        return false;
                    }
                });
    }

    private NightSummary night(int rounds, Night.Launcher launcher) throws Exception {
        return night(3_600_000, rounds, launcher);
    }

    /** Runs a night whose searches the launcher plays. All its tests are valid. */
    private NightSummary searches(int rounds, Night.Launcher search) throws Exception {
        return night(
                searching(CELLS, 3_600_000, rounds),
                (arguments, log, limit) ->
                        FakeSearch.isOne(arguments)
                                ? search.launch(arguments, log, limit)
                                : new Night.Finished(VALID, 0));
    }

    private static NightOptions searching(List<Cell> cells, long budgetMillis, int rounds) {
        return new NightOptions(
                cells,
                budgetMillis,
                1_000,
                10,
                42,
                rounds,
                List.of(),
                0,
                Shard.ALL,
                "",
                FakeSearch.SEARCHING);
    }

    private static String crashIn(String place) {
        return "{\"rule\":\"no crash\",\"kind\":\"crash\",\"place\":\"" + place + "\"}";
    }

    private static Night.Finished crash(List<String> arguments, String place) throws IOException {
        var search = new FakeSearch(arguments);
        search.found(crashIn(place));
        return search.ended();
    }

    @Test
    void junitIsGreenOnlyAfterAValidNight() throws Exception {
        List<String> duringTests = new ArrayList<>();
        night(
                1,
                (_, _, _) -> {
                    duringTests.add(Files.readString(folder.resolve("junit.xml")));
                    return new Night.Finished(VALID, 0);
                });

        assertThat(duringTests).hasSize(4).noneMatch(xml -> xml.contains(GREEN));
        assertThat(folder.resolve("junit.xml")).content().contains(GREEN);
    }

    @Test
    void junitShowsAnInconclusiveNight() throws Exception {
        NightSummary summary =
                night(
                        1,
                        (arguments, _, _) ->
                                new Night.Finished(
                                        arguments.contains("set")
                                                ? "{\"verdict\":\"unknown\"}"
                                                : VALID,
                                        0));

        assertThat(summary.outcome().exitStatus()).isEqualTo(2);
        assertThat(folder.resolve("junit.xml"))
                .content()
                .contains(
                        "errors=\"1\"",
                        "1 of 4 tests was inconclusive",
                        "Still undecided: Set workload");
    }

    @Test
    void junitStaysRedIfTheLastFilesCannotBeWritten() {
        assertThatThrownBy(() ->
                        night(
                                1,
                                (_, _, _) -> {
                                    if (ended.size() == 3) {
                                        Files.delete(folder.resolve("index.html"));
                                        Files.createDirectories(
                                                folder.resolve("index.html/in-the-way"));
                                    }
                                    return new Night.Finished(VALID, 0);
                                }))
                .isInstanceOf(IOException.class);

        assertThat(folder.resolve("junit.xml")).content().doesNotContain(GREEN);
    }

    @Test
    void theNextNightBeginsWithWhatWasLeftOut() throws Exception {
        List<String> tested = new ArrayList<>();
        for (int i = 0; i < CELLS.size(); i++) {
            NightSummary summary =
                    night(
                            1,
                            1,
                            (_, _, _) -> {
                                Thread.sleep(2);
                                return new Night.Finished(VALID, 0);
                            });
            assertThat(summary.advice()).contains("the next nightly run begins with them");
            ended.forEach(run -> tested.add(run.cell()));
        }

        assertThat(tested).containsExactlyElementsOf(CELLS.stream().map(Cell::id).toList());
    }

    @Test
    void noTestButTheFirstMayOutlastTheBudgetByMuch() throws Exception {
        List<Duration> limits = new ArrayList<>();
        night(
                60_000,
                1,
                (_, _, limit) -> {
                    limits.add(limit);
                    return new Night.Finished(VALID, 0);
                });

        assertThat(limits.subList(1, 4)).allMatch(limit -> limit.toSeconds() <= 70);
    }

    @Test
    void aTestThatTheBudgetStopsIsNoFailureAndLeavesNoRun() throws Exception {
        NightOptions options = searching(CELLS.subList(0, 1), 1, 1);

        NightSummary summary =
                night(
                        options,
                        (arguments, _, _) -> {
                            if (FakeSearch.isOne(arguments)) {
                                return new FakeSearch(arguments).ended();
                            }
                            Thread.sleep(2);
                            Path run = Files.createDirectories(folder.resolve("runs/register/cut"));
                            return new Night.Finished(
                                    "{\"verdict\":\"error\",\"run\":\"" + run + "\"}", -1);
                        });

        assertThat(summary.newFailures()).isZero();
        assertThat(summary.outcome().exitStatus()).isNotZero();
        assertThat(summary.advice()).contains("The budget ended during the test");
        assertThat(folder.resolve("runs/register/cut")).doesNotExist();
    }

    @Test
    void aNewCrashIsNotKnownFromAnOldOne() throws Exception {
        searches(1, (arguments, _, _) -> crash(arguments, "KeyError in node.py apply()"));

        NightSummary second =
                searches(
                        1,
                        (arguments, _, _) ->
                                crash(
                                        arguments,
                                        arguments.contains("set")
                                                ? "KeyError in node.py restore()"
                                                : "KeyError in node.py apply()"));

        assertThat(second.line()).contains("1 new failure, 1 known");
        assertThat(folder.resolve("index.html"))
                .content()
                .contains("New: a crash: KeyError in node.py restore()");
    }

    @Test
    void aFewRunsOfAFindingStayAndTheOthersAreCounted() throws Exception {
        searches(1, (arguments, _, _) -> crash(arguments, "here"));
        Path lastNight = folder;

        searches(3, (arguments, _, _) -> crash(arguments, "here"));

        assertThat(folder.resolve("runs/retries").toFile().list()).hasSize(3);
        assertThat(lastNight.resolve("runs/retries").toFile().list()).hasSize(3);
        assertThat(ended)
                .hasSize(12)
                .allMatch(run ->
                        Files.isDirectory(
                                Path.of(run.repeat().substring("./raft replay ".length()))));
        assertThat(folder.resolve("index.html"))
                .content()
                .contains("In 12 of 12 tests, with 60 seeds. Runs kept: 3.");
    }

    @Test
    void onlyOneLargeSimulatedRunOfAFindingStays() throws Exception {
        searches(
                1,
                (arguments, _, _) -> {
                    var search = new FakeSearch(arguments);
                    Files.write(
                            search.found(crashIn("here")).resolve("messages.jsonl"),
                            new byte[2_000_000]);
                    return search.ended();
                });

        assertThat(folder.resolve("runs/retries").toFile().list()).hasSize(1);
    }

    @Test
    void aFindingIsLabelledAsItsSavedRun() throws Exception {
        searches(1, (arguments, _, _) -> crash(arguments, "here"));

        assertThat(folder.resolve("index.html"))
                .content()
                .contains("Report of seed 77: Retries workload, kill faults, 3 simulated nodes");
    }

    @Test
    void thePageSaysWhatWasFoundAndThenWhichFaultsWereProven() throws Exception {
        NightSummary summary =
                searches(
                        1,
                        (arguments, _, _) ->
                                arguments.contains("set")
                                        ? crash(arguments, "here")
                                        : new FakeSearch(arguments).ended());

        assertThat(summary.provenFaults().get("sim").byFamily().get("clock").count()).isEqualTo(6);
        assertThat(folder.resolve("index.html"))
                .content()
                .containsSubsequence(
                        "<h1>1 new failure",
                        "<h2>Failures",
                        "<h2>Proven faults",
                        "clock",
                        ">6<",
                        ">9 s<");
    }

    @Test
    void afterAValidNightAFindingHasComeBack() throws Exception {
        searches(1, (arguments, _, _) -> crash(arguments, "here"));
        night(1, (_, _, _) -> new Night.Finished(VALID, 0));
        assertThat(folder.resolve("index.html"))
                .content()
                .containsSubsequence(
                        "Since the last nightly run", "No longer seen", "a crash: here");

        NightSummary summary = searches(1, (arguments, _, _) -> crash(arguments, "here"));

        assertThat(summary.outcome().exitStatus()).isEqualTo(1);
        assertThat(summary.line()).contains("1 new failure, 0 known; 1 came back");
        assertThat(folder.resolve("index.html"))
                .content()
                .containsSubsequence("Since the last nightly run", "Came back", "<h2>Failures");
    }

    @Test
    void anAcceptedFindingIsSkippedAndAnUnusedAcceptanceIsNamed() throws Exception {
        acceptances.add(new AcceptedFinding("vote", "a lost write", "issue <12>"));
        acceptances.add(new AcceptedFinding("gone", "a crash", "old"));
        String accepted =
                "{\"verdict\":\"violation\",\"accepted\":"
                        + NightFolder.JSON.writeValueAsString(acceptances.getFirst())
                        + "}";

        NightSummary summary = night(1, (_, _, _) -> new Night.Finished(accepted, 0));

        assertThat(summary.outcome().exitStatus()).isZero();
        assertThat(summary.unusedAcceptances()).containsExactly(acceptances.getLast());
        assertThat(folder.resolve("junit.xml"))
                .content()
                .contains(GREEN, "<skipped message=\"Accepted: vote", "issue &lt;12&gt;");
        assertThat(folder.resolve("index.html"))
                .content()
                .contains("Still open", "The accepted finding gone has not shown");
    }

    @Test
    void whatACutTestHasFinishedIsKeptButMakesNoNightValid() throws Exception {
        NightOptions options = searching(CELLS.subList(0, 1), 1, 1);

        NightSummary summary =
                night(
                        options,
                        (arguments, _, _) -> {
                            if (FakeSearch.isOne(arguments)) {
                                return new FakeSearch(arguments).ended();
                            }
                            Thread.sleep(2);
                            Path run = Files.createDirectories(folder.resolve("runs/register/cut"));
                            String line =
"""
{"verdict":"unknown","operations":10260,"run":"%s"}
"""
                                            .formatted(run);
                            return new Night.Finished(line, -1);
                        });

        assertThat(summary.operations()).isEqualTo(10_260);
        assertThat(summary.outcome().exitStatus()).isEqualTo(2);
        assertThat(folder.resolve("runs/register/cut")).exists();
    }

    @Test
    void faultsInVirtualTimeAreCountedApart() throws Exception {
        String line =
"""
{"provenFaults":{"kill":{"count":5,"millis":50},"disk":{"count":1,"millis":9}},\
"time":{"virtual":true,"real":true,"whyReal":"","nodeSeconds":1,\
"virtualFaults":{"kill":{"count":4,"millis":40},"disk":{"count":1,"millis":9}}}}
""";

        NightSummary summary =
                searches(1, (arguments, _, _) -> new FakeSearch(arguments).ended(line, 0));

        assertThat(summary.provenFaults().get("sim").byFamily())
                .containsEntry("kill", new FaultTotals.Total(4, 40))
                .doesNotContainKey("disk");
        assertThat(summary.provenFaults().get("sim in virtual time").byFamily())
                .containsEntry("kill", new FaultTotals.Total(16, 160))
                .containsKey("disk");
    }
}
