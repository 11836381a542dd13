package raft.harness.search.replay;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.NodeEnvironment;
import raft.harness.plan.PlanFile;
import raft.harness.plan.RecordedTest;
import raft.harness.plan.Recording;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The saved run or file that a replay repeats. It has a plan, a scenario, or both.
 *
 * @param run null for a copy of a file
 * @param content what the plan's file says
 * @param showed what the scenario's file says
 */
public record ReplaySource(
        Path path,
        @Nullable SavedRun run,
        @Nullable Path plan,
        PlanFile.@Nullable Content content,
        @Nullable Path scenario,
        Showed showed) {

    /**
     * @throws IOException with one sentence for the user
     */
    public static ReplaySource ofRun(SavedRun run) throws IOException {
        Path plan = run.folder().resolve(SavedRun.PLAN);
        Path scenario = run.folder().resolve(ScenarioFile.NAME);
        boolean hasScenario = Files.exists(scenario);
        return new ReplaySource(
                run.folder(),
                run,
                plan,
                PlanFile.content(plan),
                hasScenario ? scenario : null,
                hasScenario ? ScenarioFile.showed(scenario) : Showed.NOTHING);
    }

    /** Reads a plan, and the run in whose folder it lies. */
    public static ReplaySource ofPlan(Path file) throws IOException {
        SavedRun run = new SavedRun(file.toAbsolutePath().resolveSibling(""));
        return file.endsWith(SavedRun.PLAN) && Files.exists(run.history())
                ? ofRun(run)
                : new ReplaySource(file, null, file, PlanFile.content(file), null, Showed.NOTHING);
    }

    public static ReplaySource ofScenario(Path file) throws IOException {
        var _ = ScenarioFile.read(file);
        return new ReplaySource(file, null, null, null, file, ScenarioFile.showed(file));
    }

    @Nullable Recording recording() {
        return content == null ? null : content.recording();
    }

    /** Returns null if the run has passed, or if its files do not say what it showed. */
    public @Nullable FindingSignature finding() {
        FindingSignature ofPlan = content == null ? null : content.finding();
        FindingSignature ofRun =
                run == null ? null : Iterables.getFirst(run.results().signatures(), null);
        return ofPlan != null ? ofPlan : ofRun != null ? ofRun : showed.finding();
    }

    public boolean hasFailed() {
        return finding() != null
                || Outcome.VIOLATION
                        .label()
                        .equals(run == null ? showed.verdict() : run.results().verdict());
    }

    /**
     * Returns what this run has replayed, if it has not failed itself and that still exists;
     * otherwise null.
     */
    public @Nullable Path replayed() throws IOException {
        Recording recording = recording();
        if (run == null || recording == null || recording.replayOf() == null || hasFailed()) {
            return null;
        }
        Path original =
                run.folder()
                        .toRealPath()
                        .resolve(recording.replayOf().replace("\0", ""))
                        .normalize();
        return Files.exists(original) ? original : null;
    }

    FailureRate rate() {
        return content == null ? FailureRate.UNKNOWN : content.rate();
    }

    Set<Promise> waived() {
        Recording recording = recording();
        List<String> labels =
                run != null
                        ? run.results().waived()
                        : recording == null ? List.of() : recording.waived();
        return labels.stream().map(Promise::ofLabel).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the settings of its test, or null if the file has none. */
    @Nullable RecordedTest settings() {
        Recording recording = recording();
        return run != null && content != null
                ? run.settings(content.plan())
                : recording == null ? null : recording.test();
    }

    /** Returns whether a search has played its episodes under the scheduler. */
    public boolean hasEpisodes() {
        return content != null && content.reproducer() != null;
    }

    boolean wasScheduled() {
        RecordedTest settings = settings();
        return hasEpisodes() || (settings != null && settings.scheduled());
    }

    /**
     * Returns whether a search's finding can show with fast clocks, which give more tries in the
     * same time.
     */
    boolean suitsFastClocks() {
        FindingSignature finding = finding();
        return content != null
                && (run == null || run.parameters().fromSearch())
                && finding != null
                && finding.kind().countsAtAnySpeed()
                && content.plan().isPaced()
                && !content.plan().faults().isEmpty();
    }

    /** Returns null unless the scheduler has run it. */
    public @Nullable NodeEnvironment environment() {
        Recording recording = recording();
        return recording == null ? null : recording.environment();
    }
}
