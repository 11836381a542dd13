package raft.harness.search.engine;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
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
 * and repeats, unless real time is measured to do far more ({@link TrialCpuCost}).
 */
final class TimeModeSelector {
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

    TimeModeSelector(
            SearchOptions options,
            ProcessRunPool pool,
            ClusterShapeRotation rota,
            SupportedStoreFeatures supportedStoreFeatures,
            SearchListener listener) {
        this.options = options;
        this.pool = pool;
        this.trials = new VirtualTimeTrials(options, pool, rota, supportedStoreFeatures);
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
     * Returns the nodes under the scheduler, or null if they must run in real time.
     *
     * @throws IOException if the user has demanded what is impossible
     */
    static @Nullable Subject scheduled(
            Subject subject, SearchOptions options, SearchListener listener) throws IOException {
        if (subject.choice().run() == null
                && !subject.needsEngine()
                && !options.demandsVirtualTime()) {
            return null;
        }
        String obstacle = "";
        if (options.mode() == ExecutionMode.REAL) {
            obstacle = "of --no-virtual-time";
        } else if (!options.demandsVirtualTime() && !options.namedDamage().isEmpty()) {
            obstacle = "damaged files need it";
        } else if (!options.demandsVirtualTime() || !subject.needsEngine()) {
            obstacle = subject.whyNotScheduled();
        }

        if (obstacle.isEmpty()) {
            return subject.inVirtualTime(listener::tell);
        }
        listener.usesRealTime(obstacle);
        return null;
    }

    /**
     * Plays a short run twice, and chooses.
     *
     * @return that run in the chosen kind of time, or null if there is none
     */
    @Nullable RunResult choose(Deadline budget) throws IOException, InterruptedException {
        if (!pool.hasVirtualTime()) {
            return null;
        }
        pool.setMode(ExecutionMode.SCHEDULED);
        try {
            // What is built only once must not count as the cost of a start.
            pool.scheduled().buildImages();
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

        VirtualTimeTrials.Trial virtual =
                trials.play(trialEnd(budget, 2), TrialCpuCost::isVeryHigh);
        if (virtual.cost().isVeryHigh() && !listener.isStopped()) {
            pool.setMode(ExecutionMode.REAL);
            VirtualTimeTrials.Trial real = trials.play(trialEnd(budget, 1), _ -> false);
            if (hasWorked(real) && virtual.cost().isFarAbove(real.cost())) {
                leave(comparison(virtual.cost(), real.cost()) + HINT);
                return real.run();
            }
            pool.setMode(ExecutionMode.SCHEDULED);
            if (virtual.wasCutShort()) {
                virtual = trials.play(trialEnd(budget, 2), _ -> false);
            }
        }
        RunResult run = virtual.run();
        if (run == null || !hasWorked(virtual)) {
            leave(obstacle(virtual));
            return null;
        }
        return staysAfter(run, trials.replay(run, trialEnd(budget, 1))) ? run : null;
    }

    private boolean staysAfter(RunResult run, VirtualTimeTrials.Trial replay) throws IOException {
        if (replay.run() == null) {
            leave(obstacle(replay));
            return false;
        }
        ReplayFidelity repeatabilityCheck = ReplayFidelity.of(run, replay.run());
        if (!repeatabilityCheck.hasSameHistory()) {
            leave("two runs with one seed had different histories in virtual time" + HINT);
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
                options.isOfNight()
                        ? Duration.ofMillis((long) (1e3 * virtualSecondsLeft(budget) / trialCount))
                        : HANG_TIME);
    }

    /** Returns how long a night's search may still use virtual time. */
    private double virtualSecondsLeft(Deadline budget) {
        return budget.secondsLeft() - REAL_SHARE_OF_NIGHT * options.budget().toSeconds();
    }

    private static boolean hasWorked(VirtualTimeTrials.Trial trial) {
        return trial.run() != null && trial.run().outcome() != Outcome.ERROR;
    }

    private String obstacle(VirtualTimeTrials.Trial trial) {
        if (trial.run() != null) {
            return failure(trial.run());
        }
        if (!trial.wasCutShort()) {
            return "the nodes did not start in virtual time"
                    + (trial.refusal().isEmpty() ? "" : ": " + trial.refusal());
        }
        if (options.isOfNight() && !trial.cost().seemsEndless()) {
            return "its budget is too short for a trial of virtual time" + HINT;
        }
        return "a short run in virtual time had not ended after %d s of processor time"
                        .formatted(Math.round(trial.cost().totalSeconds()))
                + HINT;
    }

    private static String comparison(TrialCpuCost virtual, TrialCpuCost real) {
        return String.format(
                Locale.ROOT,
                "a second of a run costs %.1f s of processor time there, and %.1f s in virtual"
                        + " time",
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
            leave(failure(failed));
        }
        return leaves;
    }

    void look(Deadline budget) {
        if (pool.mode().usesScheduler()
                && !options.demandsVirtualTime()
                && options.isOfNight()
                && virtualSecondsLeft(budget) < 0) {
            leave("a night also tests parallel threads");
        }
    }

    private void leave(String reason) {
        pool.setMode(ExecutionMode.REAL);
        virtualStarts.finishAll();
        if (!listener.isStopped()) {
            listener.usesRealTime(reason);
        }
    }
}
