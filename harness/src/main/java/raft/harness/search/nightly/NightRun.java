package raft.harness.search.nightly;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.search.engine.TimeModesUsed;
import raft.harness.search.kept.AcceptedFinding;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One test of a nightly run, as printed and as saved in progress.jsonl.
 *
 * @param verdict {@link Outcome#label}
 * @param operations number of operations that clients started
 * @param seconds duration of the test, not counting the cluster's start and the check of the
 *     history
 * @param run the test's folder, or "" if there is none or it was not kept
 * @param cell the {@link Cell#id}; for a test with a planted bug, a name such as "canary, docker"
 * @param workload this and the next three, like the seed, are those of the saved run. A search
 *     chooses its own
 * @param plantedBug the bug that this test must find, which makes the test a canary; null for a
 *     normal test
 * @param wallSeconds duration of the whole test
 * @param throughput successful operations per second
 * @param longestUnavailableMillis longest time between two successful operations, -1 if unknown
 * @param explanation explanation of a violation, otherwise null
 * @param reasons the reasons for the verdict
 * @param known whether an earlier night had the same failure; see {@link EarlierNights}
 * @param repeat the exact command that repeats the test
 * @param explain the command that explains the verdict
 * @param searchedSeeds number of short simulated runs that came before the test
 * @param messageTotals what the messages of those runs and of the test have shown; null if the lab
 *     read none
 * @param finding names the violation of a test with a search. Such a test has one record for each
 * @param situations how often the test and its search reached each hard situation
 * @param signature null unless the test has a violation, and in older nights
 * @param preconditions those of a search's finding
 * @param count how many runs of the test and its search have shown the violation
 * @param provenFaults those of the test and its search
 * @param repetition 0, or the number of inconclusive tests of this combination and round before it
 * @param gap null unless the test is inconclusive
 * @param searchedTime null without a search
 * @param diagnosis null without a violation
 * @param program as it was when the test began
 * @param firstSeen null unless an earlier night had the same failure
 * @param accepted covers the test's own violation, or null
 * @param simulatedFaults those that its search has proven in virtual time, or null
 * @param wasCut whether the end of the budget has stopped it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record NightRun(
        String verdict,
        long operations,
        double seconds,
        String run,
        String cell,
        String workload,
        String faults,
        String cluster,
        int nodes,
        int round,
        long seed,
        @Nullable String plantedBug,
        double wallSeconds,
        double throughput,
        long longestUnavailableMillis,
        @Nullable String explanation,
        List<String> reasons,
        boolean known,
        String repeat,
        String explain,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long searchedSeeds,
        @Nullable CoverageTotals messageTotals,
        @Nullable String finding,
        Map<String, Long> situations,
        @Nullable FindingSignature signature,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> preconditions,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) long count,
        FaultTotals provenFaults,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int repetition,
        @Nullable InconclusiveTestReason gap,
        @Nullable TimeModesUsed searchedTime,
        @Nullable DiagnosisSummary diagnosis,
        ProgramVersion program,
        @Nullable FailureSighting firstSeen,
        @Nullable AcceptedFinding accepted,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<AcceptedFinding> searchedAccepted,
        @Nullable FaultTotals simulatedFaults,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean wasCut) {
    private static final int FAMILIES_NAMED_MAX = 3;

    public NightRun {
        // Older nights lack these fields.
        preconditions = Objects.requireNonNullElse(preconditions, List.of());
        provenFaults = Objects.requireNonNullElse(provenFaults, FaultTotals.NONE);
        situations = Objects.requireNonNullElse(situations, Map.of());
        program = Objects.requireNonNullElse(program, ProgramVersion.UNKNOWN);
        reasons = List.copyOf(reasons);
        searchedAccepted = Objects.requireNonNullElse(searchedAccepted, List.of());
    }

    /** Returns whether this test must find a planted bug. Otherwise, it tests the system itself. */
    public boolean isCanary() {
        return plantedBug != null;
    }

    public boolean isValid() {
        return verdict.equals(Outcome.VALID.label());
    }

    public boolean isViolation() {
        return verdict.equals(Outcome.VIOLATION.label());
    }

    /** Returns whether the test has too little evidence, or the checker has given up. */
    boolean isInconclusive() {
        return !isCanary() && Outcome.of(verdict).isInconclusive();
    }

    /** Returns whether the test ended as it should: valid, or with the planted bug found. */
    public boolean passed() {
        return isCanary() ? isViolation() : outcome() == Outcome.VALID;
    }

    /** Returns what it counts as. */
    Outcome outcome() {
        // Up to version 0.5.0, a test with only an accepted finding kept the verdict "violation".
        return accepted != null && isViolation() ? Outcome.VALID : Outcome.of(verdict);
    }

    /** Returns the accepted findings that the test or its search has shown. */
    public Stream<AcceptedFinding> acceptedFindings() {
        return Stream.concat(searchedAccepted.stream(), Stream.ofNullable(accepted)).distinct();
    }

    /** Returns whether a valid night lies between an earlier sighting and this one. */
    public boolean hasComeBack() {
        return firstSeen != null && !known;
    }

    /** Returns "New", "Came back" or "Known". */
    public String state() {
        return known ? "Known" : hasComeBack() ? "Came back" : "New";
    }

    /**
     * Returns the first test with the worst verdict. A violation is the worst, even if a canary was
     * meant to find it.
     */
    static NightRun worst(List<NightRun> runs) {
        return Collections.max(runs, Comparator.comparing(NightRun::outcome));
    }

    /**
     * Returns the command that explains a test. If the test has no folder, the command prints the
     * test's log.
     */
    static String explain(String run, Path log) {
        return run.isEmpty()
                ? "cat " + ShortPath.argument(log)
                : RepeatCommand.explaining(Path.of(run));
    }

    /**
     * @param first in an earlier night, or null
     */
    NightRun seenBefore(@Nullable FailureSighting first, boolean isStillOpen) {
        return first == null ? this : with(run, repeat, explain, first, diagnosis, isStillOpen);
    }

    /** Adds the diagnosis, which the records of older nights lack. */
    NightRun explained() {
        return diagnosis != null || !isViolation() || isCanary() || run.isEmpty()
                ? this
                : with(run, repeat, explain, firstSeen, DiagnosisSummary.of(Path.of(run)));
    }

    /** Returns a copy of this record that points to the test's new folder, or to none. */
    NightRun movedTo(String folder, Path log) {
        boolean canReplay =
                !folder.isEmpty() && RepeatCommand.canReplay(new SavedRun(Path.of(folder)));
        return with(
                folder,
                canReplay ? RepeatCommand.of(Path.of(folder)) : repeat,
                explain(folder, log),
                firstSeen,
                diagnosis);
    }

    /** Returns this record without its folder, and with the commands of a run that failed alike. */
    NightRun representedBy(NightRun kept) {
        return with("", kept.repeat, kept.explain, firstSeen, diagnosis);
    }

    private NightRun with(
            String folder,
            String newRepeat,
            String newExplain,
            @Nullable FailureSighting first,
            @Nullable DiagnosisSummary newDiagnosis) {
        return with(folder, newRepeat, newExplain, first, newDiagnosis, known);
    }

    private NightRun with(
            String folder,
            String newRepeat,
            String newExplain,
            @Nullable FailureSighting first,
            @Nullable DiagnosisSummary newDiagnosis,
            boolean isKnown) {
        return new NightRun(
                verdict,
                operations,
                seconds,
                folder,
                cell,
                workload,
                faults,
                cluster,
                nodes,
                round,
                seed,
                plantedBug,
                wallSeconds,
                throughput,
                longestUnavailableMillis,
                explanation,
                reasons,
                isKnown,
                newRepeat,
                newExplain,
                searchedSeeds,
                messageTotals,
                finding,
                situations,
                signature,
                preconditions,
                count,
                provenFaults,
                repetition,
                gap,
                searchedTime,
                newDiagnosis,
                program,
                first,
                accepted,
                searchedAccepted,
                simulatedFaults,
                wasCut);
    }

    /** Describes the run that was saved, as {@link Cell#id} describes the one that was planned. */
    public String label() {
        int familyCount = faults.split("\\+", -1).length;
        String shown =
                signature != null && familyCount > FAMILIES_NAMED_MAX
                        ? familyCount + " families of faults"
                        : faults;
        Cell saved = new Cell(workload, shown, cluster, nodes);
        return isCanary() ? saved.canaryWords() : saved.words();
    }

    /** Returns the failure that this test found, or null. For a canary, it is always null. */
    @Nullable FailureKey failure() {
        if (isCanary() || passed() || !(isViolation() || verdict.equals(Outcome.ERROR.label()))) {
            return null;
        }
        if (!isViolation()) {
            return new FailureKey.Named(cell, "test could not run");
        }
        if (signature != null) {
            return new FailureKey.Violation(
                    signature, preconditions, diagnosis == null ? null : diagnosis.cause());
        }
        return finding != null
                ? new FailureKey.Named("", finding)
                : new FailureKey.Named(
                        cell, explanation == null ? "broken invariant" : "contradicting answers");
    }

    /** Returns one sentence that says why the test did not pass. */
    public String why() {
        if (isCanary() && !verdict.equals(Outcome.ERROR.label())) {
            return "The mutant " + plantedBug + " was not found.";
        }
        if (diagnosis != null) {
            return diagnosis.words();
        }
        if (explanation != null) {
            return explanation.lines().findFirst().orElse("");
        }
        return reasons.isEmpty() ? "" : reasons.getFirst();
    }

    /** Returns what follows {@link #why}: the step and the place, or else the other reasons. */
    public List<String> details() {
        return diagnosis != null
                ? diagnosis.details()
                : reasons.stream().filter(reason -> !reason.equals(why())).toList();
    }

    /**
     * Returns whether the other test has the same failure, or else the same combination and
     * verdict.
     */
    boolean endedLike(NightRun other) {
        FailureKey failure = failure();
        return failure != null
                ? failure.equals(other.failure())
                : cell.equals(other.cell) && verdict.equals(other.verdict);
    }

    /** Returns whether it lacks evidence because the budget has ended. */
    boolean isOnlyPartial() {
        return wasCut && isInconclusive() && !isInDoubt();
    }

    /** Returns whether it may have had a violation, so that no other test can make up for it. */
    boolean isInDoubt() {
        return isInconclusive()
                && (Outcome.of(verdict) == Outcome.UNKNOWN || (gap != null && gap.sawViolation()));
    }
}
