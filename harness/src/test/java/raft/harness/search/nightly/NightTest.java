package raft.harness.search.nightly;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.Element;

import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Overheard;
import raft.harness.judge.Readings;
import raft.harness.plan.episodes.OutlinePosition;
import raft.harness.search.shards.Shard;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;

/**
 * A nightly run (a "night") completes even if tests fail, and resumes after it was stopped or
 * killed.
 */
final class NightTest {
    @TempDir private Path root;

    private final List<String> launched = new ArrayList<>();
    private final List<NightRun> printed = new ArrayList<>();
    private final List<Integer> standing = new ArrayList<>();
    private final List<String> running = new ArrayList<>();
    private int stopAfter = Integer.MAX_VALUE;

    private static final List<Cell> CELLS =
            Cell.matrix(
                    List.of("register"), List.of("none", "kill"), List.of("sim"), List.of(3, 5));

    private static NightOptions options(String canary, int rounds) {
        List<NightOptions.Canary> canaries =
                canary.isEmpty() ? List.of() : List.of(new NightOptions.Canary(canary, "sim"));
        return new NightOptions(
                CELLS, 3_600_000, 1_000, 10, 42, rounds, canaries, 0, Shard.ALL, "commit 1a2b3c4");
    }

    private static String results(String verdict) {
        return "{\"verdict\":\""
                + verdict
                + "\",\"operations\":10,\"seconds\":1.0,\"run\":\"\",\"counts\":{\"read\":"
                + "{\"ok\":8}},\"availability\":{\"longestUnavailableMillis\":5},"
                + "\"reasons\":[\"<why>\"],\"repeat\":\"./raft test --again\"}\n";
    }

    /**
     * Pretends to run a test. A test with a planted bug reports a violation, a test with kill
     * faults crashes, and any other test is valid.
     */
    private Night.Finished launch(List<String> arguments) throws IOException {
        launched.add(String.join(" ", arguments));
        if (arguments.contains("--bug")) {
            return new Night.Finished(results("violation"), 1);
        }
        return arguments.contains("kill")
                ? new Night.Finished("no results here\n", 134)
                : new Night.Finished("noise\n" + results("valid"), 0);
    }

    private NightSummary run(NightOptions options) throws IOException, InterruptedException {
        return run(options, (arguments, log, limit) -> launch(arguments));
    }

    private NightSummary run(NightOptions options, Night.Launcher launcher)
            throws IOException, InterruptedException {
        return Night.run(
                root,
                options,
                new Night.Start(
                        false, true, Duration.ZERO, () -> ProgramVersion.UNKNOWN, List.of()),
                launcher,
                new Night.Observer() {
                    @Override
                    public void begins(Path folder, boolean resumed) {}

                    @Override
                    public void starts(Night.Now now, NightSummary soFar) {
                        running.add(now.toString());
                        standing.add(soFar.outcome().exitStatus());
                    }

                    @Override
                    public void ends(NightRun run) {
                        printed.add(run);
                    }

                    @Override
                    public boolean stopRequested() {
                        return launched.size() >= stopAfter;
                    }
                });
    }

    @Test
    void nightSumsUpTheMessagesOfItsTests() throws Exception {
        NightSummary summary =
                run(
                        options("", 1),
                        (arguments, _, _) -> {
                            Overheard.Reading reading =
                                    arguments.contains("kill")
                                            ? Readings.off("of a restart")
                                            : Readings.on(1);
                            Map<String, Object> results =
                                    Map.of(
                                            "verdict",
                                            "valid",
                                            CoverageTotals.FIELD,
                                            CoverageTotals.of(reading));
                            return new Night.Finished(
                                    NightFolder.JSON.writeValueAsString(results), 0);
                        });

        assertThat(root.resolve("nightly").resolve(summary.night()).resolve("index.html"))
                .content()
                .contains("checked votes in only 2 of 4 runs");
        assertThat(NightPage.summaries(root)).containsExactly(summary);
    }

    @Test
    void nightContinuesAfterFailedTests() throws Exception {
        NightSummary summary = run(options("C6", 2));
        assertThat(summary.runs()).isEqualTo(8);
        assertThat(summary.counts()).containsEntry("valid", 4).containsEntry("error", 4);
        assertThat(summary.canary()).isEqualTo("found");
        assertThat(summary.verdict()).isEqualTo("error");
        assertThat(summary.outcome().exitStatus()).isEqualTo(255);
        Path night = root.resolve("nightly").resolve(summary.night());
        assertThat(Files.readString(night.resolve("index.html")))
                .contains("<h1>2 new failures, 0 known</h1>", "<b>4 of 4</b>", "commit 1a2b3c4")
                .contains("--faults kill")
                .doesNotContain("running (takes about");
        assertThat(running.getFirst())
                .isEqualTo("60 min left; running (takes about 5 s): Canary, 5 simulated nodes");
        assertThat(root.resolve("nightly/index.html")).exists();
        assertThat(NightPage.summaries(root)).containsExactly(summary);
    }

    @Test
    void aFailureIsKnownIfAnEarlierNightHadIt() throws Exception {
        run(options("", 2));
        assertThat(printed).noneMatch(NightRun::known);
        printed.clear();
        NightSummary second =
                run(
                        options("", 1),
                        (arguments, log, limit) ->
                                // With three nodes, the failure differs from last night's.
                                arguments.contains("kill") && arguments.contains("3")
                                        ? new Night.Finished(results("violation"), 1)
                                        : launch(arguments));
        assertThat(second.line())
                .isEqualTo("4 of 4 combinations tested; 1 new failure, 1 known; commit 1a2b3c4");
        assertThat(printed.stream().filter(NightRun::known).map(NightRun::cell))
                .containsExactly("register, kill, sim, 5 nodes");
    }

    @Test
    void junitHasTheSameNamesEveryNight() throws Exception {
        List<List<String>> names = new ArrayList<>();
        for (int rounds = 1; rounds <= 2; rounds++) {
            NightSummary summary = run(options("C6", rounds));
            var xml =
                    DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(
                                    root.resolve("nightly")
                                            .resolve(summary.night())
                                            .resolve("junit.xml")
                                            .toFile());
            var cases = xml.getElementsByTagName("testcase");
            names.add(
                    IntStream.range(0, cases.getLength())
                            .mapToObj(i -> ((Element) cases.item(i)).getAttribute("name"))
                            .toList());
            assertThat(xml.getElementsByTagName("error").getLength()).isEqualTo(3);
            assertThat(xml.getElementsByTagName("failure").getLength()).isZero();
            assertThat(
                            ((Element) xml.getElementsByTagName("property").item(1))
                                    .getAttribute("name"))
                    .isEqualTo("seed");
        }
        assertThat(names.getFirst())
                .hasSize(6)
                .contains("whole night", "canary, sim", "register, kill, sim, 5 nodes")
                .isEqualTo(names.getLast());
    }

    @Test
    void aSmallPartOfTheMatrixIsNotEnoughEvidence() throws Exception {
        NightOptions hurried =
                new NightOptions(CELLS, 1, 1_000, 10, 42, 1, List.of(), 0, Shard.ALL, "");
        NightSummary summary =
                run(
                        hurried,
                        (arguments, log, limit) -> {
                            Thread.sleep(2);
                            return new Night.Finished(results("valid"), 0);
                        });
        assertThat(summary.line()).startsWith("1 of 4 combinations tested; 0 new failures");
        assertThat(summary.outcome().exitStatus()).isEqualTo(2);
        assertThat(summary.advice()).startsWith("Most combinations").contains("--budget");
        Path night = root.resolve("nightly").resolve(summary.night());
        assertThat(Files.readString(night.resolve("index.html")))
                .contains("insufficient-evidence")
                .containsOnlyOnce("\">✓</");
        assertThat(Files.readString(night.resolve("junit.xml")).split("not tested", -1))
                .hasSize(1 + 3);
    }

    @Test
    void githubShowsEachFailureAndTheResult() throws Exception {
        NightSummary summary = run(options("", 2));
        Path file = root.resolve("step.md");
        StringWriter out = new StringWriter();
        GitHubActions.report(Map.of(), root, summary, new PrintWriter(out));
        assertThat(out.toString()).isEmpty();
        var environment = Map.of("GITHUB_ACTIONS", "true", "GITHUB_STEP_SUMMARY", file.toString());
        GitHubActions.report(environment, root, summary, new PrintWriter(out));
        assertThat(out.toString().lines())
                .hasSize(2)
                .anyMatch(line ->
                        line.matches(
                                "::error title=New failure%3A Register workload%2C kill faults%2C 3"
                                        + " simulated nodes::the test printed .*%0Acat"
                                        + " .*\\.log"));
        assertThat(Files.readString(file))
                .startsWith("### 4 of 4 combinations tested")
                .contains("**New failure: Register workload, kill faults, 3 simulated nodes**");
    }

    @Test
    void stoppedNightResumesWithoutRepeatingTests() throws Exception {
        stopAfter = 2;
        assertThat(run(options("C6", 1)).finished()).isFalse();
        Path night = NightFolder.nights(root).getFirst();
        // If the night is killed, the last line may be incomplete.
        Path progress = night.resolve("progress.jsonl");
        Files.writeString(progress, Files.readString(progress) + "{\"verdict\":\"va");
        stopAfter = Integer.MAX_VALUE;
        NightSummary summary = run(options("C6", 1));
        assertThat(summary.runs()).isEqualTo(4);
        assertThat(launched).hasSize(5).doesNotHaveDuplicates();
        assertThat(NightFolder.nights(root)).hasSize(1);
        run(options("C6", 1));
        assertThat(NightFolder.nights(root)).as("a finished night is not resumed").hasSize(2);
    }

    @Test
    void interruptedTestRunsAgainAndIsNotAFailure() throws Exception {
        // Three tests run: the canary (a test with a planted bug), a valid test, and a test with
        // kill faults that ends without results.
        stopAfter = 3;
        assertThat(run(options("C6", 1)).finished()).isFalse();
        assertThat(printed).hasSize(2);
        assertThat(standing).containsOnly(2);
        stopAfter = Integer.MAX_VALUE;
        assertThat(run(options("C6", 1)).runs()).isEqualTo(4);
        assertThat(launched).hasSize(6);
        assertThat(launched.get(3)).isEqualTo(launched.get(2));
    }

    @Test
    void stoppedNightReportsItsWorstResultSoFar() throws Exception {
        stopAfter = 4;
        NightOptions options = options("", 1);
        List<String> verdicts = List.of("valid", "error", "violation", "valid");
        NightSummary summary =
                run(
                        options,
                        (arguments, log, limit) -> {
                            launched.add(String.join(" ", arguments));
                            String verdict = verdicts.get(launched.size() - 1);
                            return new Night.Finished(results(verdict), 0);
                        });
        assertThat(summary.finished()).isFalse();
        assertThat(summary.outcome().exitStatus()).isEqualTo(1);
        assertThat(standing).containsExactly(2, 2, 255, 1);
        standing.clear();
        assertThat(run(options).outcome().exitStatus())
                .as("a violation from before the stop still counts")
                .isEqualTo(1);
    }

    @Test
    void oldUnfinishedNightIsNotResumed() throws Exception {
        stopAfter = 3;
        assertThat(run(options("C6", 1)).finished()).isFalse();
        Path night = NightFolder.nights(root).getFirst();
        Path progress = night.resolve("progress.jsonl");
        Files.setLastModifiedTime(progress, FileTime.from(Instant.now().minusSeconds(11 * 3600)));
        stopAfter = 4;
        assertThat(run(options("C6", 1)).finished()).isFalse();
        assertThat(NightFolder.nights(root)).containsExactly(night);
        Files.setLastModifiedTime(progress, FileTime.from(Instant.now().minusSeconds(13 * 3600)));
        stopAfter = Integer.MAX_VALUE;
        assertThat(run(options("C6", 1)).runs()).isEqualTo(4);
        assertThat(NightFolder.nights(root)).hasSize(2);
    }

    @Test
    void canaryThatHasNotRunIsPending() throws Exception {
        stopAfter = 0;
        assertThat(run(options("C6", 1)).canary()).isEqualTo("pending");
    }

    @Test
    void missedCanaryIsAFailureOfTheHarness() throws Exception {
        NightSummary summary =
                run(
                        options("C6", 1),
                        (arguments, log, limit) -> new Night.Finished(results("valid"), 0));
        assertThat(summary.canary()).isEqualTo("missed");
        assertThat(summary.outcome().exitStatus()).isEqualTo(255);
        assertThat(printed.stream().filter(NightRun::isCanary)).hasSize(3);
    }

    @Test
    void eachKindOfClusterMustFindItsCanary() throws Exception {
        NightOptions options =
                new NightOptions(
                        CELLS,
                        3_600_000,
                        1_000,
                        10,
                        42,
                        1,
                        List.of(
                                new NightOptions.Canary("C6", "sim"),
                                new NightOptions.Canary("L1", "docker")),
                        0,
                        Shard.ALL,
                        "");
        NightSummary summary =
                run(
                        options,
                        (arguments, log, limit) -> {
                            boolean found = arguments.contains("C6");
                            return new Night.Finished(results(found ? "violation" : "valid"), 0);
                        });
        assertThat(printed.stream().filter(NightRun::isCanary).map(NightRun::plantedBug))
                .containsExactly("C6", "L1", "L1", "L1");
        assertThat(summary.canary()).isEqualTo("missed");
        assertThat(summary.problems()).hasSize(1).allMatch(p -> p.contains("L1 was not found"));
        assertThat(summary.outcome().exitStatus()).isEqualTo(255);
    }

    @Test
    void firstTestsCoverTheWholeMatrix() {
        List<String> workloads = List.of("a", "b", "c", "d", "e", "f", "g", "h", "i");
        List<String> faults = List.of("none", "partition", "kill", "pause", "all");
        List<Cell> cells = Cell.matrix(workloads, faults, List.of("sim", "docker"), List.of(3, 5));
        assertThat(cells).hasSize(9 * 5 * 2 * 2).doesNotHaveDuplicates();
        List<Cell> first = cells.subList(0, 9);
        assertThat(first.stream().map(Cell::workload))
                .containsExactlyInAnyOrderElementsOf(workloads);
        assertThat(first.stream().map(Cell::faults)).containsAll(faults);
        assertThat(first.stream().map(cell -> cell.cluster() + cell.nodes()).distinct()).hasSize(4);
        assertThat(cells.subList(0, 60).stream().map(cell -> cell.workload() + cell.faults()))
                .as("the first third of the matrix combines each workload with each fault")
                .containsAll(
                        workloads.stream()
                                .flatMap(workload -> faults.stream().map(fault -> workload + fault))
                                .toList());
    }

    @Test
    void aViolationWinsOverErrors() throws Exception {
        NightSummary summary =
                run(
                        options("", 1),
                        (arguments, log, limit) -> {
                            if (arguments.contains("kill")) {
                                throw new IOException("no more processes");
                            }
                            return new Night.Finished(results("violation"), 1);
                        });
        assertThat(summary.outcome().exitStatus()).isEqualTo(1);
        assertThat(summary.counts()).containsEntry("error", 2).containsEntry("violation", 2);
    }

    @Test
    void shardsCoverTheMatrixAndDoNotChangeSeeds() {
        List<Cell> together =
                Shard.split(3).stream().flatMap(shard -> shard.part(CELLS).stream()).toList();
        assertThat(together).containsExactlyInAnyOrderElementsOf(CELLS);
        assertThat(CELLS.stream().map(cell -> cell.seed(42, 0)).distinct()).hasSameSizeAs(CELLS);
        assertThat(CELLS.getFirst().seed(42, 0)).isNotEqualTo(CELLS.getFirst().seed(42, 1));
    }

    @Test
    void onlyTheFirstValidTestOfACellKeepsItsHistory() throws Exception {
        List<NightRun> runs = new ArrayList<>();
        List<Path> folders = new ArrayList<>();
        for (String verdict : List.of("valid", "valid", "violation", "valid")) {
            Path folder = Files.createDirectories(root.resolve("run" + runs.size()));
            Files.createDirectories(folder.resolve("nodes/n1"));
            Files.writeString(folder.resolve("history.jsonl"), "x");
            Files.writeString(folder.resolve("results.json"), "x");
            NightRun run = test(verdict, folder, runs.size());
            runs.add(Retention.afterTest(NightFolder.at(root), run, runs));
            folders.add(folder);
        }
        assertThat(folders.stream().map(f -> Files.exists(f.resolve("history.jsonl"))))
                .containsExactly(true, false, true, false);
        assertThat(folders).allMatch(f -> Files.exists(f.resolve("results.json")));
    }

    @Test
    void missedCanaryKeepsTheHistoryOfEveryTry() throws Exception {
        List<NightRun> runs = new ArrayList<>();
        for (int round = 0; round < NightResults.CANARY_TRIES; round++) {
            Path folder = Files.createDirectories(root.resolve("run" + round));
            Path history = Files.writeString(folder.resolve("history.jsonl"), "x");
            runs.add(
                    Retention.afterTest(
                            NightFolder.at(root), test("valid", folder, round, "C6"), runs));
            assertThat(history).exists();
        }
    }

    /** Creates nine nights of ten tests each. Every fifth test was not valid. */
    @Test
    void oldNightsLoseTheirValidRuns() throws Exception {
        List<Path> valid = new ArrayList<>();
        List<Path> others = new ArrayList<>();
        for (int day = 1; day <= 9; day++) {
            Path night =
                    Files.createDirectories(
                            root.resolve(String.format("nightly/202601%02dT220000", day)));
            Files.writeString(night.resolve("night.json"), "{}");
            StringBuilder progress = new StringBuilder();
            for (int test = 0; test < 10; test++) {
                String verdict = test % 5 == 4 ? "insufficient-evidence" : "valid";
                Path run = Files.createDirectories(night.resolve("runs/register/" + test));
                Files.writeString(run.resolve("history.jsonl"), "{}");
                (verdict.equals("valid") ? valid : others).add(run);
                progress.append(NightFolder.JSON.writeValueAsString(test(verdict, run, test)));
                progress.append('\n');
            }
            // This run is outside the night's folder, so it must not be deleted.
            Path elsewhere = Files.createDirectories(root.resolve("register/" + day));
            others.add(elsewhere);
            progress.append(NightFolder.JSON.writeValueAsString(test("valid", elsewhere, 99)));
            Files.writeString(night.resolve("progress.jsonl"), progress.append('\n'));
        }
        assertThat(Retention.thinOldNights(root, 7)).isEqualTo(2 * 8);
        assertThat(valid.subList(0, 2 * 8)).noneMatch(Files::exists);
        assertThat(valid.subList(2 * 8, valid.size())).allMatch(Files::exists);
        assertThat(others).allMatch(Files::exists);
        assertThat(Retention.thinOldNights(root, 7)).as("nothing is left to do").isZero();
    }

    private static NightRun test(String verdict, Path folder, int round) {
        return test(verdict, folder, round, null);
    }

    private static NightRun test(String verdict, Path folder, int round, @Nullable String bug) {
        return new NightRun(
                verdict,
                1,
                1,
                folder.toString(),
                "cell",
                "register",
                "none",
                "sim",
                3,
                round,
                1,
                bug,
                1,
                1,
                1,
                null,
                List.of(),
                false,
                "",
                "",
                0,
                null,
                null,
                Map.of(),
                null,
                List.of(),
                0,
                FaultTotals.NONE,
                0,
                null,
                null,
                null,
                ProgramVersion.UNKNOWN,
                null,
                null,
                List.of(),
                null,
                false);
    }

    @Test
    void aNightContinuesTheOutlinesOfTheLastOneWithTheSameNodes() throws Exception {
        List<Integer> firstTurns = new ArrayList<>();
        for (String nodes : List.of("one", "one", "other")) {
            var subject =
                    new NightOptions.Tested(
                            List.of(), nodes, true, List.of(), List.of(), List.of());
            run(
                    new NightOptions(
                            CELLS.subList(0, 1),
                            3_600_000,
                            1_000,
                            10,
                            42,
                            1,
                            List.of(),
                            0,
                            Shard.ALL,
                            "",
                            subject),
                    (arguments, _, _) -> {
                        if (!FakeSearch.isOne(arguments)) {
                            return launch(arguments);
                        }
                        Path runs = Path.of(arguments.get(arguments.indexOf("--store") + 1));
                        firstTurns.add(
                                OutlinePosition.read(runs).turns().getOrDefault("read/3", 0));
                        new OutlinePosition(1, 1, 1, Map.of("read/3", 7)).write(runs);
                        return new FakeSearch(arguments).ended();
                    });
        }

        assertThat(firstTurns).containsExactly(0, 7, 0);
    }

    @Test
    void aFindingIsListedOnceAndTheSituationsAddUp() throws Exception {
        NightOptions options = options("", 1).with(FakeSearch.SEARCHING);
        String stall = "{\"rule\":\"liveness\",\"kind\":\"stall\"}";
        run(
                options,
                (arguments, _, _) -> {
                    var search = new FakeSearch(arguments).reached(Map.of("restart", 2L));
                    search.found(stall);
                    return search.ended();
                });

        NightSummary second =
                run(
                        options,
                        (arguments, _, _) -> {
                            var search = new FakeSearch(arguments).reached(Map.of("snapshot", 3L));
                            search.found(stall);
                            search.found("{\"rule\":\"no crash\",\"kind\":\"crash\"}");
                            return search.ended();
                        });
        assertThat(second.line()).contains("1 new failure, 1 known");
        assertThat(second.situations()).containsEntry("snapshot", 12L);
        assertThat(root.resolve("nightly").resolve(second.night()).resolve("index.html"))
                .content()
                .containsOnlyOnce("New: a crash")
                .contains(
                        "In 4 of 4 tests",
                        "This nightly run reached 1 of 26. With the earlier ones, 2");
    }
}
