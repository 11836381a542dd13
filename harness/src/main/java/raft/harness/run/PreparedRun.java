package raft.harness.run;

import raft.checker.history.HistoryHeader;
import raft.harness.cluster.Cluster;
import raft.harness.explain.report.RunParameters;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Promise;
import raft.harness.judge.Gate;
import raft.harness.judge.Judgment;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.workload.Workload;

import java.util.List;
import java.util.Objects;

/**
 * What a test plays.
 *
 * @param choice the part of the requested faults that the cluster can have
 * @param drawsPlan whether the plan comes from the seed
 * @param version see {@link raft.harness.cluster.ClusterTraits#version}
 */
record PreparedRun(
        Settings settings,
        Workload workload,
        FaultPlan plan,
        FaultChoice choice,
        boolean drawsPlan,
        String version,
        Obstacle obstacle) {
    /**
     * Why a run ends before its first operation.
     *
     * @param gates the evidence that it cannot get
     * @param selfTest the last events of a self-test that has failed
     * @param refusal why the client cannot serve the workload, or ""
     */
    record Obstacle(
            List<Judgment> errors, List<Gate> gates, List<String> selfTest, String refusal) {
        static final Obstacle NONE = of(List.of());

        static Obstacle of(List<Judgment> errors) {
            return new Obstacle(errors, List.of(), List.of(), "");
        }

        static Obstacle of(Gate failed) {
            return new Obstacle(List.of(), List.of(failed), List.of(), "");
        }
    }

    /** Returns the run as it was asked for. */
    static PreparedRun of(Settings settings, String version) {
        return new PreparedRun(
                settings,
                settings.newWorkload(),
                Objects.requireNonNullElse(settings.plan(), FaultPlan.NONE),
                settings.faults().choice(),
                settings.plan() == null,
                version,
                Obstacle.NONE);
    }

    PreparedRun with(Obstacle found) {
        return new PreparedRun(settings, workload, plan, choice, drawsPlan, version, found);
    }

    PreparedRun with(FaultPlan faults, FaultChoice possible) {
        return new PreparedRun(settings, workload, faults, possible, drawsPlan, version, obstacle);
    }

    /** Returns what a search has made of this run. */
    PreparedRun steeredTo(Settings played) {
        return new PreparedRun(
                played,
                workload,
                Objects.requireNonNull(played.plan()),
                played.faults().choice(),
                drawsPlan,
                version,
                obstacle);
    }

    boolean canBegin() {
        return obstacle.equals(Obstacle.NONE);
    }

    /** Returns whether a search has made the plan, in this run or an earlier one. */
    boolean hasSearchPlan() {
        return plan.isPaced() && !drawsPlan;
    }

    boolean waives(Promise promise) {
        return settings.asked().waived().contains(promise);
    }

    /** Returns how long the cluster may need to recover. One that is given long faults is slow. */
    long recoveryNanos(SubjectRunDefaults policy) {
        Long faultMillis =
                policy.has(SubjectRunDefaults.Trait.MEASURES_PACE)
                        ? settings.faultIntervalMillis()
                        : null;
        long millis =
                Math.max(
                        FaultPlan.stallMillis(plan.electionMillis()),
                        faultMillis == null ? 0 : 3 * faultMillis);
        return millis * 1_000_000;
    }

    HistoryHeader header(RunParameters.Origin origin, Cluster cluster) {
        return new HistoryHeader(
                HistoryHeader.SCHEMA,
                origin.run(),
                workload.name(),
                workload.model(),
                cluster.nodes(),
                settings.seed());
    }
}
