package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.Finding;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.SearchOptions;
import raft.harness.search.triage.ReplayFidelity;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/**
 * Decides whether the new clusters of a search run in virtual or in real time, and tells the user
 * why. It has the {@link ClusterStartPolicy} of each.
 *
 * <p>Only virtual time repeats a finding exactly. So the search stays there if a short run works
 * and repeats, unless real time is measured to do far more ({@link TrialCpuCost}), or the first
 * episodes are too dear ({@link EpisodeRateWatch}). A dear trial is not repeated, and goes on as
 * the first cluster.
 */
final class TimeModeSelector implements AutoCloseable {

    /** Only a trial that hangs takes this long, however busy the machine is. */
    private static final Duration HANG_TIME = Duration.ofMinutes(30);

    /** Only real time has parallel threads, so it gets the last part of a night's search. */
    private static final double REAL_SHARE_OF_NIGHT = 0.25;

    private static final String HINT = "; --virtual-time overrides this choice";

    private final SearchOptions options;
    private final ProcessRunPool pool;
    private final VirtualTimeTrials trials;
    private final SearchListener listener;

    private final VirtualTimeStartPolicy virtualStarts;
    private final RealTimeStartPolicy realStarts;
    private @Nullable EpisodeRateWatch watch;
    private @Nullable TrialMemory memory;
    private String whyReal = "";

    /** What is worth remembering; see {@link TrialMemory.Entry#whyReal}. */
    private @Nullable String lesson;

    TimeModeSelector(
            SearchOptions options,
            ProcessRunPool pool,
            ClusterShapeRotation rota,
            SupportedStoreFeatures supportedStoreFeatures,
            SearchListener listener) {
        this.options = options;
        this.pool = pool;
        this.trials = new VirtualTimeTrials(options, pool, rota, supportedStoreFeatures, listener);
        this.listener = listener;
        this.virtualStarts = new VirtualTimeStartPolicy(options, pool, rota);
        this.realStarts = new RealTimeStartPolicy(options, pool, rota, listener);
    }

    /** Returns the policy for new clusters. */
    ClusterStartPolicy policy() {
        return policy(pool.mode());
    }

    ClusterStartPolicy policy(ExecutionMode mode) {
        return mode.usesScheduler() ? virtualStarts : realStarts;
    }

    /**
     * The nodes under the scheduler.
     *
     * @param subject null if they must run in real time
     * @param obstacle why they must; "" if there is no choice
     */
    record Scheduled(@Nullable Subject subject, String obstacle) {}

    /**
     * @throws IOException if the user has demanded what is impossible
     */
    static Scheduled scheduled(Subject subject, SearchOptions options, SearchListener listener)
            throws IOException {
        if (subject.choice().run() == null
                && !subject.needsEngine()
                && !options.demandsVirtualTime()) {
            return new Scheduled(null, "");
        }
        String obstacle = "";
        if (options.mode() == ExecutionMode.REAL) {
            obstacle = "of --no-virtual-time";
        } else if (!options.demandsVirtualTime() && !options.namedDamage().isEmpty()) {
            obstacle = "damaged files need it";
        } else if (!options.demandsVirtualTime() || !subject.needsEngine()) {
            obstacle = subject.whyNotScheduled();
        }
        return new Scheduled(
                obstacle.isEmpty() ? subject.inVirtualTime(listener::tell) : null, obstacle);
    }

    /** Tells the user why new storms run in real time. */
    void announceRealTime(String reason) {
        whyReal = reason;
        listener.tell("the search uses real time, because " + reason);
    }

    String whyReal() {
        return whyReal;
    }

    /**
     * Chooses, by a trial if there is no other way.
     *
     * @return that trial in the chosen kind of time, or null if there is none
     */
    VirtualTimeTrials.@Nullable Trial choose(Deadline budget, VirtualTimeTrials.Sequel sequel)
            throws IOException, InterruptedException {
        if (!pool.hasVirtualTime()) {
            return null;
        }
        pool.setMode(ExecutionMode.SCHEDULED);
        try {
            // What is built only once must not count as the cost of a start.
            ImageBuild.run(pool.scheduled()::buildImages, options.deadline());
        } catch (IOException e) {
            if (options.demandsVirtualTime()) {
                throw e;
            }
            leave(String.valueOf(e.getMessage()));
            return null;
        }
        if (options.demandsVirtualTime()) {
            listener.tell("the search uses virtual time, because of --virtual-time");
            return null;
        }

        // A search that must repeat may depend neither on earlier ones nor on the machine's speed.
        if (options.repeatsIn(pool.mode())) {
            return tryVirtualTime(budget, null);
        }
        Subject subject = pool.scheduled().subject();
        watch = new EpisodeRateWatch(subject.needsEngine());
        memory = new TrialMemory(subject, options);
        TrialMemory.Entry known = memory.recall();
        if (known == null) {
            return tryVirtualTime(budget, sequel);
        }
        if (known.whyReal().isEmpty()) {
            listener.tell("the search uses virtual time, because that worked in an earlier search");
        } else {
            leave("in an earlier search, " + known.whyReal() + HINT);
        }
        return null;
    }

    private VirtualTimeTrials.@Nullable Trial tryVirtualTime(
            Deadline budget, VirtualTimeTrials.@Nullable Sequel sequel)
            throws IOException, InterruptedException {
        VirtualTimeTrials.Trial virtual =
                trials.play(trialEnd(budget, 2), TrialCpuCost::isVeryHigh, sequel);
        if (virtual.cost().isVeryHigh()
                && virtual.continued() == null
                && violation(virtual) == null
                && !listener.isStopped()) {
            pool.setMode(ExecutionMode.REAL);
            VirtualTimeTrials.Trial real = trials.play(trialEnd(budget, 1), _ -> false, null);

            if (hasWorked(real) && virtual.cost().isFarAbove(real.cost())) {
                leaveForGood(comparison(virtual.cost(), real.cost()));
                return real;
            }
            pool.setMode(ExecutionMode.SCHEDULED);
            if (virtual.wasCutShort()) {
                virtual = trials.play(trialEnd(budget, 2), _ -> false, sequel);
            }
        }
        virtualStarts.afterTrial(virtual.continued());
        return stays(virtual, budget) ? virtual : null;
    }

    private boolean stays(VirtualTimeTrials.Trial trial, Deadline budget)
            throws IOException, InterruptedException {
        if (trial.continued() != null) {
            lesson = "";
            listener.tell("the search uses virtual time, because a run works there");
            return true;
        }
        RunResult run = trial.run();
        Finding seen = violation(trial);
        if (seen != null && (trial.wasCutShort() || trial.isDear() || listener.isStopped())) {
            // The triage tests whether this run repeats.

            listener.tell("the search uses virtual time, because a run works there");
            return true;
        }
        if (run == null || !hasWorked(trial)) {
            leaveAfter(trial);
            return false;
        }
        return staysAfter(run, trials.replay(run, trialEnd(budget, 1)));
    }

    private static @Nullable Finding violation(VirtualTimeTrials.Trial trial) throws IOException {
        RunResult run = trial.run();
        return run == null ? null : Finding.of(run);
    }

    private boolean staysAfter(RunResult run, VirtualTimeTrials.Trial replay) throws IOException {
        if (replay.run() == null || !hasWorked(replay)) {
            leaveAfter(replay);
            return false;
        }
        lesson = "";
        ReplayFidelity repeatabilityCheck = ReplayFidelity.of(run, replay.run());
        if (!repeatabilityCheck.hasSameHistory()) {
            leaveForGood("two runs with one seed had different histories in virtual time");
        } else if (repeatabilityCheck.difference().isEmpty()) {
            listener.tell("the search uses virtual time, because a run repeats there");
        } else {
            listener.tell(
                    "the search uses virtual time, because a run repeats its history there, though"
                            + " not all its messages");
        }
        repeatabilityCheck.tellDifference(listener);
        return repeatabilityCheck.hasSameHistory();
    }

    /**
     * A night cannot make up for lost time.
     *
     * @param trialCount this trial and those that must follow it
     */
    private Deadline trialEnd(Deadline budget, int trialCount) {
        return Deadline.after(
                options.isOfSeries()
                        ? Duration.ofMillis((long) (1e3 * virtualSecondsLeft(budget) / trialCount))
                        : HANG_TIME);
    }

    /** Returns how long a night's search may still use virtual time. */
    private double virtualSecondsLeft(Deadline budget) {
        return budget.secondsLeft() - REAL_SHARE_OF_NIGHT * options.budget().toSeconds();
    }

    private static boolean hasWorked(VirtualTimeTrials.Trial trial) {
        return trial.run() != null
                && !trial.wasCutShort()
                && trial.run().outcome() != Outcome.ERROR;
    }

    /**
     * A cheap trial that has failed is tried again next time, because its cause may have passed.
     */
    private void leaveAfter(VirtualTimeTrials.Trial trial) {
        if (!trial.wasCutShort()) {
            String reason =
                    trial.run() != null
                            ? failure(trial.run())
                            : "the nodes did not start in virtual time"
                                    + (trial.refusal().isEmpty() ? "" : ": " + trial.refusal());
            lesson = trial.isDear() ? "its run in virtual time failed" : null;
            leave(reason);
        } else if (options.isOfSeries() && !trial.cost().seemsEndless()) {
            leave("its budget is too short for a trial of virtual time" + HINT);
        } else {
            leaveForGood(
                    "a short run in virtual time had not ended after %d s of CPU time"
                            .formatted(Math.round(trial.cost().totalSeconds())));
        }
    }

    private static String comparison(TrialCpuCost virtual, TrialCpuCost real) {
        return String.format(
                Locale.ROOT,
                "a second of a run costs %.1f s of CPU time there, and %.1f s in virtual time",
                real.rate(),
                virtual.rate());
    }

    private static String failure(RunResult run) {
        return "a run in virtual time had an error: "
                + run.results().reasons().stream().flatMap(String::lines).findFirst().orElse("");
    }

    /**
     * Takes a run that has ended with an error. Returns whether real time takes over, where a
     * thread may spin or use any call.
     */
    boolean leavesAfter(RunResult failed) {
        boolean leaves = failed.mode().usesScheduler() && !options.demandsVirtualTime();
        if (leaves && pool.mode().usesScheduler()) {
            lesson = null;
            leave(failure(failed));
        }
        return leaves;
    }

    /**
     * @param episodeCount how many the search has begun
     */
    void look(ClusterStartPolicy.Clusters clusters, long episodeCount) throws IOException {
        if (!pool.mode().usesScheduler() || options.demandsVirtualTime()) {
            return;
        }
        String objection = watch == null ? "" : watch.look(clusters.running(), episodeCount);
        if (!objection.isEmpty()) {
            leaveForGood(objection);
        } else if (options.isOfSeries() && virtualSecondsLeft(clusters.budget()) < 0) {
            leave("a nightly run also tests parallel threads");
        }
    }

    /** The search has spent the time until this age on something else. */
    void resumeAt(double seconds) {
        policy().resumeAt(seconds);
        close();
    }

    /**
     * Saves the choice for later searches. Real time counts only if the nodes have started there.
     */
    void remember() {
        if (memory != null
                && lesson != null
                && (lesson.isEmpty() || pool.real().startSeconds() > 0)) {
            memory.keep(lesson);
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
    }

    private void leaveForGood(String reason) {
        lesson = listener.isStopped() ? null : reason;
        leave(reason + HINT);
    }

    private void leave(String reason) {
        pool.setMode(ExecutionMode.REAL);
        virtualStarts.finishAll();
        if (!listener.isStopped()) {
            announceRealTime(reason);
        }
    }
}
