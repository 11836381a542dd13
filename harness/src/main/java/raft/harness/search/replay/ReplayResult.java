package raft.harness.search.replay;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.ReplayDivergence;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.plan.FailureRate;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.search.Finding;
import raft.harness.search.FindingPrecondition;
import raft.harness.search.RunResult;
import raft.harness.search.kept.AcceptedFinding;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Decides what the runs of a {@link Replay} prove. No other class does. */
public final class ReplayResult {

    /** The ways in which a replay ends. */
    public enum Kind {
        CAME_BACK,
        FIXED,

        /** The original had no finding. */
        PASSED,

        /** Nobody claims that an accepted finding is fixed, so its replay owes no proof of that. */
        STILL_ACCEPTED,
        NOT_SHOWN,
        DIVERGED;

        /** Returns its name in JSON. */
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public String heading() {
            return name().replace('_', ' ');
        }
    }

    final ReplayBaseline baseline;
    final FixConfirmationQuota quota;
    private final ExecutionMode mode;
    final ReplayBaseline.Likeness likeness;
    final boolean wasStopped;
    private final List<ReplayRun> runs;
    final ReplaySightings sightings;

    /**
     * @param runs the exact one first
     */
    ReplayResult(
            ReplayBaseline baseline,
            FixConfirmationQuota quota,
            ExecutionMode mode,
            ReplayBaseline.Likeness likeness,
            List<ReplayRun> runs,
            ReplaySightings sightings,
            boolean wasStopped) {
        this.sightings = sightings;
        this.baseline = baseline;
        this.quota = quota;
        this.mode = mode;
        this.likeness = likeness;
        this.runs = runs;
        this.wasStopped = wasStopped;
    }

    public Kind kind() {
        if ((baseline.hasFailed() || baseline.source().isUntried()) && shown() != null) {
            return Kind.CAME_BACK;
        }
        if (outcome() == Outcome.VALID) {
            return showsFix()
                    ? Kind.FIXED
                    : baseline.hasFailed() ? Kind.STILL_ACCEPTED : Kind.PASSED;
        }
        return hasDiverged() && !baseline.change().isCertain() ? Kind.DIVERGED : Kind.NOT_SHOWN;
    }

    public Outcome outcome() {
        return sightings.record.outcome();
    }

    /** Adds to the record whether the runs have given what the replay owed. */
    void endRecord() {
        boolean isDone =
                baseline.hasFailed()
                        ? showsFix() || (sightings.acceptsOwn && !wasStopped)
                        : passCount() > 0
                                && !wasStopped
                                && !(hasDiverged() && !baseline.change().isCertain());
        if (!isDone) {
            sightings.record.add(
                    passCount() == 0 ? Outcome.INSUFFICIENT_EVIDENCE : Outcome.UNKNOWN, "");
        }
        sightings.record.end();
    }

    /** Returns whether the saved finding is gone. Others may still stand. */
    boolean showsFix() {
        boolean mayBeFixed =
                switch (baseline.change().state()) {
                    case CHANGED -> true;
                    case UNCHANGED -> false;
                    case UNKNOWN -> mode.runsInMemory() && !baseline.isOfOtherSimulation();
                };
        return baseline.hasFailed()
                && mayBeFixed
                && shown() == null
                && evidence().covers(quota.needed());
    }

    boolean hasDiverged() {
        return likeness == ReplayBaseline.Likeness.DIFFERENT || baseline.isOfOtherSimulation();
    }

    public ExecutionMode mode() {
        return mode;
    }

    public List<ReplayRun> runs() {
        return runs;
    }

    public ReplayRun exact() {
        return runs.getFirst();
    }

    /** Returns the first run with the saved finding, or null. */
    public @Nullable ReplayRun shown() {
        return runs.stream().filter(run -> run.shows(baseline.finding())).findFirst().orElse(null);
    }

    /** Returns the first run with only other findings that nobody has accepted, or null. */
    public @Nullable ReplayRun other() {
        return sightings.other();
    }

    public List<AcceptedFinding> accepted() {
        return sightings.accepted();
    }

    /**
     * Returns the first run with any violation, also one that fast clocks may have caused; or null.
     */
    @Nullable ReplayRun firstViolation() {
        return runs.stream().filter(run -> run.shows(null)).findFirst().orElse(null);
    }

    /** Returns the run that the user should look at. */
    public ReplayRun chief() {
        return Stream.of(shown(), other()).filter(Objects::nonNull).findFirst().orElse(exact());
    }

    /** Returns the finding of the {@link #chief} run, or null. */
    public @Nullable FindingSignature chiefFinding() {
        FindingSignature saved = baseline.finding();
        List<FindingSignature> all = chief().isCertain() ? chief().signatures() : List.of();
        return all.stream()
                .filter(one -> saved != null && saved.isAmong(List.of(one)))
                .findFirst()
                .orElse(Iterables.getFirst(all, null));
    }

    /** Returns the rare circumstances of that finding; see {@link FindingPrecondition#words}. */
    public List<String> chiefPreconditions() throws IOException {
        RunResult saved = chief().saved();
        FindingSignature finding = chiefFinding();
        return saved == null || finding == null || !saved.scenario().plan().isPaced()
                ? List.of()
                : Finding.of(saved, finding).saved(1).preconditions();
    }

    /** Returns how often the plan of the {@link #chief} run fails, for its own replay. */
    public FailureRate chiefRate() {
        if (chief().variation().kind() == RunVariation.Kind.SEARCH) {
            return FailureRate.UNKNOWN;
        }
        boolean isAsBefore =
                chief().equals(shown())
                        && (chief().variation().isExact() || !baseline.change().isCertain());
        return isAsBefore && !chief().variation().isAimed()
                ? baseline.rate()
                : new FailureRate(chief().shows(null) ? 1 : 0, runs.size());
    }

    /** Returns how a search came to the finding of one of its runs, for that run's own replay. */
    public FindingOrigin origin(ReplayRun run) {
        return run.variation().isAimed() ? run.origin() : baseline.source().origin();
    }

    /** Returns on how many occasions the finding has not shown. */
    public int passCount() {
        return evidence().occasions();
    }

    public FixEvidence evidence() {
        return runs.stream()
                .filter(run -> !run.shows(baseline.finding()))
                .map(ReplayRun::evidence)
                .reduce(FixEvidence.NONE, FixEvidence::plus);
    }

    /**
     * The field "replay" of the JSON output.
     *
     * @param program whether it has changed: "changed", "unchanged" or "unknown"
     * @param sameRun whether the exact run repeated the original; null if that is unknown, as in
     *     real time
     * @param passes the occasions of {@link FixEvidence}
     * @param nearbyRuns its variants
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Figures(
            String program,
            List<String> changed,
            @Nullable Boolean sameRun,
            @Nullable ReplayDivergence difference,
            FailureRate before,
            int runs,
            int passes,
            int passesNeeded,
            int nearbyRuns) {}

    public Figures figures() throws IOException {
        ProgramChange change = baseline.change();
        return new Figures(
                change.state().name().toLowerCase(Locale.ROOT),
                change.parts(),
                likeness == ReplayBaseline.Likeness.UNKNOWN
                        ? null
                        : likeness == ReplayBaseline.Likeness.SAME,
                likeness == ReplayBaseline.Likeness.DIFFERENT ? baseline.difference(exact()) : null,
                baseline.rate(),
                runs.size(),
                passCount(),
                quota.needed().occasions(),
                evidence().variants());
    }
}
