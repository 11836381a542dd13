package raft.harness.search.warm;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FindingKind;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.RunHandle;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Runs the scenarios of a search on clusters of real processes, in real or in virtual time. */
public final class ProcessRunPool extends RunPool {

    /** A cluster that starts faster leaves enough of the processor to start others at once. */
    static final double CHEAP_START_SECONDS = 3;

    private final ScenarioRunner real;
    private final @Nullable VirtualTimeRunner scheduled;

    private ExecutionMode mode = ExecutionMode.REAL;
    private long seedCount;
    private Deadline booted = Deadline.after(Duration.ZERO);
    private CoverageTotals replayed = CoverageTotals.NONE;

    /**
     * @param scheduled null if the nodes cannot run in virtual time
     */
    public ProcessRunPool(
            ScenarioRunner real, @Nullable VirtualTimeRunner scheduled, SearchListener observer) {
        super(observer);
        this.real = real;
        this.scheduled = scheduled;
    }

    public boolean hasVirtualTime() {
        return scheduled != null;
    }

    /** Returns the mode of new storms. */
    public ExecutionMode mode() {
        return mode;
    }

    public void setMode(ExecutionMode next) {
        mode = next;
    }

    public ScenarioRunner real() {
        return real;
    }

    /** Only if it {@link #hasVirtualTime}. */
    public VirtualTimeRunner scheduled() {
        return Objects.requireNonNull(scheduled);
    }

    private ScenarioRunner runner() {
        return mode.usesScheduler() ? scheduled() : real;
    }

    public double startSeconds() {
        return runner().startSeconds();
    }

    /** See {@link ScenarioRunner#stalledStart}. Real time counts first. */
    public List<String> stalledStart() {
        boolean isKnown =
                scheduled == null || real.startSeconds() > 0 || !real.stalledStart().isEmpty();
        return isKnown ? real.stalledStart() : scheduled().stalledStart();
    }

    public boolean startsCheaply() {
        return runner().bootSeconds() < CHEAP_START_SECONDS;
    }

    /** Returns whether the newest cluster has had the time to boot. */
    public boolean hasBooted() {
        return booted.hasPassed();
    }

    @Override
    public Job start(Work task, Receiver receiver) {
        booted = Deadline.after(Duration.ofMillis((long) (1e3 * runner().bootSeconds())));
        return super.start(task, receiver);
    }

    public Job start(
            Scenario first,
            ScenarioRunner.EpisodeSource more,
            ScenarioRunner.Conditions conditions,
            Receiver receiver) {
        ScenarioRunner present = runner();
        return start(handle -> present.run(first, more, conditions, handle), receiver);
    }

    /** Starts a run in virtual time. */
    public Job play(
            EpisodeScript episodeScript, ScenarioRunner.Conditions conditions, Receiver receiver) {
        return start(
                handle -> scheduled().play(episodeScript, conditions, handle), counting(receiver));
    }

    /** Returns null if the run has not come to its end in time. */
    public @Nullable RunResult playToEnd(
            EpisodeScript episodeScript,
            ScenarioRunner.Conditions conditions,
            Deadline end,
            String progress)
            throws IOException, InterruptedException {
        Job job = play(episodeScript, conditions, _ -> {});
        return await(job, end::hasPassed, progress);
    }

    /**
     * Starts a run that tries to show a finding again, in the same kind of time. See {@link
     * RunHandle#hasEndedAtLoop}.
     */
    public Job replay(Scenario scenario, Finding finding, Receiver receiver) {
        ScenarioRunner.Conditions conditions = ScenarioRunner.Conditions.ofReplay(finding);
        if (!finding.run().mode().usesScheduler()) {
            return playOn(real, scenario, conditions, receiver);
        }
        EpisodeScript.End end =
                finding.kind() == FindingKind.STALL
                        ? EpisodeScript.End.AT_VIOLATION_OR_LOOP
                        : EpisodeScript.End.AT_VIOLATION;
        return play(
                EpisodeScript.of(scenario, end).withLaterSeed(++seedCount), conditions, receiver);
    }

    /** Starts a run that tries to show a finding in real time, at true speed. */
    public Job confirm(Scenario scenario, Finding finding, Receiver receiver) {
        boolean isSimulated = finding.run().mode().usesScheduler();
        Job job =
                playOn(
                        isSimulated ? real.apart() : real,
                        scenario,
                        ScenarioRunner.Conditions.ofReplay(finding)
                                .with(ScenarioRunner.Condition.TRUE_SPEED),
                        receiver);
        // The search has not needed real time so far, so it must not end if that does not work.
        job.mayFail = isSimulated;
        return job;
    }

    private Job playOn(
            ScenarioRunner runner,
            Scenario scenario,
            ScenarioRunner.Conditions conditions,
            Receiver receiver) {
        return start(
                handle ->
                        runner.run(scenario, ScenarioRunner.EpisodeSource.NONE, conditions, handle),
                counting(receiver));
    }

    /** See {@link ScenarioRunner#record}. */
    public void record(Finding finding) {
        (finding.run().mode().usesScheduler() ? scheduled() : real).record(finding);
    }

    private Receiver counting(Receiver receiver) {
        return result -> {
            countMessages(result);
            receiver.ended(result);
        };
    }

    /** Adds the messages of a replay to {@link #replayedMessages}. */
    public void countMessages(RunResult replay) {
        replayed = replayed.plus(CoverageTotals.ofAuxiliary(replay.results().messages()));
    }

    /** Returns what the messages of all replays have shown. */
    public CoverageTotals replayedMessages() {
        return replayed;
    }

    @Override
    public void close() {
        super.close();
        real.cleanUp();
    }
}
