package raft.harness.search.triage;

import com.google.common.collect.Lists;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.Scenario;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.FindingPrecondition;
import raft.harness.search.PlanParts;
import raft.harness.search.RunPool;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.Shrinker;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.support.text.Plural;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;

/**
 * Tells a {@link Shrinker} whether a smaller plan still fails, by playing it on new clusters. A
 * real run may pass by chance, so a cluster plays a short plan several times. The last third of the
 * time counts how often the result fails.
 */
final class ShrinkingOracle implements Shrinker.Oracle {
    private static final int COUNTED_RUNS = 5;

    /**
     * Without a budget, a rare failure in virtual time gets so many other seeds, however long they
     * take.
     */
    private static final int SEEDS_MIN = 20;

    /** A run without faults lasts this long on the nodes' clocks. */
    private static final Duration CALM_TIME = Duration.ofSeconds(4);

    /** A run of the candidate with this index, and the finding if the run has shown it. */
    private record Attempt(int index, @Nullable Finding shown, boolean hasEndedAtLoop) {}

    private final ProcessRunPool pool;
    private final IntSupplier width;
    private final SearchListener listener;
    private final Finding original;
    private final String usualWorkload;
    private final Deadline end;
    private final Duration countingTime;
    private final Deadline reducingEnd;

    /** The smallest part of the original plan that has shown the finding. */
    private FaultPlan smallest;

    private String workload;
    private @Nullable Finding reproduced;

    /** Whether the run of {@link #reproduced} has not waited for the whole time of a stall. */
    private boolean isAssumed;

    private int runCount;

    /** Plays the candidates; null if warm clusters do. */
    private @Nullable ShorterTests tests;

    /**
     * @param width how many fast clusters the machine can run at a time
     */
    ShrinkingOracle(
            Finding finding,
            String usualWorkload,
            ProcessRunPool pool,
            IntSupplier width,
            Duration time,
            SearchListener listener)
            throws IOException {
        this.original = finding;
        this.usualWorkload = usualWorkload;
        this.workload = finding.run().scenario().workload();
        this.pool = pool;
        this.width = width;
        this.listener = listener;
        this.smallest = finding.scenario().plan();
        this.end = Deadline.after(time);
        this.countingTime = time.dividedBy(4);
        this.reducingEnd = Deadline.after(time.multipliedBy(2).dividedBy(3));
    }

    /**
     * Returns the finding with its smallest plan, and with how often that plan fails.
     *
     * @param hasBudget whether the user has limited the time, so that the count must end with it
     */
    Finding smallest(boolean hasBudget) throws IOException, InterruptedException {
        reduce();
        if (original.run().mode().repeatsExactly()) {
            tryUsualWorkload();
            confirmStall();
            return smallestInVirtualTime(hasBudget);
        }
        return mostFrequent();
    }

    /** Like {@link #smallest}, for the finding of a test. */
    Finding smallestTest(ShorterTests shorter) throws IOException, InterruptedException {
        tests = shorter;
        reduce();
        return mostFrequent();
    }

    private void reduce() {
        if (!smallest.faults().isEmpty() && firstFailing(List.of(FaultPlan.NONE)) < 0) {
            var _ = new Shrinker(this).fewerFaults(original.run().scenario().with(smallest));
        }
    }

    /**
     * Counts the failures of one round of the smallest plan, and of several rounds if those are
     * rare.
     */
    private Finding mostFrequent() throws IOException, InterruptedException {
        Finding once = counted(1);
        int rounds = PlanParts.rounds(smallest);
        Finding more =
                2 * once.failedCount() > once.runCount() || rounds == 1 ? once : counted(rounds);
        Finding best = more.failedCount() > once.failedCount() ? more : once;
        if (best.failedCount() > 0) {
            return best;
        }
        return reproduced == null
                ? original.seenIn(0, runCount, 1)
                : reproduced.seenIn(1, 1 + more.runCount(), rounds);
    }

    /** Large values and deletes should be named only if the finding needs them. */
    private void tryUsualWorkload() {
        boolean isUnusual =
                !workload.equals(usualWorkload)
                        && (original.preconditions().contains(FindingPrecondition.LARGE_VALUES)
                                || original.preconditions().contains(FindingPrecondition.DELETES));
        // A plan that no other seed has shown would most likely pass for that reason.
        if (!isUnusual || reproduced == null) {
            return;
        }
        String drawn = workload;
        workload = usualWorkload;
        if (firstFailing(List.of(smallest), end) < 0) {
            workload = drawn;
        }
    }

    /**
     * Plays the last run again, for the whole time of a stall. If it recovers, the original plan
     * stays.
     */
    private void confirmStall() throws IOException, InterruptedException {
        if (reproduced == null || !isAssumed) {
            return;
        }
        Deadline patience =
                end.plus(Duration.ofSeconds(2 * (long) original.run().cost().seconds()));
        RunResult whole =
                pool.playToEnd(
                        EpisodeScript.of(reproduced.run()),
                        ScenarioRunner.Conditions.ofReplay(original),
                        patience,
                        "confirming the smallest schedule");
        reproduced = whole == null ? null : original.in(whole);
    }

    /** One round of the smallest plan may be too rare. The last failed run is then the result. */
    private Finding smallestInVirtualTime(boolean hasBudget)
            throws IOException, InterruptedException {
        Finding last = reproduced == null ? original : reproduced;
        boolean isOneRound =
                last.run().scenario().plan().faults().size() <= smallest.faults().size();
        int onceCount = 0;
        if (!isOneRound && reproduced != null) {
            FailureRateSampler once =
                    withOtherSeeds(
                            EpisodeScript.of(
                                    scenario(smallest), EpisodeScript.End.AFTER_LAST_EPISODE),
                            0);
            onceCount = once.runCount();
            for (RunResult run : once.failed()) {
                Finding shown = original.in(run);
                if (shown != null) {
                    return shown.seenIn(once.failed().size(), once.runCount(), 1);
                }
            }
        }
        FailureRateSampler same =
                withOtherSeeds(EpisodeScript.of(last.run()), hasBudget ? 0 : SEEDS_MIN);
        // If the time has run out, the passes of one round still show that the failure is rare.
        return last.seenIn(
                same.failed().size(), same.runCount() > 0 ? same.runCount() : onceCount, 1);
    }

    /**
     * @param seedsMin how many seeds it tries even if the time is over, unless their failures give
     *     a rate before
     */
    private FailureRateSampler withOtherSeeds(EpisodeScript episodeScript, int seedsMin)
            throws IOException, InterruptedException {
        var trials = new FailureRateSampler(pool, original.signature(), listener);
        Deadline starts = Deadline.after(countingTime);
        trials.play(
                episodeScript,
                ScenarioRunner.Conditions.ofReplay(original),
                width,
                count ->
                        (count < seedsMin && !trials.rate().wasMeasured())
                                || (count < FailureRateSampler.USUAL_COUNT
                                        && !starts.hasPassed()
                                        && !end.hasPassed()),
                seedsMin > 0 ? Deadline.NEVER : end.plus(RunPool.GRACE));
        return trials;
    }

    private Finding counted(int rounds) throws IOException, InterruptedException {
        List<Attempt> all =
                attempt(
                        Collections.nCopies(COUNTED_RUNS, PlanParts.repeated(smallest, rounds)),
                        end,
                        false);
        List<Finding> failed = all.stream().map(Attempt::shown).filter(Objects::nonNull).toList();
        return (failed.isEmpty() ? original : failed.getFirst())
                .seenIn(failed.size(), all.size(), rounds);
    }

    @Override
    public int failing(List<Scenario> candidates) {
        // The plan without faults was tried first.
        return firstFailing(
                candidates.stream()
                        .map(Scenario::plan)
                        .takeWhile(plan -> !plan.faults().isEmpty())
                        .map(plan -> PlanParts.only(plan, plan.faults()))
                        .toList());
    }

    private int firstFailing(List<FaultPlan> plans) {
        return firstFailing(plans, reducingEnd);
    }

    private int firstFailing(List<FaultPlan> plans, Deadline deadline) {
        try {
            for (Attempt one :
                    attempt(
                            Lists.transform(
                                    plans,
                                    plan -> PlanParts.repeated(plan, PlanParts.rounds(plan))),
                            deadline,
                            true)) {
                if (one.shown != null) {
                    smallest = plans.get(one.index);
                    reproduced = one.shown;
                    isAssumed = one.hasEndedAtLoop;
                    return one.index;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return -1;
    }

    /** A paced plan without faults would end at once. */
    private Scenario scenario(FaultPlan plan) {
        Scenario drawn = original.run().scenario();
        Scenario whole = drawn.with(drawn.load().with(workload));
        return plan.faults().isEmpty()
                ? whole.with(FaultPlan.NONE).lasting(CALM_TIME.toNanos())
                : whole.with(plan);
    }

    /** Runs plans side by side. Returns the runs that came to their end in time. */
    private List<Attempt> attempt(List<FaultPlan> plans, Deadline deadline, boolean oneIsEnough)
            throws IOException, InterruptedException {
        List<Attempt> ended = new ArrayList<>();
        List<RunPool.Job> jobs = new ArrayList<>();
        while (ended.size() < plans.size()
                && hasTime(deadline)
                && !(oneIsEnough && ended.stream().anyMatch(one -> one.shown != null))) {
            if (jobs.size() < plans.size() && jobs.size() - ended.size() < width.getAsInt()) {
                int index = jobs.size();
                jobs.add(
                        start(
                                plans.get(index),
                                run ->
                                        ended.add(
                                                new Attempt(
                                                        index,
                                                        original.in(run),
                                                        jobs.get(index).handle.hasEndedAtLoop()))));
            }
            listener.progress(
                    "shrinking",
                    "shrinking: %s after %s, at most %d s left"
                            .formatted(
                                    Plural.of(smallest.faults().size(), "fault"),
                                    Plural.of(runCount + ended.size(), "run"),
                                    Math.round(end.secondsLeft())));
            pool.poll();
        }
        List<Attempt> inTime = List.copyOf(ended);
        runCount += inTime.size();
        pool.abortAll();
        return inTime;
    }

    private RunPool.Job start(FaultPlan plan, RunPool.Receiver receiver) {
        return tests == null
                ? pool.replay(scenario(plan), original, receiver)
                : pool.start(tests.work(plan), receiver);
    }

    @Override
    public boolean hasTime() {
        return hasTime(reducingEnd);
    }

    private boolean hasTime(Deadline deadline) {
        return !deadline.hasPassed() && !listener.isStopped();
    }
}
