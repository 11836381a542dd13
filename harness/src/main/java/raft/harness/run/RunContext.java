package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.VirtualTimeException;
import raft.harness.explain.report.NodeStartupOutput;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.faults.FaultPlan;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.FileFormat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** What all stages of a test share. */
record RunContext(
        SubjectRunDefaults policy,
        RunParameters.Origin origin,
        RunFolder folder,
        TestRun.Control control) {
    Path path() {
        return folder.path();
    }

    void tell(String line) {
        control.progress().accept(control.secrets().mask(line));
    }

    boolean isStopped() {
        return control.stopRequested().getAsBoolean();
    }

    boolean isOfSearch() {
        return control.steering() != null;
    }

    void saveParameters(Settings settings) throws IOException {
        folder.save(SavedRun.TEST, FileFormat.TEST, RunParameters.ofTest(origin, settings));
    }

    /**
     * @param record null before the run
     * @param finding what a replay must check
     */
    void savePlan(FaultPlan plan, @Nullable RunRecord record, @Nullable FindingSignature finding)
            throws IOException {
        folder.save(SavedRun.PLAN, FileFormat.PLAN, PlanFile.document(plan, record, finding));
    }

    /**
     * Returns the errors of a run that could not begin. An exception of the nodes says more than
     * advice about the set-up.
     *
     * @param symptom the reason without that advice, or ""
     */
    List<Judgment> failedStart(String reason, String symptom) {
        String cause = NodeStartupOutput.of(path()).cause();
        List<String> reasons = cause.isEmpty() ? List.of(reason) : List.of(cause, symptom);
        return reasons.stream().filter(one -> !one.isEmpty()).map(Judgment::error).toList();
    }

    /** Returns the error of a stage that could not go on. */
    static Judgment errorOf(Exception failure) {
        return switch (failure) {
            case Interpreter.RecordingFailedException recording -> errorOf(recording.failure());
            case VirtualTimeException _ ->
                    new Judgment(Outcome.ERROR, Rules.ROOM, String.valueOf(failure.getMessage()));
            case IOException _ ->
                    Judgment.error(
                            failure.getMessage()
                                    + "; free some space, or choose another folder with --store");
            default -> Judgment.error("the harness failed: " + failure);
        };
    }
}
