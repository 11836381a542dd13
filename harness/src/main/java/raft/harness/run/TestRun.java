package raft.harness.run;

import com.google.common.collect.Iterables;

import org.jspecify.annotations.Nullable;

import raft.checker.Budget;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryReader;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.checker.model.Model;
import raft.harness.cluster.ClientSide;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Exit;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Offer;
import raft.harness.cluster.SlowStep;
import raft.harness.cluster.ThreadDumps;
import raft.harness.cluster.UnservedException;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.files.FileFormat;
import raft.harness.files.Scrubber;
import raft.harness.files.Secrets;
import raft.harness.files.ShellWords;
import raft.harness.judge.Evidence;
import raft.harness.judge.ExcusedNodes;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Gate;
import raft.harness.judge.Judge;
import raft.harness.judge.Judges;
import raft.harness.judge.Judgment;
import raft.harness.judge.NodeLogs;
import raft.harness.judge.Outcome;
import raft.harness.judge.ReachedGoals;
import raft.harness.judge.ReportedGoals;
import raft.harness.judge.Rules;
import raft.harness.judge.RunRecord;
import raft.harness.judge.StaleReads;
import raft.harness.plan.Asked;
import raft.harness.plan.Pace;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Policy;
import raft.harness.plan.Policy.Trait;
import raft.harness.plan.Settings;
import raft.harness.report.Counterexample;
import raft.harness.report.FaultFile;
import raft.harness.report.FirstWords;
import raft.harness.report.Parameters;
import raft.harness.report.RawAnswers;
import raft.harness.report.RepeatCommand;
import raft.harness.report.ReportPage;
import raft.harness.report.Results;
import raft.harness.report.SavedRun;
import raft.harness.report.ShortPath;
import raft.harness.workload.DataType;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs one test: creates its folder, starts the cluster, runs the {@link Interpreter}, checks the
 * history, and checks that the run tested enough ({@link Gate}).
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
     * @param searchGates the gates of a search that came before the run; they count for its verdict
     * @param secrets what the run must neither save nor print
     * @param steering null unless the run belongs to a search
     */
    public record Control(
            Path root,
            Budget budget,
            Consumer<String> progress,
            Consumer<HistoryEvent> events,
            BooleanSupplier stopRequested,
            List<Gate> searchGates,
            Secrets secrets,
            @Nullable Steering steering) {}

    /** Settings, and the workload that was made from them. */
    private record Work(Settings settings, Workload workload) {
        Work(Settings settings) {
            this(settings, settings.newWorkload());
        }
    }

    /** The cluster could not be started. */
    public static final class ClusterException extends Exception {
        private static final long serialVersionUID = 1;

        public ClusterException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private static final String SELF_TEST_FILE = "self-test.jsonl";
    private static final String FAST_CLOCKS =
            "the clocks ran fast, so a crash, a stall or a stale read counts only if it happens"
                    + " at true speed";

    /** Replaced if the cluster is slow, and after a steered run. */
    private Work work;

    /** How long the cluster is taken to need for an election. */
    private long electionMillis = FaultPlan.USUAL_ELECTION_MILLIS;

    private final @Nullable Steering steering;

    /**
     * Whether the nodes must make progress, because they are a Raft or a search has chosen the
     * plan.
     */
    private boolean mustProgress;

    private final Policy policy;
    private final Parameters.Origin origin;

    /** The part of the requested faults that the cluster can have. */
    private FaultChoice choice;

    private FaultPlan plan;
    private final boolean drawsPlan;
    private final RunFolder folder;
    private final Consumer<String> progress;
    private final Consumer<HistoryEvent> events;
    private final BooleanSupplier stopRequested;
    private final List<Gate> searchGates;
    private final Secrets secrets;
    private final DeliveryWatch deliveries;
    private final List<Judgment> judgments = new ArrayList<>();
    private RunRecord record = new RunRecord();
    private Verdict.@Nullable Violation foundDuringRun;
    private double secondsToFirstOperation = -1;
    private String version = "";

    /** Why the run ended before its first operation, without evidence. */
    private @Nullable Gate obstacle;

    private @Nullable Witness witness;

    /** Whether a violation ended the run before its time. */
    private boolean endedEarly;

    private GoalCounts goals = new GoalCounts();
    private List<Exit> exits = List.of();

    /** Where the output of each node ended before it was asked for its stacks. */
    private Map<String, Long> outputEnds = Map.of();

    private List<String> warnings = List.of();

    private List<String> selfTest = List.of();

    /** Why the client cannot serve the workload, or "". */
    private String refusal = "";

    /** When the workload began, on the clock of {@link Cluster#utcMillis}. */
    private long startMillis;

    private TestRun(
            Settings settings,
            Policy policy,
            Parameters.Origin origin,
            RunFolder folder,
            Control control) {
        this.work = new Work(settings);
        this.policy = policy;
        this.origin = origin;
        this.choice = settings.faults().choice();
        this.plan = Objects.requireNonNullElse(settings.plan(), FaultPlan.NONE);
        this.drawsPlan = settings.plan() == null;
        this.folder = folder;
        this.deliveries = new DeliveryWatch(folder.path(), policy.has(Trait.REPORTS_DELIVERIES));
        this.secrets = control.secrets;
        this.progress = line -> control.progress.accept(secrets.mask(line));
        this.events = control.events;
        this.stopRequested = control.stopRequested;
        this.searchGates = control.searchGates;
        this.steering = control.steering;
    }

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
            Policy policy,
            Parameters.Origin origin,
            ClusterStarter starter,
            Control control)
            throws IOException, InterruptedException {
        RunFolder folder =
                RunFolder.create(
                        control.root,
                        Workloads.parse(settings.load().workload()).name(),
                        settings.seed(),
                        Instant.now());
        TestRun run =
                new TestRun(
                        control.steering != null
                                ? settings.withPlanFile(
                                        Path.of(ShortPath.of(folder.path().resolve(SavedRun.PLAN))))
                                : settings,
                        policy,
                        origin,
                        folder,
                        control);
        folder.save(SavedRun.TEST, FileFormat.TEST, run.parameters());
        folder.save(SavedRun.PLAN, FileFormat.PLAN, PlanFile.document(run.plan, null));
        folder.setRunning(true);
        NodeLogs logs;
        try {
            run.execute(starter);
            // A mask could hide a crash, or a line that --log-failure names.
            logs = run.nodeLogs();
        } finally {
            Scrubber.scrub(
                    folder.path(),
                    SavedRun.EXACT,
                    run.secrets,
                    line -> control.progress.accept("warning: " + line));
            folder.setRunning(false);
        }
        Results results = run.judge(Files.exists(folder.historyFile()), logs, control.budget);
        if (!run.refusal.isEmpty()) {
            throw new Offer.RefusedException(run.refusal);
        }
        return results;
    }

    /**
     * Starts the cluster, runs the test and stops the cluster. If a step fails, its error is kept
     * for the results.
     */
    private void execute(ClusterStarter starter) throws InterruptedException {
        try (Cluster cluster = starter.start(folder.path(), progress)) {
            version = cluster.version();

            if (!clientServesWorkload(cluster) || !hasPossibleFault(cluster)) {
                return;
            }
            try (var _ = new SlowStep("starting the client programs", progress)) {
                cluster.clientSide().startFor(work.settings.load().clients());
            }
            // The plan of a search comes with a load that fits the nodes.
            boolean isFitted = plan.isPaced() && work.settings.asked().clients().timeout() != null;
            if (policy.has(Trait.MEASURES_PACE) && !isFitted) {
                adapt(cluster);
            }
            if (drawsPlan) {
                drawPlan(cluster);
            }
            mustProgress = plan.isPaced() && (!drawsPlan || cluster.hearsRaft());
            if (!clientIsRight(cluster)) {
                return;
            }
            if (steering != null) {
                steering.begin(cluster, work.settings.load());
            }
            try (HistoryWriter history = new HistoryWriter(folder.historyFile(), header(cluster));
                    var answers = new RawAnswers(folder.path())) {
                interpret(cluster, event -> write(event, history), answers);
            }
            if (record.stuckNanos > 0 && !stopRequested.getAsBoolean()) {
                outputEnds = ThreadDumps.request(cluster, folder.path());
            }
        } catch (ClusterException e) {
            failAtStart(
                    String.valueOf(e.getMessage()),
                    e.getCause() instanceof UnservedException unserved
                            ? unserved.failure()
                            : String.valueOf(e.getMessage()));
        } catch (IOException e) {
            historyFailed(e);
        } catch (Interpreter.RecordingFailedException e) {
            historyFailed(e.failure());

        } catch (RuntimeException e) {
            fail("the harness failed: " + e);
        } finally {
            readElections();
            try {
                savePlan(work.settings.asked().faults().finding());
            } catch (IOException e) {
                fail("plan.json could not be written: " + e.getMessage());
            }
        }
    }

    private void savePlan(@Nullable FindingSignature finding) throws IOException {
        folder.save(SavedRun.PLAN, FileFormat.PLAN, PlanFile.document(plan, record, finding));
    }

    /** Fits the workload to a client program. Returns false if that is impossible. */
    private boolean clientServesWorkload(Cluster cluster) {
        Offer offer = cluster.clientSide().offer();
        String lack = offer == null ? "" : offer.fit(work.workload);
        if (offer == null || lack.isEmpty()) {
            return true;
        }
        if (offer.lacksOnlyCas(work.workload) && steering == null) {
            obstacle = new Gate("cas-succeeded", false, lack);
        } else {
            refusal = lack;
            fail(refusal);
        }
        return false;
    }

    /** Returns the operations that the run will send. */
    private List<String> operations(Cluster cluster) {
        return cluster.clientSide().offer() == null
                ? work.workload.needs()
                : Offer.sentBy(work.workload);
    }

    private void adapt(Cluster cluster) throws InterruptedException, IOException {
        Pace pace;
        try (var _ = new SlowStep("measuring how long writes take", progress)) {
            pace = PaceMeter.measure(cluster, operations(cluster));
        }
        if (pace == null) {
            return;
        }
        electionMillis = Math.max(electionMillis, pace.electionMillis());
        Settings adapted = work.settings.adaptedTo(pace);
        List<String> changes = adapted.changesSince(work.settings);
        if (!changes.isEmpty()) {
            if (steering == null) {
                progress.accept(
                        String.format(
                                Locale.ROOT,
                                "the first election took %.1f s and a write takes %.2f s, so the"
                                        + " run uses %s",
                                pace.electionMillis() / 1e3,
                                pace.writeMillis() / 1e3,
                                ShellWords.line(changes)));
            }
            work = new Work(adapted);
            var _ = clientServesWorkload(cluster);
            folder.save(SavedRun.TEST, FileFormat.TEST, parameters());
        }
    }

    private Parameters parameters() {
        return Parameters.ofTest(origin, work.settings);
    }

    /** Returns how long the cluster may need to recover. One that is given long faults is slow. */
    private long recoveryNanos() {
        Long faultMillis =
                policy.has(Trait.MEASURES_PACE) ? work.settings.faultIntervalMillis() : null;
        long millis =
                Math.max(
                        FaultPlan.stallMillis(plan.electionMillis()),
                        faultMillis == null ? 0 : 3 * faultMillis);
        return millis * 1_000_000;
    }

    private HistoryHeader header(Cluster cluster) {
        return new HistoryHeader(
                HistoryHeader.SCHEMA,
                origin.run(),
                work.workload.name(),
                work.workload.model(),
                cluster.nodes(),
                work.settings.seed());
    }

    /** Returns false if faults were asked for, but the cluster supports none of them. */
    private boolean hasPossibleFault(Cluster cluster) {
        obstacle = new Planner(work.settings, policy, cluster, progress).noFaultIsPossible();
        return obstacle == null;
    }

    private void drawPlan(Cluster cluster) throws IOException {
        Planner.Drawn drawn =
                new Planner(work.settings, policy, cluster, progress).draw(electionMillis);
        plan = drawn.plan();
        choice = drawn.choice();
        folder.save(SavedRun.PLAN, FileFormat.PLAN, PlanFile.document(plan, null));
    }

    private boolean waives(Promise promise) {
        return work.settings.asked().waived().contains(promise);
    }

    /**
     * Tests the client of another system, so that the system is not blamed for a bug in the client.
     * Our node and the user's programs are tested with the lab's clients, which have their own
     * tests.
     */
    private boolean clientIsRight(Cluster cluster) throws InterruptedException, IOException {
        if (!origin.selfTest() || !policy.has(Trait.TESTS_CLIENT)) {
            return true;
        }
        ClientSelfTest.Result result;
        try (var _ = new SlowStep("testing the client", progress)) {
            result =
                    ClientSelfTest.run(
                            cluster,
                            Set.copyOf(operations(cluster)),
                            work.settings.load().timeout().toMillis() * 1_000_000,
                            recoveryNanos() / 2);
        }
        // If the nodes have broken a rule, the client is not the suspect.
        if (result.wrong().isEmpty() || cluster.messageProgress().breaksRule()) {
            return true;
        }
        Path saved = folder.path().resolve(SELF_TEST_FILE);

        HistoryWriter.write(saved, new History(header(cluster), result.events()));
        if (result.isSlow()) {
            failAtStart(result.wrong(), "the self-test got no answer in time");
            return false;
        }
        selfTest = result.lastLines();
        fail(
                "the self-test before the run failed, so either the client or the store "
                        + origin.system()
                        + " is wrong: "
                        + result.wrong());
        fail("its operations are saved in " + ShortPath.of(saved));
        fail("if the client is right, add --no-self-test to test the store anyway");
        return false;
    }

    private void historyFailed(IOException cause) {
        fail(cause.getMessage() + "; free some space, or choose another folder with --store");
    }

    /** A cluster that cannot be inspected has written its elections into {@link TransitionFile}. */
    private void readElections() {
        try {
            if (witness != null) {
                witness.readElections(record, startMillis);
                if (policy.has(Trait.REPORTS_CHANGES)) {
                    goals.raiseTo(ReportedGoals.of(TransitionFile.read(folder.path())));
                }
            }
        } catch (IOException | JacksonException e) {
            fail("the nodes' state transitions could not be read back: " + e.getMessage());
        }
    }

    private void write(HistoryEvent event, HistoryWriter history) throws IOException {
        history.append(event);
        events.accept(event);
    }

    private static void saveRawAnswer(HistoryEvent event, ClientSide clients, RawAnswers answers)
            throws IOException {
        String raw =
                event.type() == HistoryEvent.Type.INVOKE
                        ? null
                        : clients.takeRawAnswer(event.process());
        if (raw != null) {
            answers.add(event, raw);
        }
    }

    private void interpret(Cluster cluster, Interpreter.EventLog history, RawAnswers answers)
            throws InterruptedException, IOException {
        try (var nodes = new Witness(cluster, folder.path())) {
            witness = nodes;
            Model model = work.workload.profile().judge();
            if (work.workload.profile().isJudgedLive()) {
                interpretAndCheck(cluster, history, answers, nodes, model);
            } else {
                // Transactions can be checked only after the run.
                interpret(cluster, history, answers, nodes, nodes::isBroken);
            }
        }
    }

    private void interpretAndCheck(
            Cluster cluster,
            Interpreter.EventLog history,
            RawAnswers answers,
            Witness nodes,
            Model model)
            throws InterruptedException, IOException {
        var watch = new LiveWatch(model, progress);
        try (watch) {
            BooleanSupplier isOver =
                    () ->
                            nodes.isBroken()
                                    || (steering == null
                                            && policy.has(Trait.ENDS_AT_VIOLATION)
                                            && watch.hasShownViolation());
            interpret(
                    cluster,
                    event -> {
                        history.append(event);
                        watch.accept(event);
                        // Only the final reads tell a search whether a write is lost.
                        if (steering != null && watch.hasFoundViolation()) {
                            steering.sawWrongAnswer();
                        }
                    },
                    answers,
                    nodes,
                    isOver);
        } finally {
            foundDuringRun = watch.violation();
        }
    }

    /**
     * @param isOver whether the run has shown a violation, so that it can end
     */
    private void interpret(
            Cluster cluster,
            Interpreter.EventLog history,
            RawAnswers answers,
            Witness nodes,
            BooleanSupplier isOver)
            throws InterruptedException, IOException {
        var logs = new NodeLogTail(folder.path());
        var reads = new StaleReads();
        boolean hasClientProgram = cluster.clientSide().offer() != null;
        Interpreter.EventLog judged =
                new Interpreter.EventLog() {
                    @Override
                    public void injects(ActiveFault fault) throws IOException {
                        FaultFile.append(folder.path(), fault);
                    }

                    @Override
                    public void append(HistoryEvent received) throws IOException {
                        HistoryEvent event = hasClientProgram ? masked(received) : received;
                        saveRawAnswer(event, cluster.clientSide(), answers);
                        appendAll(
                                waives(Promise.FRESH_READS) ? reads.next(event) : List.of(event),
                                history);
                    }
                };
        EpisodeSequence episodes =
                steering == null
                        ? null
                        : new EpisodeSequence(steering, work.workload, work.settings);
        Interpreter interpreter =
                new Interpreter(
                        cluster,
                        work.workload,
                        plan,
                        new Interpreter.Options(
                                work.settings.time().toMillis() * 1_000_000,
                                work.settings.load().clients(),
                                work.settings.load().timeout().toMillis() * 1_000_000,
                                recoveryNanos(),
                                hasRegisters() && (waives(Promise.FRESH_READS) || plan.isPaced())),
                        judged,
                        new Interpreter.Observer() {
                            @Override
                            public void observed(long timeNanos, List<NodeStatus> statuses)
                                    throws IOException {
                                nodes.observed(record, timeNanos, statuses);
                                var _ = deliveries.look();
                            }

                            @Override
                            public List<String> newLogLines() throws IOException {
                                return logs.newLines();
                            }
                        },
                        progress,
                        () -> {
                            endedEarly =
                                    endedEarly || isOver.getAsBoolean() || deliveries.isBroken();
                            return endedEarly || stopRequested.getAsBoolean();
                        },
                        episodes);
        record = interpreter.record();
        secondsToFirstOperation = secondsSinceProcessStart();
        startMillis = cluster.utcMillis();
        // A storm has many faults of each kind anyway.
        boolean retries =
                drawsPlan && !plan.isStorm() && !plan.isPaced() && policy.has(Trait.RETRIES_FAULTS);
        try {
            interpreter.run(retries ? choice : FaultChoice.NONE);
            if (!endedEarly && !stopRequested.getAsBoolean()) {
                nodes.demandLiveness();
            }
        } finally {
            plan = interpreter.plan();
            judgments.addAll(nodes.findings(record));
            if (plan.isPaced() && !drawsPlan) {
                cluster.failedRestarts().stream().map(Judgment::of).forEach(judgments::add);
            }
            mustProgress &= !cluster.mayRightlyStall() && ExcusedNodes.leaveMajority(record);
            goals = ReachedGoals.of(record, cluster);
            exits = cluster.exits();
            warnings = cluster.warnings();
            appendAll(reads.rest(), history);
            if (episodes != null) {
                takeOver(episodes, cluster);
            }
        }
        if (stopRequested.getAsBoolean()) {
            fail("the run was interrupted; only the part recorded so far was judged");
        }
    }

    /** Takes what a steered run has become. */
    private void takeOver(EpisodeSequence episodes, Cluster cluster) throws IOException {
        work = new Work(episodes.played(), work.workload);
        plan = Objects.requireNonNull(work.settings.plan());
        choice = work.settings.faults().choice();
        folder.save(SavedRun.TEST, FileFormat.TEST, parameters());
        if (episodes.steering.hadFastClocks()) {
            warnings = Stream.concat(warnings.stream(), Stream.of(FAST_CLOCKS)).toList();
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
     * A client program gets only numbers to write, so a text is as wrong with a mask as without.
     */
    private HistoryEvent masked(HistoryEvent event) {
        return event.f().equals("read") && event.value() instanceof Value.Text(String text)
                ? event.as(event.f(), event.key(), Value.of(secrets.mask(text)))
                : event;
    }

    private static void appendAll(List<HistoryEvent> events, Interpreter.EventLog history)
            throws IOException {
        for (HistoryEvent event : events) {
            history.append(event);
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

    /**
     * An exception of the nodes says more than advice about the set-up.
     *
     * @param symptom the reason without that advice, or ""
     */
    private void failAtStart(String reason, String symptom) {
        String cause = FirstWords.of(folder.path()).cause();
        (cause.isEmpty() ? List.of(reason) : List.of(cause, symptom))
                .stream().filter(one -> !one.isEmpty()).forEach(this::fail);
    }

    private void fail(String reason) {
        judgments.add(Judgment.error(reason));
    }

    private Results judge(boolean recorded, @Nullable NodeLogs logs, Budget budget) {
        if (record.invokedCount() > 0) {
            progress.accept("checking " + record.invokedCount() + " operations");
        }
        long startNanos = System.nanoTime();
        History history = recorded ? history() : null;
        List<Gate> gates = recorded ? gates() : Stream.ofNullable(obstacle).toList();
        Evidence evidence = new Evidence(history, record, judgments, logs, startMillis);
        Judges.Decision decision = Judges.decide(judges(gates, budget), evidence);
        double checkSeconds = (System.nanoTime() - startNanos) / 1e9;
        Results results =
                new RunResults(evidence, decision, secrets)
                        .results(
                                new RunResults.Facts(
                                        folder.path(),
                                        tested(),
                                        RepeatCommand.of(folder.path()),
                                        work.workload.model(),
                                        work.workload.functions(),
                                        gates,
                                        Gate.neverTested(
                                                record, work.settings.faults().choice(), choice),
                                        warnings,
                                        selfTest,
                                        witness == null ? null : witness.reading(),
                                        work.settings.asked().waived().stream()
                                                .sorted()
                                                .map(Promise::label)
                                                .toList(),
                                        onlyStaleReads(history, decision.checked(), budget),
                                        goals.byLabel(),
                                        secondsToFirstOperation,
                                        checkSeconds));
        keepRawAnswers(history, decision.checked());
        if (decision.verdict().isViolation()) {
            keepFinding(results.signatures().getFirst());
        }
        try {
            folder.save(SavedRun.RESULTS, FileFormat.RESULTS, results);
        } catch (IOException e) {
            progress.accept("results.json could not be written: " + e.getMessage());
        }
        // A search deletes most runs that have not failed.
        if (steering == null || decision.verdict().isViolation()) {
            writePage();
        }
        return results;
    }

    /** Names the finding in plan.json, so that a replay knows what it must check. */
    private void keepFinding(FindingSignature finding) {
        try {
            savePlan(finding);
        } catch (IOException e) {
            progress.accept("plan.json could not be written: " + e.getMessage());
        }
    }

    private boolean hasRegisters() {
        return work.workload.profile().data() == DataType.REGISTER;
    }

    /** See {@link Results#onlyStaleReads}. */
    private @Nullable Boolean onlyStaleReads(
            @Nullable History history, Verdict checked, Budget budget) {
        if (history == null || !(checked instanceof Verdict.Violation) || !hasRegisters()) {
            return null;
        }
        return waives(Promise.FRESH_READS)
                ? Boolean.FALSE
                : StaleReads.explainAll(history, work.workload.profile().judge(), budget);
    }

    /** Keeps only the raw answers that can explain a violation. */
    private void keepRawAnswers(@Nullable History history, Verdict checked) {
        if (!Files.exists(folder.path().resolve(RawAnswers.FILE))) {
            return;
        }
        try {
            RawAnswers.keepOnly(
                    folder.path(),
                    history != null && checked instanceof Verdict.Violation violation
                            ? Counterexample.of(
                                            violation.explanation(),
                                            HistoryIndex.of(history, List.of()))
                                    .withSources(history)
                            : List.of());
        } catch (IOException e) {
            progress.accept(RawAnswers.FILE + " could not be written: " + e.getMessage());
        }
    }

    private List<Judge> judges(List<Gate> gates, Budget budget) {
        List<Judge> judges = new ArrayList<>(List.of(Judges.SEEN_LIVE));
        Double availability = work.settings.asked().availability();
        if (availability != null) {
            judges.add(
                    Judges.ofAvailability(
                            availability, work.settings.time().toMillis() * 1_000_000));
        }
        judges.add(Judges.ofHistory(work.workload.profile().judge(), budget, foundDuringRun));
        judges.add(Judges.DURABILITY);
        judges.add(Judges.FINAL_STATES);
        judges.addAll(policy.judges());
        if (mustProgress && !judges.contains(Judges.PROGRESS)) {
            judges.add(Judges.PROGRESS);
        }
        if (waives(Promise.PROGRESS)) {
            judges.replaceAll(Judges::withoutLiveness);
        }
        judges.add(Judges.ofGates(gates));
        return judges;
    }

    private @Nullable History history() {
        try {
            return HistoryReader.read(folder.historyFile());
        } catch (IOException e) {
            fail("the history could not be read back: " + e.getMessage());
            return null;
        }
    }

    private @Nullable NodeLogs nodeLogs() {
        try {
            ThreadDumps.separate(folder.path(), outputEnds);
            addInOrder(deliveries.look());
            return NodeLogs.read(
                    folder.path(),
                    origin.logFailures(),
                    exits,
                    policy.has(Trait.NEEDS_ALL_THREADS));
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

    private List<Gate> gates() {
        List<Gate> gates = new ArrayList<>(gatesOfRecord());
        gates.addAll(searchGates);
        Asked asked = work.settings.asked();
        FindingSignature finding = asked.faults().finding();
        if (finding != null && witness != null) {
            Stream.ofNullable(finding.failedGate(witness.reading(), asked.waived()))
                    .forEach(gates::add);
        }
        return gates;
    }

    private List<Gate> gatesOfRecord() {
        // A shrunk run is small on purpose: it only tests whether one failure still occurs.
        if (work.workload.isShrunk()) {
            return Gate.ofFinalPhase(record);
        }
        // So is a plan of a search.
        if (plan.isPaced() && !drawsPlan) {
            return Gate.judge(record, List.of(), true, choice, 0, false, 1);
        }
        // A rate that the lab chose cannot be missed.
        boolean isRateNamed = work.settings.asked().clients().rate() != null;
        return Gate.judge(
                record,
                work.workload.functions(),
                !drawsPlan,
                choice,
                policy.has(Trait.CHECKS_LOAD) && isRateNamed ? work.settings.load().rate() : 0,
                policy.has(Trait.CHECKS_LOAD) && work.settings.load().clients() > 1,
                work.settings.members().size());
    }

    /**
     * Writes the report page. A failure here does not change the verdict, because the results are
     * already saved.
     */
    private void writePage() {
        try {
            ReportPage.write(folder.path());
        } catch (IOException | RuntimeException e) {
            progress.accept(
                    ReportPage.FILE
                            + " could not be written ("
                            + e.getMessage()
                            + "); './raft history open "
                            + folder.path().getFileName()
                            + "' tries again");
        }
    }

    /** Returns what was tested, for example "etcd 3.5.16" or the name of an image. */
    private @Nullable String tested() {
        return version.isEmpty() ? origin.image() : origin.system() + " " + version;
    }
}
