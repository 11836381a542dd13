package raft.harness.run;

import raft.harness.faults.FaultPlan;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.workload.Workload;

import java.time.Duration;

/** Appends the episodes of a {@link Steering} to a run, and remembers what the run has become. */
final class EpisodeSequence {
    final Steering steering;
    final EpisodeWorkload workload;
    private final Runnable beforeEpisode;
    private Settings played;
    private boolean isCalm;

    EpisodeSequence(
            Steering steering, Workload workload, Settings settings, Runnable beforeEpisode) {
        this.beforeEpisode = beforeEpisode;
        this.steering = steering;
        this.workload = new EpisodeWorkload(workload, settings.load().rate());
        this.played = settings;
    }

    /** Returns whether the present episode has no faults, so that only its time ends it. */
    boolean isCalm() {
        return isCalm;
    }

    /** Returns false if there is no further episode. */
    boolean advance(Run run, FaultSchedule schedule) {
        beforeEpisode.run();
        Scenario next = steering.next(run.record);
        if (next == null) {
            return false;
        }
        isCalm = next.plan().faults().isEmpty();
        run.options = run.options.with(next.runNanos(), next.operationTimeoutNanos());
        schedule.append(next.plan());
        workload.beginEpisode(next.rate(), run.now());
        // A paced plan without faults would end at once.
        played =
                played.played(
                        run.plan.faults().isEmpty() ? FaultPlan.NONE : run.plan,
                        next.rate() > 0 ? next.load() : played.load(),
                        Duration.ofSeconds(
                                Math.ceilDiv(run.now() + next.runNanos(), 1_000_000_000)));
        return true;
    }

    /** Returns settings that repeat all episodes so far, with the load of the last one. */
    Settings played() {
        FaultPlan plan = played.plan();
        long electionMillis = steering.measuredElectionMillis();
        return plan == null || !plan.isPaced() || electionMillis == 0
                ? played
                : played.played(
                        new FaultPlan(plan.faults(), plan.isStorm(), electionMillis),
                        played.load(),
                        played.time());
    }
}
