package raft.harness.search.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import raft.harness.explain.report.ReportPage;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchPage;
import raft.harness.search.SearchResult;
import raft.harness.search.TestSubjects;
import raft.harness.search.Transcript;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Searches our own node in the simulation, with a planted bug and after its fix. */
final class SeedSearchTest {
    /** The node answers a write before it is committed, which every seed shows. */
    private static final String BUG = "C6";

    private static final String HARMLESS = "B1";

    @TempDir private Path root;
    @TempDir private Path project;
    private Transcript transcript;

    private Subject node(String edit) throws IOException {
        return TestSubjects.ownNode(TestSubjects.plant(edit, project.resolve("bug.json")));
    }

    private SearchResult search(Subject subject, Consumer<SearchOptions.Builder> choices)
            throws Exception {
        var options = new SearchOptions.Builder(root);
        options.retries = true;
        options.count = 2;
        options.time = Duration.ofSeconds(3);
        options.shrinking = Duration.ZERO;
        choices.accept(options);
        transcript = new Transcript();
        return Search.run(subject, options.build(subject), transcript, new CommandRecord());
    }

    @Test
    @Tag("slow")
    void seedsThatFailAlikeAreOneFindingWithAShrunkRun() throws Exception {
        SearchResult result = search(node(BUG), options -> options.shrinking = Duration.ofHours(1));

        assertThat(result.outcome()).isEqualTo(Outcome.VIOLATION);
        assertThat(result.folder().verdict()).isEqualTo(Outcome.VIOLATION);
        assertThat(result.failures())
                .extracting(CampaignFolder.Failure::seed)
                .containsExactly(1L, 2L);
        List<SavedFinding> findings = result.folder().distinctFindings();
        assertThat(findings).extracting(SavedFinding::count).containsExactly(2L);
        Path run = findings.getFirst().evidence();
        assertThat(root.resolve("latest").toRealPath()).isEqualTo(run.toRealPath());
        assertThat(ScenarioFile.read(run.resolve(ScenarioFile.NAME)).plan().faults()).isEmpty();
        Path folder = result.folder().path();
        assertThat(SearchPage.html(folder, folder, ""))
                .contains("1 finding", folder.relativize(run).resolve(ReportPage.FILE).toString());
    }

    @Test
    @Tag("slow")
    void aSavedFailureRunsFirstUntilItIsFixed() throws Exception {
        Subject wrong = node(BUG);
        search(
                wrong,
                options -> {
                    options.firstSeed = 700;
                    options.count = 1;
                });

        SearchResult again = search(wrong, options -> options.failsFast = true);
        assertThat(transcript.retries()).singleElement().asString().endsWith(") came back");
        assertThat(again.failures()).extracting(CampaignFolder.Failure::seed).containsExactly(700L);

        SearchResult fixed = search(node(HARMLESS), _ -> {});
        assertThat(transcript.retries())
                .singleElement()
                .asString()
                .endsWith(") did not come back this time");
        assertThat(fixed.outcome()).isEqualTo(Outcome.VALID);
        assertThat(fixed.totals().seedCount()).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void anotherBugIsNoSignThatTheSavedOneIsGone() throws Exception {
        Subject wrong = node(BUG);
        Path failures =
                search(wrong, options -> options.count = 1)
                        .folder()
                        .path()
                        .resolve("failures.jsonl");
        ObjectNode line = (ObjectNode) JsonMapper.shared().readTree(failures);
        line.put("rule", Rules.ONE_VOTE.name()).remove("signature");
        Files.writeString(failures, line + "\n");

        assertThat(search(wrong, options -> options.failsFast = true).outcome())
                .isEqualTo(Outcome.VIOLATION);
        assertThat(transcript.retries())
                .singleElement()
                .asString()
                .contains(") could not be checked. Another finding showed");
    }

    @Test
    @Tag("slow")
    void aSavedFileCannotBringFaultsThatTheUserRulesOut() throws Exception {
        Subject wrong = node(BUG);
        search(wrong, options -> options.faults = "kill");

        search(wrong, options -> options.faults = "pause");

        assertThat(transcript.retries()).isEmpty();
    }

    @Test
    @Tag("slow")
    void mergedShardsHaveEachFindingOnceAndNameWhatIsMissing() throws Exception {
        Subject wrong = node(BUG);
        List<Path> parts = new ArrayList<>();
        for (Shard shard : Shard.split(3).subList(0, 2)) {
            SearchResult part =
                    search(
                            wrong,
                            options -> {
                                options.count = 3;
                                options.retries = false;
                                options.shard = shard;
                            });
            part.folder().findings().packRuns();
            parts.add(part.folder().path());
        }

        try (var folders = new ShardFolders(parts)) {
            SearchResult merged =
                    CampaignFolder.merge(project.resolve("merged"), folders, new CommandRecord());

            assertThat(merged.totals().seedCount()).isEqualTo(2);
            assertThat(merged.missing()).containsExactly(new Shard(3, 3));
            assertThat(merged.folder().distinctFindings())
                    .singleElement()
                    .matches(one ->
                            one.count() == 2 && one.hasRun() && one.evidence().startsWith(project));
        }
    }

    @Test
    void aSearchCannotUseFaultsThatNoNodeHas() {
        Subject right = TestSubjects.ownNode(null);

        var options = new SearchOptions.Builder(root);
        assertThat(Search.whyNot(right, options.build(right))).isEmpty();
        options.faults = "partition";
        options.nodes = 1;
        assertThat(Search.whyNot(right, options.build(right))).contains("none of the faults");
    }
}
