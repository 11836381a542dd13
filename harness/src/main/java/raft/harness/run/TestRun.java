package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Offer;
import raft.harness.cluster.UnservedException;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.report.StartupStallDiagnosis;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults;
import raft.harness.support.files.Scrubber;
import raft.harness.support.files.Secrets;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one test in four stages, each of which hands a value to the next.
 *
 * <ol>
 *   <li>{@link RunPreparer} fits the settings to the cluster: a {@link PreparedRun}.
 *   <li>{@link RunRecorder} plays that, and collects the evidence: a {@link RecordedRun}.
 *   <li>{@link RunJudge} decides: a {@link JudgedRun}.
 *   <li>{@link RunSaver} writes the {@link Results}.
 * </ol>
 *
 * <p>If a step fails, everything recorded so far is still kept and judged, and the cluster is
 * removed. Such a failure never hides a violation that was already found.
 */
public final class TestRun {
    /** Starts the cluster under test. Node logs go to the run's folder. */
    @FunctionalInterface
    public interface ClusterStarter {
        /**
         * @throws ClusterException with one sentence that says what to do
         */
        Cluster start(Path runFolder, Consumer<String> progress)
                throws ClusterException, InterruptedException;
    }

    /**
     * What the caller of a run controls.
     *
     * @param root the folder of all runs, usually histories/
     * @param budget for checking the history
     * @param progress receives one line of text at a time
     * @param events receives each event of the history, after it was recorded
     * @param stopRequested returns true if the run should end early
     * @param secrets what the run must neither save nor print
     * @param steering null unless the run belongs to a search
     */
    public record Control(
            Path root,
            Budget budget,
            Consumer<String> progress,
            Consumer<HistoryEvent> events,
            BooleanSupplier stopRequested,
            Secrets secrets,
            @Nullable Steering steering) {}

    /** The cluster could not be started. */
    public static final class ClusterException extends Exception {
        private static final long serialVersionUID = 1;

        public ClusterException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private TestRun() {}

    /**
     * Runs a test. Unless the settings have a plan, it is generated from the seed after the cluster
     * has reported which faults it supports.
     *
     * @return the results, also saved as results.json if possible
     * @throws IOException if the run's folder cannot be created
     * @throws Offer.RefusedException if the client cannot serve the workload
     */
    public static Results run(
            Settings settings,
            SubjectRunDefaults policy,
            RunParameters.Origin origin,
            ClusterStarter starter,
            Control control)
            throws IOException, InterruptedException {
        RunFolder folder =
                RunFolder.create(
                        control.root,
                        Workloads.parse(settings.load().workload()).name(),
                        settings.seed(),
                        Instant.now());
        RunContext context = new RunContext(policy, origin, folder, control);
        boolean ownsPlan = context.isOfSearch() || policy.has(SubjectRunDefaults.Trait.OWNS_PLAN);
        Path ownPlan = Path.of(ShortPath.of(folder.path().resolve(SavedRun.PLAN)));
        RecordedRun recorded =
                record(context, ownsPlan ? settings.withPlanFile(ownPlan) : settings, starter);

        long count = recorded.evidence().record().invokedCount();
        if (count > 0) {
            context.tell("checking " + count + " operations");
        }
        RunJudge judge = new RunJudge(recorded.played().workload().profile(), control.budget);
        JudgedRun judged = judge.judge(recorded, policy);

        Results results = new RunSaver(context).save(recorded, judged);
        String refusal = recorded.played().obstacle().refusal();
        if (!refusal.isEmpty()) {
            throw new Offer.RefusedException(refusal);
        }
        return results;
    }

    /**
     * Other processes can follow the run during this method. Its files have no secret afterwards.
     */
    private static RecordedRun record(RunContext context, Settings settings, ClusterStarter starter)
            throws IOException, InterruptedException {
        PreparedRun asked = PreparedRun.of(settings, "");
        context.saveParameters(settings);
        context.savePlan(asked.plan(), null, null);
        context.folder().setRunning(true);
        var output =
                new RunOutput(context.path(), context.origin().logFailures(), context.policy());
        RunRecorder recorder = new RunRecorder(context, asked, output);
        try {
            try (Cluster cluster = starter.start(context.path(), context::tell)) {
                recorder.record(new RunPreparer(context, cluster).prepare(settings), cluster);
            } catch (ClusterException e) {
                String reason = String.valueOf(e.getMessage());
                String symptom =
                        e.getCause() instanceof UnservedException unserved
                                ? unserved.failure()
                                : reason;
                if (e.getCause() instanceof UnservedException unserved
                        && unserved.obstacle() == UnservedException.Obstacle.FAILED_ELECTIONS) {
                    symptom = reason;
                    reason =
                            Stream.concat(
                                            Stream.of(reason),
                                            StartupStallDiagnosis.lines(context.path()).stream())
                                    .collect(Collectors.joining("\n  "));
                }
                context.failedStart(reason, symptom).forEach(recorder::add);
            } catch (IOException | RuntimeException e) {
                recorder.add(RunContext.errorOf(e));
            } finally {
                recorder.savePlan();
            }
            return recorder.finish();
        } finally {
            Control control = context.control();
            Scrubber.scrub(
                    context.path(),
                    SavedRun.EXACT,
                    control.secrets,
                    line -> control.progress.accept("warning: " + line));
            output.close();
            context.folder().setRunning(false);
        }
    }
}
