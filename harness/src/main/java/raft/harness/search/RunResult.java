package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.harness.cluster.ExecutionMode;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingKind;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * What a run of a search has shown.
 *
 * @param scenario all that it has played
 * @param topSpeed the highest speed of its clocks; 1 in virtual time
 * @param trueFromFault the first fault from which they had their true speed until the end
 * @param isOfTest whether it has played a fixed plan, and no episodes on a warm cluster
 */
public record RunResult(
        Scenario scenario,
        Set<Promise> waived,
        Results results,
        ExecutionMode mode,
        int topSpeed,
        long trueFromFault,
        boolean wasAborted,
        Cost cost,
        boolean isOfTest) {

    /**
     * The true time for which clusters have existed, and two parts of it.
     *
     * @param startSeconds until they took requests
     * @param restartSeconds while a node was started again
     */
    public record Cost(double seconds, double startSeconds, double restartSeconds) {
        public static final Cost NONE = new Cost(0, 0, 0);

        Cost plus(Cost other) {
            return new Cost(
                    seconds + other.seconds,
                    startSeconds + other.startSeconds,
                    restartSeconds + other.restartSeconds);
        }
    }

    /**
     * Returns the result of a run that no search has steered: it came to its end, at true speed.
     */
    public static RunResult ofTest(
            Scenario scenario, Set<Promise> waived, Results results, ExecutionMode mode) {
        return new RunResult(
                scenario,
                waived,
                results,
                mode,
                1,
                0,
                /* wasAborted= */ false,
                Cost.NONE,
                /* isOfTest= */ true);
    }

    public Path folder() {
        return Path.of(results.run());
    }

    public Path planFile() {
        return folder().resolve(SavedRun.PLAN);
    }

    public List<HistoryEvent> events() throws IOException {
        Path file = folder().resolve(SavedRun.HISTORY);
        return results.operations() == 0 ? List.of() : HistoryReader.read(file).events();
    }

    public boolean hasWritten() throws IOException {
        return events().stream()
                .anyMatch(event ->
                        event.process() != HistoryEvent.NEMESIS
                                && event.type() == HistoryEvent.Type.OK
                                && !event.f().equals("read"));
    }

    public Outcome outcome() {
        return Outcome.of(results.verdict());
    }

    /** Returns whether the checker has decided the history. */
    public boolean isChecked() {
        return Set.of("valid", "violation").contains(results.linearizability());
    }

    /** Returns whether the checker has given up, so that the history may hide a violation. */
    public boolean lacksCheck() {
        return results.linearizability().equals(Outcome.UNKNOWN.label());
    }

    /**
     * Returns whether the lab's try of fast clocks may have caused its error. The next cluster then
     * gets slower clocks.
     */
    public boolean mayHaveFailedByClocks() {
        return topSpeed > 1;
    }

    /** Says why it has no verdict. */
    public String trouble() {
        return String.join("; ", results.reasons());
    }

    /** Returns whether the cluster served all requests after the last heal. */
    public boolean isComplete() {
        return outcome() != Outcome.ERROR
                && outcome() != Outcome.UNKNOWN
                && results.gates().stream()
                        .filter(gate -> Gate.isOfFinalPhase(gate.name()))
                        .allMatch(Results.GateResult::passed);
    }

    /** Returns whether it had all its faults, and {@link #wasJudged}. */
    public boolean hasTested(@Nullable FindingSignature finding) {
        return wasJudged(finding)
                && results.faults().stream().noneMatch(fault -> fault.injected().equals("skipped"));
    }

    /** Returns whether it would have noticed this finding; any one, if that is null. */
    public boolean wasJudged(@Nullable FindingSignature finding) {
        return isComplete()
                && (finding == null
                        || (finding.failedGate(results.messages(), waived) == null
                                && !mayHide(finding)));
    }

    /**
     * A history gets one signature, for its worst answer. So only a stale read hides no other wrong
     * answer.
     */
    public boolean mayHide(@Nullable FindingSignature finding) {
        return finding != null
                && Rules.named(finding.rule()).isOfHistory()
                && signatures().stream()
                        .anyMatch(one ->
                                Rules.named(one.rule()).isOfHistory()
                                        && one.kind() != FindingKind.STALE_READ);
    }

    /** Returns whether it was aborted, and has shown nothing sure. */
    public boolean mayMislead() {
        return wasAborted && signatures().isEmpty();
    }

    /**
     * Returns its violations, without those that its abort may have feigned: a stall, or a crash
     * that the run had not noticed yet.
     */
    public List<FindingSignature> signatures() {
        boolean hasNoticedCrash =
                results.brokenRules().stream()
                        .anyMatch(one ->
                                FindingKind.of(Rules.named(one.rule()), null) == FindingKind.CRASH
                                        && (one.millis() >= 0
                                                || one.rule().equals(Rules.LOG_LINE.name())));
        return results.signatures().stream()
                .filter(one ->
                        !wasAborted
                                || (one.kind() == FindingKind.CRASH
                                        ? hasNoticedCrash
                                        : one.kind() != FindingKind.STALL))
                .toList();
    }
}
