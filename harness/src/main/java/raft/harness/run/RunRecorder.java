package raft.harness.run;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryReader;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Exit;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.ThreadDumps;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.judge.Evidence;
import raft.harness.judge.Judgment;
import raft.harness.judge.MajorityOutage;
import raft.harness.judge.NodeLogs;
import raft.harness.judge.Outcome;
import raft.harness.judge.ReachedGoals;
import raft.harness.judge.ReportedGoals;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.plan.Settings;
import raft.harness.plan.SubjectRunDefaults.Trait;
import raft.harness.workload.DataType;
import raft.harness.workload.Profile;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The second stage of a test: lets the {@link Interpreter} play it, and collects the evidence.
 * Whatever fails, {@link #finish} returns all that was recorded before.
 */
final class RunRecorder {
    private static final String FAST_CLOCKS =
            "the clocks ran fast, so a crash, a stall or a stale read counts only if it happens"
                    + " at normal speed";

    private final RunContext context;
    private final RunOutput output;
    private final List<Judgment> judgments = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final GoalCounts goals = new GoalCounts();
    private PreparedRun run;
    private RunRecord record = new RunRecord();
    private @Nullable Witness witness;

    /** Null for transactions, which can be checked only after the run. */
    private @Nullable LiveWatch liveWatch;

    /** Null unless a search steers the run. */
    private @Nullable EpisodeSequence episodes;

    private StallCheck stallCheck = StallCheck.NONE;
    private boolean hasEndedEarly;
    private double secondsToFirstOperation = -1;
    private List<Exit> exits = List.of();

    /** Where the output of each node ended before it was asked for its stacks. */
    private Map<String, Long> outputEnds = Map.of();

    /** When the workload began, on the clock of {@link Cluster#utcMillis}. */
    private long startMillis;

    /**
     * @param asked stands for the run if its cluster does not start
     */
    RunRecorder(RunContext context, PreparedRun asked, RunOutput output) {
        this.context = context;
        this.run = asked;
        this.output = output;
        output.startJudging();
    }

    void add(Judgment error) {
        judgments.add(error);
    }

    // ---- While the cluster runs

    void record(PreparedRun prepared, Cluster cluster) throws IOException, InterruptedException {
        run = prepared;
        if (!cluster.whyLost().isEmpty()) {
            fail(cluster.whyLost());
            return;
        }
        judgments.addAll(run.obstacle().errors());
        if (!run.canBegin()) {
            return;
        }

        Steering steering = context.control().steering();
        if (steering != null) {
            steering.begin(cluster, run.settings().load());
            episodes =
                    new EpisodeSequence(
                            steering, run.workload(), run.settings(), this::awaitLiveCheck);
        }
        Profile profile = run.workload().profile();
        try (var file =
                        new HistoryWriter(
                                context.folder().historyFile(),
                                run.header(context.origin(), cluster));
                var answers = new RawStoreAnswers(context.path());
                var nodes = new Witness(cluster, context.path());
                var watch =
                        profile.isJudgedLive()
                                ? new LiveWatch(profile.judge(), context::tell)
                                : null) {
            witness = nodes;
            liveWatch = watch;
            play(
                    cluster,
                    nodes,
                    new RunHistory(
                            context,
                            cluster.clientSide(),
                            file,
                            answers,
                            run.waives(Promise.FRESH_READS),
                            this::checkLive));
        }
        if (record.stuckNanos > 0 && !context.isStopped()) {
            outputEnds = ThreadDumps.request(cluster, context.path());
        }
    }

    private void play(Cluster cluster, Witness nodes, RunHistory history)
            throws IOException, InterruptedException {
        Interpreter interpreter =
                new Interpreter(
                        cluster,
                        run.workload(),
                        run.plan(),
                        options(),
                        history,
                        observer(cluster, nodes),
                        context::tell,
                        () -> isOver(cluster, nodes),
                        episodes);
        record = interpreter.record();
        secondsToFirstOperation = secondsSinceProcessStart();
        startMillis = cluster.utcMillis();
        // A storm has many faults of each kind anyway.
        boolean retries =
                run.drawsPlan()
                        && !run.plan().isStorm()
                        && !run.plan().isPaced()
                        && context.policy().has(Trait.RETRIES_FAULTS);
        try {
            interpreter.run(retries ? run.choice() : FaultChoice.NONE);
            if (!hasEndedEarly && !context.isStopped()) {
                nodes.demandLiveness();
            }
        } finally {
            run = run.with(interpreter.plan(), run.choice());
            collect(cluster, nodes);
            history.finish();
            if (episodes != null) {
                takeOver(episodes, cluster);
            }
        }
        if (context.isStopped()) {
            fail("the run was interrupted; only the part recorded so far was judged");
        }
    }

    private Interpreter.Options options() {
        Settings settings = run.settings();
        boolean hasRegisters = run.workload().profile().data() == DataType.REGISTER;
        return new Interpreter.Options(
                settings.time().toMillis() * 1_000_000,
                settings.load().clients(),
                settings.load().timeout().toMillis() * 1_000_000,
                run.recoveryNanos(context.policy()),
                hasRegisters && (run.waives(Promise.FRESH_READS) || run.plan().isPaced()));
    }

    private Interpreter.Observer observer(Cluster cluster, Witness nodes) {
        NodeLogTail logs = output.newTail();
        return new Interpreter.Observer() {
            @Override
            public void observed(long timeNanos, List<NodeStatus> statuses) throws IOException {
                nodes.observed(record, timeNanos, statuses);
                var _ = output.lookAtDeliveries();
                lookForLimit(cluster);
            }

            @Override
            public List<String> newLogLines() throws IOException {
                return logs.newLines();
            }
        };
    }

    /** What comes after a limit of the lab is no evidence, so the run ends there. */
    private void lookForLimit(Cluster cluster) throws IOException {
        Set<String> failed = new TreeSet<>(output.offenders());
        cluster.exits().stream()
                .filter(exit -> !exit.provoked())
                .map(Exit::node)
                .forEach(failed::add);
        if (cluster.isHindered()) {
            hasEndedEarly = true;
        } else {
            record.failedBeforeLimit.addAll(failed);
        }
    }

    private void checkLive(HistoryEvent event) {
        if (liveWatch != null) {
            liveWatch.accept(event);
            if (episodes != null && liveWatch.hasFoundViolation()) {
                episodes.steering.sawWrongAnswer();
            }
        }
    }

    /** In virtual time, the next episode must not depend on how fast the check is. */
    private void awaitLiveCheck() {
        if (liveWatch != null
                && episodes != null
                && context.policy().has(Trait.IS_SCHEDULED)
                && liveWatch.findsViolationSoFar()) {
            episodes.steering.sawWrongAnswer();
        }
    }

    private boolean hasShownWrongAnswer(Cluster cluster) {
        return liveWatch != null
                && (context.policy().has(Trait.IS_SCHEDULED)
                        ? liveWatch.hasShownViolationAt(cluster.nowNanos())
                        : liveWatch.hasShownViolation());
    }

    private boolean isOver(Cluster cluster, Witness nodes) {
        if (liveWatch != null && liveWatch.hasFoundViolation()) {
            output.sawViolation();
        }
        // Only the final reads tell a search whether a write is lost.
        boolean endsAtWrongAnswer =
                !context.isOfSearch() && context.policy().has(Trait.ENDS_AT_VIOLATION);
        hasEndedEarly =
                hasEndedEarly
                        || !cluster.whyLost().isEmpty()
                        || nodes.isBroken()
                        || (endsAtWrongAnswer && hasShownWrongAnswer(cluster))
                        || output.hasBrokenDelivery();
        return hasEndedEarly || context.isStopped();
    }

    private void collect(Cluster cluster, Witness nodes) {
        judgments.addAll(nodes.findings(record));
        if (run.hasSearchPlan()) {
            nodes.report().failedRestarts().stream().map(Judgment::of).forEach(judgments::add);
        }
        stallCheck = StallCheck.of(cluster, run, context.policy(), record);
        goals.addAll(ReachedGoals.of(record, cluster));
        exits = cluster.exits();
        warnings.addAll(nodes.report().warnings());
    }

    /** Takes what a steered run has become. */
    private void takeOver(EpisodeSequence played, Cluster cluster) throws IOException {
        run = run.steeredTo(played.played());
        context.saveParameters(run.settings());
        if (played.steering.hadFastClocks()) {
            warnings.add(FAST_CLOCKS);
            if (!cluster.whyNotFast().isEmpty()) {
                judgments.addFirst(
                        new Judgment(
                                Outcome.ERROR,
                                Rules.ROOM,
                                "the clocks cannot run fast: " + cluster.whyNotFast()));
            }
        }
    }

    /**
     * Returns the time since the JVM was launched, or -1 if the operating system does not report
     * it.
     */
    private static double secondsSinceProcessStart() {
        return ProcessHandle.current()
                .info()
                .startInstant()
                .map(start -> Duration.between(start, Instant.now()).toMillis() / 1e3)
                .orElse(-1.0);
    }

    // ---- After the cluster is closed

    /**
     * Saves the plan with what its faults did. Even a run whose thread is interrupted keeps that.
     */
    void savePlan() {
        try {
            context.savePlan(run.plan(), record, run.settings().asked().faults().finding());
        } catch (IOException e) {
            fail("plan.json could not be written: " + e.getMessage());
        }
    }

    /** Reads what the run has left in its folder. A mask could hide a crash, so call this first. */
    RecordedRun finish() {
        readElections();
        NodeLogs logs = nodeLogs();
        warnings.addAll(output.warnings());
        boolean hasBegun = Files.exists(context.folder().historyFile());
        History history = hasBegun ? history() : null;
        if (history != null) {
            warnOfOutage(history);
        }
        return new RecordedRun(
                run,
                new Evidence(history, record, judgments, logs, startMillis),
                hasBegun,
                liveWatch == null ? null : liveWatch.violation(),
                stallCheck,
                witness == null ? null : witness.reading(),
                goals.byLabel(),
                List.copyOf(warnings),
                secondsToFirstOperation);
    }

    /** A stall, or an outage beyond the user's limit, has its own sentence. */
    private void warnOfOutage(History history) {
        if (run.settings().asked().maxOutage() == null
                && record.stuckNanos == 0
                && !run.waives(Promise.PROGRESS)) {
            Stream.ofNullable(
                            MajorityOutage.find(
                                    history,
                                    record,
                                    run.settings().members(),
                                    MajorityOutage.WARNED))
                    .forEach(outage -> warnings.add(outage.warning()));
        }
    }

    /** A cluster that cannot be inspected has written its elections into {@link TransitionFile}. */
    private void readElections() {
        try {
            if (witness != null) {
                witness.readElections(record, startMillis);
                if (context.policy().has(Trait.REPORTS_CHANGES)) {
                    goals.raiseTo(ReportedGoals.of(TransitionFile.read(context.path())));
                }
            }
        } catch (IOException | JacksonException e) {
            fail("the nodes' state transitions could not be read back: " + e.getMessage());
        }
    }

    private @Nullable History history() {
        try {
            return HistoryReader.read(context.folder().historyFile());
        } catch (IOException e) {
            fail("the history could not be read back: " + e.getMessage());
            return null;
        }
    }

    private @Nullable NodeLogs nodeLogs() {
        try {
            NodeLogs logs = output.finish(exits, outputEnds);
            addInOrder(output.lookAtDeliveries());
            return logs;
        } catch (IOException | UncheckedIOException e) {
            fail("the nodes' logs could not be read: " + e.getMessage());
            return null;
        }
    }

    /** The first broken rule of a run is taken for the cause of the others. */
    private void addInOrder(List<Judgment> broken) {
        for (Judgment one : broken) {
            int at =
                    Iterables.indexOf(
                            judgments,
                            other ->
                                    other.isViolation()
                                            && (other.millis() < 0
                                                    || other.millis() > one.millis()));
            judgments.add(at < 0 ? judgments.size() : at, one);
        }
    }

    private void fail(String reason) {
        judgments.add(Judgment.error(reason));
    }
}
