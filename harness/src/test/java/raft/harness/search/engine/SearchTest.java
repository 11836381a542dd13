package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.FaultKind;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.plan.Scenario;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.CoverageSummary;
import raft.harness.real.netns.Namespaces;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.TestSubjects;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.testing.NeedsPrograms;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Searches examples with a mistake, fixes them, and searches again. */
@NeedsPrograms("python3")
@Timeout(600)
@Tag("slow")
final class SearchTest {
    private static final String MAJORITY = "len(nodes) // 2 + 1";

    @TempDir private Path project;
    @TempDir private Path root;
    private final List<String> printed = new CopyOnWriteArrayList<>();
    private boolean isTrusted = true;

    private SearchResult search(Subject subject, Consumer<SearchOptions.Builder> choices)
            throws Exception {
        var options = new SearchOptions.Builder(root);
        options.retries = true;
        options.failsFast = true;
        options.jobs = 1;
        options.shrinking = Duration.ZERO;
        options.budget = Duration.ofMinutes(8);
        choices.accept(options);
        printed.clear();
        return Search.run(
                subject,
                options.build(subject),
                new SearchListener() {
                    @Override
                    public void print(String line) {
                        if (line.startsWith("Saved failure")) {
                            printed.add(line);
                        }
                    }

                    @Override
                    public boolean trusts(Path file) {
                        return isTrusted;
                    }
                },
                new CommandRecord());
    }

    private Subject withMajority(String majority) throws Exception {
        return TestSubjects.program(
                "python3 " + TestSubjects.edited("raft.py", MAJORITY, majority, project));
    }

    @Test
    void aSavedFailureComesBackUntilItIsFixed() throws Exception {
        Subject wrong = withMajority("1");
        long seed = search(wrong, options -> options.firstSeed = 700).failures().getFirst().seed();

        SearchResult again = search(wrong, _ -> {});
        assertThat(printed).singleElement().asString().endsWith(") came back");
        assertThat(again.failures()).extracting(CampaignFolder.Failure::seed).containsExactly(seed);

        assertThat(search(withMajority(MAJORITY), options -> options.count = 1).failures())
                .isEmpty();
        assertThat(printed).singleElement().asString().endsWith(") did not come back this time");
    }

    @Test
    void savedFailuresOfOthersDoNotRun() throws Exception {
        Subject wrong = withMajority("1");
        SearchResult first = search(wrong, _ -> {});
        Consumer<SearchOptions.Builder> brief = options -> options.count = 1;

        search(TestSubjects.program(TestSubjects.HOME.resolve("examples/raft.py")), brief);
        assertThat(printed).as("of another program").isEmpty();

        isTrusted = false;
        FileTools.deleteTree(search(wrong, brief).folder().path());
        assertThat(printed).as("of another user").isEmpty();

        isTrusted = true;
        Path file = first.folder().wholeScenario(first.failures().getFirst().seed());
        Scenario saved = ScenarioFile.read(file);
        ScenarioFile.write(
                file,
                saved.with(saved.options().withNames(List.of("a", "b", "c", "d", "e"))),
                Showed.NOTHING);
        search(wrong, brief);
        assertThat(printed).as("with its own names for the nodes' folders").isEmpty();

        Files.writeString(file, "{");
        assertThat(search(wrong, brief).totals().seedCount()).isOne();
    }

    @Test
    void aLimitedSearchUsesOnlyThoseFaultsAndRepeatsByFile() throws Exception {
        SearchResult result = search(withMajority("1"), options -> options.faults = "pause");
        Path file = CampaignFolder.newestFailure(root).testCase();

        assertThat(result.failures().getFirst().repeat()).contains(file.getFileName().toString());
        assertThat(ScenarioFile.read(file).plan().faults())
                .extracting(fault -> fault.kind().family())
                .containsOnly(FaultKind.Family.PAUSE);
    }

    @Test
    void theFirstSeedsHaveAnEvenClusterAndALongBacklog() throws Exception {
        assertThat(
                        search(withMajority("(len(nodes) + 1) // 2"), options -> options.count = 12)
                                .outcome())
                .isEqualTo(Outcome.VIOLATION);

        Coverage coverage =
                search(withMajority(MAJORITY), options -> options.count = 4).totals().coverage();
        assertThat(coverage.goals().reached()).contains(CoverageGoal.LONG_BACKLOG);
        assertThat(CoverageSummary.lines(coverage, "more"))
                .hasSizeLessThanOrEqualTo(6)
                .allMatch(line -> line.length() <= 80)
                .anyMatch(line -> line.startsWith("Needs frequent, readable snapshots: snapshot"));
    }

    @Test
    @Tag("containers") // Like containers, namespaces need real time.
    @NeedsPrograms("gcc")
    @Tag("nightly") // In real time, luck decides how many minutes this takes.
    void aBugWithSocketsIsFoundAndTriedAgain() throws Exception {
        assumeTrue(Namespaces.problem().isEmpty(), Namespaces.problem());
        TestSubjects.edited("sockets/raft.names", "", "", project);
        TestSubjects.edited(
                "sockets/node.py", ">= [self.log[-1][\"term\"], len(self.log)]", ">= []", project);
        Subject subject = TestSubjects.sockets(project);

        SearchResult found = search(subject, _ -> {});
        assertThat(found.outcome()).isEqualTo(Outcome.VIOLATION);
        assertThat(found.totals().coverage().goals().reached()).contains(CoverageGoal.NEW_LEADER);

        assertThat(search(subject, _ -> {}).outcome()).isEqualTo(Outcome.VIOLATION);
        assertThat(printed).first().asString().startsWith("Saved failure");
    }
}
