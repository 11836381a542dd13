package raft.harness.search;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.Results;
import raft.harness.judge.FindingSignature;
import raft.harness.plan.FailureRate;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Scenario;
import raft.harness.plan.Settings;
import raft.harness.plan.episodes.FindingOrigin;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileTools;
import raft.harness.virtual.sim.ScenarioFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Turns a failed run in memory into a saved run, with a report and a diagnosis. */
public record SeedRecorder(Subject subject, Path root, SubjectRun.Context context) {
    /** Runs a scenario as a test does. Returns null if that run does not show the finding. */
    public @Nullable Finding record(Path file, FindingSignature signature)
            throws IOException, InterruptedException {
        Scenario scenario = ScenarioFile.read(file);
        List<String> members = Scenario.members(scenario.options());
        Settings settings =
                Settings.of(
                        RequestedSettings.NOTHING.repeating(scenario),
                        subject.policy(),
                        members,
                        scenario.options().seed());
        var run = SubjectRun.planned(subject, settings, scenario.options(), file, context);
        Results results =
                run.run(subject.policy(), subject::start, new SubjectRun.Supervision(root));
        RunResult result = RunResult.ofTest(scenario, Set.of(), results, subject.mode());
        if (signature.isAmong(results.signatures())) {
            ReplayMetadataSaver.keep(
                    subject,
                    result.folder(),
                    signature,
                    FailureRate.UNKNOWN,
                    FindingOrigin.UNKNOWN,
                    null);
            return Finding.withoutPreconditions(result);
        }
        FileTools.deleteTree(result.folder());
        return null;
    }
}
