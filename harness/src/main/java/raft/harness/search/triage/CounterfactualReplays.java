package raft.harness.search.triage;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Breakpoint;
import raft.harness.cluster.Intervention;
import raft.harness.cluster.LossSeverity;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.report.ReportPage;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.ReplayExperiment;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.EpisodeScript;
import raft.harness.search.Finding;
import raft.harness.search.PlanParts;
import raft.harness.search.RunResult;
import raft.harness.search.SearchListener;
import raft.harness.search.replay.RealTimeConfirmation;
import raft.harness.search.warm.ProcessRunPool;
import raft.harness.search.warm.ScenarioRunner;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.OutputTimes;
import raft.harness.support.files.OutputWatch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Learns what a finding needs, by replaying it in virtual time with one change ({@link
 * Intervention}) at a time, such as a fault less. It saves the results with the finding's run. A
 * replay counts only if it equals that run up to its change. A crash or stall is also played in
 * real time.
 */
final class CounterfactualReplays {
    /** Of a longer plan, only the last faults are tried. */
    private static final int FAULTS_MAX = 8;

    private static final int DUMP_BYTES_MAX = 4 << 20;

    private final Finding finding;
    private final RunResult original;
    private final ProcessRunPool pool;
    private final SearchListener listener;
    private final Deadline end;
    private final Set<Long> needlessFaults = new HashSet<>();
    private boolean needsNoLoss;

    CounterfactualReplays(
            Finding finding, ProcessRunPool pool, SearchListener listener, Duration time) {
        this.finding = finding;
        this.original = finding.run();
        this.pool = pool;
        this.listener = listener;
        this.end = Deadline.after(time);
    }

    /** Returns the finding without the preconditions that it has done without. */
    Finding run() throws IOException, InterruptedException {
        if (!finding.isOfStart()) {
            intervene();
        }
        if (finding.mayBeOfSimulation() && !listener.isStopped()) {
            playInRealTime();
        }
        ReportPage.write(original.folder());
        return finding.without(needlessFaults, needsNoLoss);
    }

    private void playInRealTime() throws IOException, InterruptedException {
        var real = new RealTimeConfirmation(finding, pool, Duration.ZERO);
        listener.tell(
                "running its schedule in real time for up to %d s"
                        .formatted(Math.round(real.deadline.secondsLeft())));
        real.await(listener, "running its schedule in real time");
        boolean hasFailed = real.confirmed() != null;
        ReplayExperiment.Kind kind =
                hasFailed || real.hasPassed()
                        ? ReplayExperiment.Kind.REAL_TIME
                        : ReplayExperiment.Kind.REAL_TIME_UNFINISHED;
        keep(new ReplayExperiment(kind, "", hasFailed, ""));
    }

    /** Tries those interventions that tell most first, until the time is up. */
    private void intervene() throws IOException, InterruptedException {
        List<Results.FaultResult> faults =
                finding.faults().stream()
                        .filter(fault -> !fault.injected().equals("skipped"))
                        .toList();
        Map<String, FaultEffect> effects = FaultFile.read(original.folder());
        for (Results.FaultResult fault : faults) {
            FaultEffect effect = effects.get(name(fault));
            if (effect != null && effect.sort() == FaultEffect.Sort.POWER_LOSS) {
                findMildestLoss(fault.askedMillis());
                break;
            }
        }
        takeStack();
        for (Results.FaultResult fault : PlanParts.last(faults, FAULTS_MAX).reversed()) {
            RunResult replay =
                    replay(new Intervention.WithoutFault(fault.id()), fault.askedMillis());
            keepOutcome(ReplayExperiment.Kind.WITHOUT_FAULT, name(fault), replay);
            if (hasFailed(replay)) {
                needlessFaults.add(fault.id());
            }
        }
    }

    /** Tries ever worse losses until one fails, beginning with none. */
    private void findMildestLoss(long millis) throws IOException, InterruptedException {
        RunResult replay = replay(new Intervention.WithoutDataLoss(), millis);
        keepOutcome(ReplayExperiment.Kind.WITHOUT_DATA_LOSS, "", replay);
        needsNoLoss = hasFailed(replay);
        for (LossSeverity worst : List.of(LossSeverity.WHOLE, LossSeverity.TORN)) {
            if (replay == null || replay.outcome() == Outcome.VIOLATION) {
                return;
            }
            replay = replay(new Intervention.MilderLoss(worst), millis);
            keepOutcome(ReplayExperiment.Kind.MILDER_LOSS, worst.name(), replay);
        }
    }

    private static String name(Results.FaultResult fault) {
        return ActiveFault.name(fault.kind(), fault.id());
    }

    private boolean hasFailed(@Nullable RunResult replay) {
        return replay != null && finding.signature().isAmong(replay.results().signatures());
    }

    /** A replay with another violation, or without a verdict, says nothing. */
    private void keepOutcome(ReplayExperiment.Kind kind, String subject, @Nullable RunResult replay)
            throws IOException {
        if (replay == null) {
            return;
        }
        boolean hasFailed = hasFailed(replay);
        if (hasFailed
                || (replay.outcome() != Outcome.VIOLATION
                        && replay.isComplete()
                        && replay.isChecked())) {
            keep(new ReplayExperiment(kind, subject, hasFailed, ""));
        }
    }

    private void takeStack() throws IOException, InterruptedException {
        DiagnosedRun diagnosedRun = DiagnosedRun.of(original.folder());
        Breakpoint breakpoint = diagnosedRun == null ? null : diagnosedRun.breakpoint();

        RunResult replay =
                breakpoint == null
                        ? null
                        : replay(
                                new Intervention.StackDump(breakpoint),
                                breakpoint.runNanos() / 1_000_000);
        if (breakpoint == null || replay == null) {
            return;
        }
        Path plain = OutputWatch.log(original.folder(), breakpoint.node());
        Path dumped = OutputWatch.log(replay.folder(), breakpoint.node());
        long start = Files.mismatch(plain, dumped);
        // After a cut, the logs also differ elsewhere.
        if (start < 0
                || !OutputTimes.isBeforeCuts(plain, start)
                || !OutputTimes.isBeforeCuts(dumped, start)) {
            return;
        }
        try (InputStream output = Files.newInputStream(dumped)) {
            output.skipNBytes(start);
            String stacks = new String(output.readNBytes(DUMP_BYTES_MAX), StandardCharsets.UTF_8);
            keep(
                    new ReplayExperiment(
                            breakpoint.calls().contains(Breakpoint.Call.CHANGE)
                                    ? ReplayExperiment.Kind.STACK_AT_CHANGE
                                    : ReplayExperiment.Kind.STACK_AT_SEND,
                            breakpoint.node(),
                            false,
                            stacks));
        }
    }

    /** Returns null if the time is up, or if the replay has differed before this moment. */
    private @Nullable RunResult replay(Intervention intervention, long millis)
            throws IOException, InterruptedException {
        if (end.hasPassed() || listener.isStopped()) {
            return null;
        }
        RunResult replay =
                pool.playToEnd(
                        EpisodeScript.of(original).with(intervention),
                        ScenarioRunner.Conditions.ofReplay(finding),
                        end,
                        "replaying it with one change at a time");
        return replay != null && before(replay, millis).equals(before(original, millis))
                ? replay
                : null;
    }

    private static List<HistoryEvent> before(RunResult run, long millis) throws IOException {
        return run.events().stream()
                .filter(event ->
                        event.timeNanos() / 1_000_000 < millis - 1
                                && event.process() != HistoryEvent.NEMESIS)
                .toList();
    }

    private void keep(ReplayExperiment experiment) throws IOException {
        FileFormat.EXPERIMENT_LINES.append(
                original.folder().resolve(ReplayExperiment.FILE), experiment);
    }
}
