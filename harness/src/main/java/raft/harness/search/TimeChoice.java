package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.Outcome;
import raft.harness.plan.Scenario;
import raft.harness.plan.episodes.StormPlanner;
import raft.harness.real.docker.engine.FaultTools;
import raft.harness.subject.Subject;

import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Decides whether the new storms of a search run in virtual time, and tells the user why. It has
 * the {@link StartPolicy} of each kind of time.
 */
final class TimeChoice {
    /**
     * A start, a few elections and a restart may take this long. Real time needs a few seconds for
     * them.
     */
    private static final Duration TRIAL_TIME = Duration.ofSeconds(15);

    /** Only real time has parallel threads, so it gets the last part of a night's search. */
    private static final double REAL_SHARE_OF_NIGHT = 0.25;

    /** On a busy machine, a trial may wait this many times as long as it may work. */
    private static final int WAIT_FACTOR = 4;

    private static final double SLOWDOWN_MAX = 2;

    private static final String PROGRESS = "trying virtual time";

    private final SearchOptions options;
    private final ClusterPool pool;
    private final SearchListener listener;

    private final VirtualTimeStarts virtualStarts;
    private final RealTimeStarts realStarts;

    TimeChoice(SearchOptions options, ClusterPool pool, ClusterRota rota, SearchListener listener) {
        this.options = options;
        this.pool = pool;
        this.listener = listener;
        this.virtualStarts = new VirtualTimeStarts(options, pool, rota);
        this.realStarts = new RealTimeStarts(options, pool, rota, listener);
    }

    /** Returns the policy for new clusters. */
    StartPolicy policy() {
        return policy(pool.mode());
    }

    StartPolicy policy(ExecutionMode mode) {
        return mode.usesScheduler() ? virtualStarts : realStarts;
    }

    /**
     * Returns the nodes under the scheduler, or null if they must run in real time.
     *
     * @throws IOException if the user has demanded what is impossible
     */
    static @Nullable Subject scheduled(
            Subject subject, SearchOptions options, SearchListener listener) throws IOException {
        if (subject.choice().run() == null && !options.demandsVirtualTime()) {
            return null;
        }
        String obstacle = "";
        if (options.mode() == ExecutionMode.REAL) {
            obstacle = "of --no-virtual-time";
        } else if (subject.kind().isInContainers() && !options.demandsVirtualTime()) {
            obstacle = "the nodes run in containers";
        } else if (!FaultTools.hasScheduler()) {
            obstacle = "virtual time needs Linux on x86-64";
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
     * @return that run, if the search goes on in virtual time; otherwise null
     */
    @Nullable RunResult choose(int size, Deadline budget) throws IOException, InterruptedException {
        if (!pool.hasVirtualTime()) {
            return null;
        }
        pool.setMode(ExecutionMode.SCHEDULED);
        if (options.demandsVirtualTime()) {
            listener.tell("the search uses virtual time, because of --virtual-time");
            return null;
        }
        // The first search on a machine builds the scheduler, which says nothing about the nodes.
        var _ = FaultTools.find(listener::tell);
        // A night cannot make up for lost time.
        long millis =
                options.isOfNight()
                        ? Math.min(TRIAL_TIME.toMillis(), (long) (1e3 * budget.secondsLeft() / 4))
                        : TRIAL_TIME.toMillis();
        var conditions = new Runner.Conditions(options.waived(), false, false, true, true);
        Scenario empty = StormFeed.emptyCluster(options.seed(0), size, options);
        RunPool.Job job = pool.start(empty, oneRestart(empty), conditions, _ -> {});
        job.mayFail = true;
        WorkTimer timer = new WorkTimer(listener::load);
        BooleanSupplier isLate = limit(timer, millis, budget);
        RunResult first = pool.await(job, isLate, PROGRESS);
        double seconds = timer.seconds();
        String obstacle;
        if (first == null) {
            obstacle =
                    isLate.getAsBoolean()
                            ? "a short run took more than %d s in virtual time"
                                    .formatted(millis / 1_000)
                            : "the nodes did not start in virtual time";
        } else if (first.outcome() == Outcome.ERROR) {
            obstacle = failure(first);
        } else if (isSlow(first, seconds)) {
            obstacle =
                    String.format(
                            Locale.ROOT,
                            "a run of %.0f s took %.0f s in virtual time",
                            first.results().seconds(),
                            seconds);
        } else {
            RunPool.Job replay = pool.play(Playback.of(first), conditions, _ -> {});
            obstacle =
                    difference(
                            first, pool.await(replay, limit(timer, 3 * millis, budget), PROGRESS));
        }
        if (!obstacle.isEmpty()) {
            leave(obstacle);
            return null;
        }
        listener.tell(
                "the search uses virtual time, because a run repeats there, and is fast enough");
        return first;
    }

    /** Returns a test of whether the trials have used up this much work. */
    private BooleanSupplier limit(WorkTimer timer, long millis, Deadline budget) {
        Deadline end = Deadline.after(Duration.ofMillis(WAIT_FACTOR * millis));
        return () -> 1e3 * timer.seconds() > millis || end.hasPassed() || isLastPartOfNight(budget);
    }

    private boolean isLastPartOfNight(Deadline budget) {
        return options.isOfNight()
                && budget.secondsLeft() < REAL_SHARE_OF_NIGHT * options.budget().toSeconds();
    }

    /** A quick trial is mostly the lab's own start, so it shows nothing. */
    private static boolean isSlow(RunResult trial, double seconds) {
        return seconds
                > Math.max(TRIAL_TIME.toSeconds() / 2.0, SLOWDOWN_MAX * trial.results().seconds());
    }

    private Runner.EpisodeSource oneRestart(Scenario empty) {
        Iterator<FaultKind> kinds = options.allowed(Set.of(FaultKind.KILL_ONE)).iterator();
        return progress -> {
            if (!kinds.hasNext()) {
                return null;
            }
            var kill = new PlannedFault(1, kinds.next(), 1, 2, progress.capabilities().members());
            Calibration measured = progress.calibration();
            return StormFeed.episode(
                    empty,
                    new FaultPlan(List.of(kill), true, measured.electionMillis()),
                    measured.load(StormPlanner.requestsPerElection(0), false));
        };
    }

    private static String difference(RunResult first, @Nullable RunResult second)
            throws IOException {
        if (second == null) {
            return "a replay took too long in virtual time";
        }
        return first.isRepeatedBy(second) ? "" : "two runs with one seed differed in virtual time";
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
                && isLastPartOfNight(budget)) {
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
