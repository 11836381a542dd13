package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.Promise;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * The last stage of a test: writes its results and its report. A failure here changes no verdict.
 */
record RunSaver(RunContext context) {
    Results save(RecordedRun recorded, JudgedRun judged) {
        Results results =
                new RunResults(judged, context.control().secrets()).results(facts(recorded));
        keepRawAnswers(judged.evidence().history(), judged.decision().checked());
        keepResults(results);
        if (judged.verdict().isViolation()) {
            results = RunResults.with(results, diagnosed(results.signatures()));
            keepFinding(recorded, results.signatures().getFirst());
            keepResults(results);
        }
        // A search deletes most runs that have not failed.
        if (!context.isOfSearch() || judged.verdict().isViolation()) {
            writePage();
        }
        return results;
    }

    private void keepResults(Results results) {
        try {
            context.folder().save(SavedRun.RESULTS, FileFormat.RESULTS, results);
        } catch (IOException e) {
            context.tell("results.json could not be written: " + e.getMessage());
        }
    }

    /** The diagnosis reads the run's files, which must have the results. */
    private List<FindingSignature> diagnosed(List<FindingSignature> signatures) {
        try {
            DiagnosedRun diagnosedRun = DiagnosedRun.of(context.path());
            return diagnosedRun == null ? signatures : diagnosedRun.named(signatures);
        } catch (RuntimeException e) {
            // A bug in the explanation must not hide the violation. The page reports it.
            return signatures;
        }
    }

    private RunResults.Facts facts(RecordedRun recorded) {
        PreparedRun run = recorded.played();
        return new RunResults.Facts(
                context.path(),
                RunResults.tested(
                        context.origin().system(), run.version(), context.origin().image()),
                RepeatCommand.of(context.path()),
                run.workload().model(),
                run.workload().functions(),
                Gate.neverTested(
                        recorded.evidence().record(),
                        run.settings().faults().choice(),
                        run.choice()),
                recorded.warnings(),
                run.obstacle().selfTest(),
                recorded.messages(),
                run.settings().asked().waived().stream().sorted().map(Promise::label).toList(),
                recorded.situations(),
                recorded.secondsToFirstOperation());
    }

    /** Names the finding in plan.json, so that a replay knows what it must check. */
    private void keepFinding(RecordedRun recorded, FindingSignature finding) {
        try {
            context.savePlan(recorded.played().plan(), recorded.evidence().record(), finding);
        } catch (IOException e) {
            context.tell("plan.json could not be written: " + e.getMessage());
        }
    }

    /** Keeps only the raw answers that can explain a violation. */
    private void keepRawAnswers(@Nullable History history, Verdict checked) {
        if (!Files.exists(context.path().resolve(RawStoreAnswers.FILE))) {
            return;
        }
        try {
            RawStoreAnswers.keepOnly(
                    context.path(),
                    history != null && checked instanceof Verdict.Violation violation
                            ? Counterexample.of(
                                            violation.explanation(),
                                            HistoryIndex.of(history, List.of()))
                                    .withSources(history)
                            : List.of());
        } catch (IOException e) {
            context.tell(RawStoreAnswers.FILE + " could not be written: " + e.getMessage());
        }
    }

    private void writePage() {
        try {
            ReportPage.write(context.path());
        } catch (IOException | RuntimeException e) {
            context.tell(
                    ReportPage.FILE
                            + " could not be written ("
                            + e.getMessage()
                            + "); './raft history open "
                            + context.path().getFileName()
                            + "' tries again");
        }
    }
}
