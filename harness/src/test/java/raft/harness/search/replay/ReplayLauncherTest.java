package raft.harness.search.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.plan.RequestedSettings;
import raft.harness.search.SavedFailure;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.SubjectRun;
import raft.harness.search.TestSubjects;
import raft.harness.search.Transcript;
import raft.harness.search.engine.Search;
import raft.harness.search.kept.KeptFindings;
import raft.harness.subject.Subject;
import raft.harness.virtual.sim.ScenarioFile;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Replays the saved files of a finding of our own node, in the simulation. */
@Tag("slow")
final class ReplayLauncherTest {
    @TempDir private Path root;
    @TempDir private Path project;
    private Subject wrong;
    private Path run;

    private Subject node(String edit) throws IOException {
        return TestSubjects.ownNode(TestSubjects.plant(edit, project.resolve("bug.json")));
    }

    @BeforeEach
    void findBug() throws Exception {
        // The node answers a write before it is committed.
        wrong = node("C6");
        var options = new SearchOptions.Builder(root);
        options.count = 1;
        options.time = Duration.ofSeconds(2);
        options.shrinking = Duration.ZERO;
        SearchResult found =
                Search.run(wrong, options.build(wrong), new Transcript(), new CommandRecord());
        run = found.folder().distinctFindings().getFirst().evidence();
    }

    private ReplayResult replay(Subject subject, SavedFailure saved) throws Exception {
        var options =
                new ReplayOptions(
                        root, SubjectRun.Context.NONE, null, RequestedSettings.NOTHING, 0, null);
        return ReplayLauncher.run(
                subject,
                saved,
                options,
                new Transcript(),
                new ReplayLauncher.Judging(new CommandRecord(), KeptFindings.NONE, false));
    }

    private SavedFailure copyOf(String name) throws IOException {
        Path copy = Files.copy(run.resolve(name), project.resolve("kept.json"));
        return name.equals(SavedRun.PLAN)
                ? SavedFailure.ofPlan(copy)
                : SavedFailure.ofScenario(copy);
    }

    private Path latest() throws IOException {
        return root.resolve("latest").toRealPath();
    }

    @Test
    void anUnchangedProgramRepeatsItsRun() throws Exception {
        ReplayResult result = replay(wrong, SavedFailure.ofRun(new SavedRun(run)));

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.CAME_BACK);
        assertThat(result.figures())
                .extracting("program", "sameRun", "runs")
                .containsExactly("unchanged", true, 1);
        assertThat(new ReplayResultWording(result).lastLine())
                .isEqualTo("CAME BACK: in exactly the original run.");
        assertThat(latest()).isEqualTo(result.chief().saved().folder().toRealPath());
    }

    @ParameterizedTest
    @ValueSource(strings = {SavedRun.PLAN, ScenarioFile.NAME})
    void aCopyOfOneFileShowsTheFindingToo(String name) throws Exception {
        ReplayResult result = replay(wrong, copyOf(name));

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.CAME_BACK);
        assertThat(result.figures().program()).isEqualTo("unchanged");
        assertThat(result.chiefFinding())
                .isEqualTo(new SavedRun(run).results().signatures().getFirst());
    }

    @Test
    void aFixNeedsAllItsRunsAndKeepsOnlyTheFirst() throws Exception {
        ReplayResult result = replay(node("B1"), copyOf(ScenarioFile.NAME));

        assertThat(result.kind()).isEqualTo(ReplayResult.Kind.FIXED);
        assertThat(result.outcome()).isEqualTo(Outcome.VALID);
        assertThat(result.passCount()).isEqualTo(result.figures().passesNeeded());
        assertThat(run.getParent().toFile().list()).hasSize(2);
        assertThat(SavedFailure.ofRun(new SavedRun(latest())).replayed())
                .as("the next replay asks about the same finding")
                .isEqualTo(project.resolve("kept.json").toRealPath());
    }

    @Test
    void aDebuggerCannotReachNodesInMemory() throws IOException {
        SavedFailure saved = SavedFailure.ofRun(new SavedRun(run));
        var options =
                new ReplayOptions(
                        root, SubjectRun.Context.NONE, null, RequestedSettings.NOTHING, 0, null);

        assertThatThrownBy(() ->
                        new DebugReplay("n1", Duration.ZERO, null)
                                .run(wrong, saved, options, new Transcript()))
                .hasMessageContaining("--debug needs nodes of --run");
    }
}
