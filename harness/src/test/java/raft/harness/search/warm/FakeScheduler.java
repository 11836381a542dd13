package raft.harness.search.warm;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;

import raft.harness.cluster.ExecutionMode;
import raft.harness.cluster.Intervention;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.Outcome;
import raft.harness.plan.PlanFile;
import raft.harness.plan.ReproductionParameters;
import raft.harness.plan.SavedNodeEnvironment;
import raft.harness.plan.Scenario;
import raft.harness.search.EpisodeScript;
import raft.harness.search.RunHandle;
import raft.harness.search.RunResult;
import raft.harness.search.TestSubjects;
import raft.harness.subject.Subject;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Like {@link FakeRunner}, in virtual time: each run saves the episodes that repeat it. */
public final class FakeScheduler implements VirtualTimeRunner {
    /**
     * What a cluster has played so far.
     *
     * @param kinds those of its faults, without the one that an experiment leaves out
     */
    public record Played(long seed, List<FaultKind> kinds, boolean isReplay) {}

    public final AtomicInteger replayCount = new AtomicInteger();

    /** What each cluster has played. */
    public final List<List<Scenario>> clusters = new CopyOnWriteArrayList<>();

    public final FakeTimer timer = new FakeTimer();

    public boolean sendsAwaitedMessages = true;
    private final Path folder;
    private final BiConsumer<Played, ObjectNode> bugs;
    private volatile boolean hasStarted;

    /**
     * @param bugs changes the results of a valid run
     */
    public FakeScheduler(Path folder, BiConsumer<Played, ObjectNode> bugs) {
        this.folder = folder;
        this.bugs = bugs;
    }

    @Override
    public RunResult run(
            Scenario first, EpisodeSource more, Conditions conditions, RunHandle handle)
            throws IOException {
        return run(first, more, null, conditions, handle);
    }

    @Override
    public RunResult play(EpisodeScript episodeScript, Conditions conditions, RunHandle handle)
            throws IOException {
        replayCount.incrementAndGet();
        Iterator<Scenario> episodes = episodeScript.scenarios().iterator();
        return run(
                episodes.next(),
                _ -> Iterators.getNext(episodes, null),
                episodeScript,
                conditions,
                handle);
    }

    private RunResult run(
            Scenario first,
            EpisodeSource more,
            EpisodeScript episodeScript,
            Conditions conditions,
            RunHandle handle)
            throws IOException {
        var nodes =
                new FakeRunner(
                        folder,
                        (run, results) ->
                                bugs.accept(played(run.scenario(), episodeScript), results));
        nodes.mode = ExecutionMode.SCHEDULED;
        nodes.sendsAwaitedMessages = sendsAwaitedMessages;
        List<Scenario> episodes = new ArrayList<>(List.of(first));
        EpisodeSource noted =
                progress -> {
                    Scenario next = more.next(progress);
                    Stream.ofNullable(next).forEach(episodes::add);
                    return next;
                };
        RunResult run = nodes.run(first, noted, conditions, handle);
        hasStarted |= run.outcome() != Outcome.ERROR;
        clusters.add(episodes);
        PlanFile.keep(
                ReproductionParameters.of(
                        episodes,
                        false,
                        nodes.faultCounts(nodes.runs.getLast()).triggers().elementSet()),
                Iterables.getFirst(run.results().signatures(), null),
                run.planFile());
        return run;
    }

    private static Played played(Scenario scenario, EpisodeScript episodeScript) {
        Intervention experiment = episodeScript == null ? null : episodeScript.intervention();
        List<FaultKind> kinds =
                scenario.plan().faults().stream()
                        .filter(fault ->
                                !new Intervention.WithoutFault(fault.id()).equals(experiment))
                        .map(PlannedFault::kind)
                        .toList();
        return new Played(scenario.options().seed(), kinds, episodeScript != null);
    }

    @Override
    public double startSeconds() {
        return hasStarted ? 1e-9 : 0;
    }

    @Override
    public VirtualTimeRunner inEnvironment(SavedNodeEnvironment saved) {
        return this;
    }

    @Override
    public Subject subject() {
        return TestSubjects.ownNode(null);
    }

    @Override
    public void buildImages() {}

    @Override
    public ProcessorTimer startTimer() {
        return timer;
    }
}
