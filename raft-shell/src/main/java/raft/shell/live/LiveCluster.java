package raft.shell.live;

import com.google.common.base.Suppliers;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Guest;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes;
import raft.harness.cluster.Transition;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.Results;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultOutcome;
import raft.harness.judge.Gate;
import raft.harness.judge.RunRecord;
import raft.harness.run.SessionRecord;
import raft.harness.run.SessionResults;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Travel;
import raft.harness.workload.Workload;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A cluster that a user drives by hand. Any thread may call its methods.
 *
 * <p>An {@link OwnerThread} owns the cluster and runs the {@link Driver}. This class sends it the
 * requests of the commands, and waits for the answers.
 *
 * <p>Simulated time passes at {@link #speed}. At speed 0, it passes only while a command waits, so
 * that scripts are repeatable.
 */
public final class LiveCluster implements AutoCloseable {
    /** Timeout of a command's questions to the nodes. */
    private static final long ASK_MILLIS = 4 * Lookout.STATUS_MILLIS;

    /** Number of clients for operations that the user types. */
    public static final long TYPED_PROCESSES = Decision.TYPED_PROCESSES;

    private final Driver driver;
    private final OwnerThread owner;
    private final Cluster cluster;
    private final Path folder;
    private final boolean loaded;
    private final RunClock clock;
    private final SavedTransitions savedTransitions;

    /** The faults of the run that this shell follows; null if the cluster is its own. */
    private final @Nullable HostFaults hostFaults;

    /** Starts a cluster that reports its events to a listener. */
    @FunctionalInterface
    public interface Maker {
        Cluster make(Travel.Listener listener);
    }

    /**
     * Starts a cluster; {@link #close} stops it.
     *
     * @param maker creates the cluster; only simulated clusters use the maker's listener
     * @param folder folder of the run, for the history
     * @param announce shows the user news, such as a change of leader; called in the owner thread
     * @param speed simulated seconds per second; ignored for containers
     * @param loaded whether the run was opened with 'load'
     */
    public LiveCluster(
            Maker maker,
            Path folder,
            HistoryHeader header,
            Consumer<News> announce,
            double speed,
            boolean loaded) {
        this.folder = folder;
        this.loaded = loaded;
        long firstProcess = loaded ? ClientNames.BESIDE_LOADED : 0;
        this.driver = new Driver(maker, folder, header, announce, speed, firstProcess);
        this.cluster = driver.cluster;
        this.owner = driver.owner;
        Path shown = shownRun();
        this.clock = new RunClock(shown, cluster.utcMillis() - cluster.nowNanos() / 1_000_000);
        this.savedTransitions = new SavedTransitions(folder);
        this.hostFaults = shown.equals(folder) ? null : new HostFaults(shown, driver::warn);
        owner.start();
    }

    // ---- Non-blocking methods for any thread ----

    public String kind() {
        return cluster.traits().kind().label();
    }

    /** Returns all nodes, including those that were added later. */
    public List<String> nodes() {
        return latest().stream().map(NodeStatus::node).toList();
    }

    public Path folder() {
        return folder;
    }

    /** Returns the run whose faults and clock the shell shows: that of its host, or its own. */
    public Path shownRun() {
        Guest.Host host = host();
        return host == null || host.record().isEmpty() ? folder : Path.of(host.record());
    }

    /** Returns the last known status of all nodes. */
    public List<NodeStatus> latest() {
        return driver.lookout.latest();
    }

    /** Returns the faults that this shell can heal. */
    public List<FaultInForce> healable() {
        return driver.faults.inForce();
    }

    /** Returns the faults that were requested so far, including those that have ended. */
    public List<RecordedFault> recordedFaults() {
        Stream<RecordedFault> all =
                hostFaults == null
                        ? driver.recorder.faults().stream().map(this::ownFault)
                        : hostFaults.read().stream()
                                .map(span -> new RecordedFault(span, null, null));
        long nanos = shownNanos();
        return all.filter(fault -> fault.span().askedNanos() <= nanos).toList();
    }

    private RecordedFault ownFault(FaultSpan span) {
        long id = span.number();
        return new RecordedFault(span, driver.faults.command(id), driver.timers.dueNanos(id));
    }

    public List<RecordedFault> activeFaults() {
        long nanos = shownNanos();
        return recordedFaults().stream().filter(fault -> fault.isActiveAt(nanos)).toList();
    }

    /** Returns what the active faults do. A cut counts only after its proof. */
    public List<FaultEffect> faultEffects() {
        return activeFaults().stream()
                .filter(fault -> fault.span().isProven() || fault.effect().links().isEmpty())
                .map(RecordedFault::effect)
                .toList();
    }

    /** Returns the moment of a played run, or Long.MAX_VALUE if all that is recorded is past. */
    public long shownNanos() {
        FollowedCluster played = played();
        Playhead playhead = played == null ? null : played.playhead();
        return playhead == null ? Long.MAX_VALUE : playhead.nanos();
    }

    /** Returns the time of a {@link Transition} on the run's clock. */
    public long nanosOf(long transitionMillis) {
        return isSimulated() ? transitionMillis * 1_000_000 : clock.nanos(transitionMillis);
    }

    /** Returns the results of the newest workload, or null if none has run. */
    public @Nullable Tally tally() {
        return driver.workloads.tally();
    }

    public double speed() {
        return driver.pacer.speed();
    }

    /** Returns the last known time on the cluster's clock, in nanoseconds. */
    public long seenNanos() {
        return driver.lookout.seenNanos();
    }

    public Path historyFile() {
        return driver.recorder.file();
    }

    public long seed() {
        return driver.recorder.header().seed();
    }

    /** Returns whether the run was opened with 'load'. */
    public boolean isLoaded() {
        return loaded;
    }

    /** Returns whether the cluster runs in virtual time, so that the user can go back. */
    public boolean isSimulated() {
        return driver.travel != null;
    }

    /** Returns the leader of the highest term, or null if there is no leader. */
    public @Nullable NodeStatus leader() {
        return leaderOf(latest());
    }

    public static @Nullable NodeStatus leaderOf(List<NodeStatus> nodes) {
        NodeStatus best = null;
        for (NodeStatus node : nodes) {
            if (node.isLeader() && (best == null || node.term() > best.term())) {
                best = node;
            }
        }
        return best;
    }

    // ---- Requests to the owner thread ----

    /** Runs {@code work} in the owner thread and returns its result. */
    public <T> T ask(Function<Cluster, T> work) throws InterruptedException {
        return owner.ask(() -> work.apply(cluster));
    }

    /** Runs {@code work} on a simulated cluster in the owner thread and returns its result. */
    public <T> T travel(Function<Travel, T> work) throws InterruptedException {
        Travel traveller = driver.travel;
        if (traveller == null) {
            throw new UsageException(
                    played() != null
                            ? "this run is a recording, so you can look at it but not"
                                    + " change it; 'replay' runs it again"
                            : "only simulated clusters can do this; start one with 'up sim' or"
                                    + " 'load'");
        }
        return ask(ignored -> {
            T answer = work.apply(traveller);
            driver.travelled(traveller);
            return answer;
        });
    }

    /** Asks all nodes for their status. Hanging nodes delay the answer by 600 ms at most. */
    public List<NodeStatus> statuses() throws InterruptedException {
        return inspect(nodes -> nodes.statuses(ASK_MILLIS), this::latest);
    }

    /** Returns a part of every node's log. */
    public List<LogWindow> logs(long fromIndex, int count) throws InterruptedException {
        return inspect(nodes -> nodes.logs(fromIndex, count, ASK_MILLIS), this::missingLogs);
    }

    private List<LogWindow> missingLogs() {
        return cluster.nodes().stream()
                .map(node -> LogWindow.missing(node, "this cluster does not show its logs"))
                .toList();
    }

    /**
     * Returns what changed in the nodes, see {@link Inspection#transitions}. That includes the past
     * of nodes that are down.
     */
    public List<Transition> transitions(Map<String, Transition> after) throws InterruptedException {
        if (saveTransitions()) {
            try {
                return savedTransitions.after(after);
            } catch (IOException e) {
                throw new UncheckedIOException("the files of the run cannot be read", e);
            }
        }
        return inspect(nodes -> nodes.transitions(after, ASK_MILLIS), List::of);
    }

    /** Saves the newest changes of real nodes. Returns false if this shell saves none. */
    boolean saveTransitions() throws InterruptedException {
        return saveTransitions(ASK_MILLIS);
    }

    private boolean saveTransitions(long timeoutMillis) throws InterruptedException {
        StateFiles states = driver.states;
        Supplier<RunRecord> record = () -> driver.recorder.record().run();
        OwnerThread.result(owner.ask(() -> states.askForTransitions(record.get(), timeoutMillis)));
        return owner.ask(() -> states.saveTransitions(record.get()));
    }

    /** Asks the nodes a question. The owner thread does not wait for their answers. */
    private <T> T inspect(
            Function<Inspection, CompletableFuture<T>> question, Supplier<T> otherwise)
            throws InterruptedException {
        CompletableFuture<T> answer =
                ask(owned ->
                        owned instanceof Inspection inspected
                                ? question.apply(inspected)
                                : CompletableFuture.completedFuture(otherwise.get()));
        return OwnerThread.result(answer);
    }

    /**
     * Runs an operation and waits for its end. An interrupt ends only the wait: the operation
     * continues and its end is recorded.
     *
     * @param command the command that repeats this operation in a saved script
     * @param client number of the user's client, or null for the first free one
     */
    public Completion.Operation operate(
            String command,
            @Nullable Integer client,
            String node,
            String f,
            Value key,
            Value value,
            Duration timeout)
            throws InterruptedException {
        if (!Outcomes.isRead(f)) {
            tellHostOfWrites();
        }
        return owner.await(answer -> {
            Long process = driver.clients.reserve(client, answer);
            if (process != null) {
                driver.invoke(
                        command, new Invocation(process, node, f, key, value, timeout.toNanos()));
            }
        });
    }

    /** Keeps the owner of the cluster from blaming its nodes for a value that a guest wrote. */
    private void tellHostOfWrites() {
        Guest.Host host = host();
        if (host == null || host.pid() == 0 || host.record().isEmpty()) {
            return;
        }
        Path mark = Path.of(host.record(), SessionResults.OTHER_WRITERS);
        try {
            Files.createFile(mark);
        } catch (FileAlreadyExistsException e) {
            // The owner knows already.
        } catch (IOException e) {
            driver.warn("process " + host.pid() + " may report your writes as a violation");
        }
    }

    /**
     * Injects a fault and waits until its effect is proven, or the proof fails.
     *
     * @param duration null if the fault lasts until the user heals it
     */
    public FaultInForce inject(
            String typed, String kind, FaultAction action, @Nullable Duration duration)
            throws InterruptedException {
        if (duration != null && LiveFaults.isInstant(action)) {
            throw new UsageException("'" + typed + "' leaves nothing to heal; leave out --for");
        }
        if (!(action instanceof FaultAction.Cut || action instanceof FaultAction.Packets)) {
            // The fault may end a node, which then cannot report its last changes.
            saveTransitions(Lookout.STATUS_MILLIS);
        }
        ActiveFault fault = owner.ask(() -> driver.faults.create(typed, kind, action));
        FaultOutcome outcome =
                owner.await(answer -> {
                    driver.faults.await(fault, answer);
                    driver.inject(typed, fault, duration);
                });
        return new FaultInForce(typed, fault, outcome);
    }

    /** Heals a fault and waits until the fault is proven gone, or the proof fails. */
    public FaultOutcome heal(ActiveFault fault) throws InterruptedException {
        return owner.await(answer -> {
            // A timer may have come first.
            FaultOutcome earlier = driver.faults.healOutcome(fault);
            if (driver.faults.isActive(fault)) {
                driver.faults.await(fault, answer);
                if (!driver.faults.isHealing(fault)) {
                    driver.heal(fault);
                }
            } else if (earlier != null) {
                answer.complete(earlier);
            } else {
                answer.completeExceptionally(
                        new UsageException("fault " + fault.id() + " is not active"));
            }
        });
    }

    /**
     * Waits until the status of the nodes fulfils a condition.
     *
     * <p>At speed 0 and without a workload, a simulated cluster stops at exactly the event that
     * fulfils the condition.
     *
     * @return false if the condition did not hold in time
     */
    public boolean await(Predicate<List<NodeStatus>> holds, Duration atMost)
            throws InterruptedException {
        if (isSimulated() && speed() == 0 && !isWorkloadRunning()) {
            return awaitEvent(holds, atMost);
        }
        return owner.await(
                answer -> driver.waiters.add(holds, cluster.nowNanos() + atMost.toNanos(), answer));
    }

    private boolean awaitEvent(Predicate<List<NodeStatus>> holds, Duration atMost)
            throws InterruptedException {
        return travel(traveller -> {
            boolean held =
                    traveller.run(
                            () -> holds.test(traveller.statuses(ASK_MILLIS).join()),
                            traveller.nowNanos() + atMost.toNanos());
            if (!held && !traveller.brokenRules().isEmpty()) {
                throw new BrokenRuleException(traveller.brokenRules().getFirst());
            }
            return held;
        });
    }

    /** Lets the cluster's time pass. */
    public void pass(Duration time) throws InterruptedException {
        boolean held = await(ignored -> false, time);
        assert !held;
    }

    /** Sets the simulated seconds per real second; 0 stops time between commands. */
    public void setSpeed(double factor) throws InterruptedException {
        ask(owned -> {
            driver.pacer.setSpeed(factor, owned.nowNanos());
            return factor;
        });
    }

    /** Starts a workload in the background. It replaces the running one. */
    public void startWorkload(Workload workload, int concurrency, Duration timeout)
            throws InterruptedException {
        tellHostOfWrites();
        ask(owned -> {
            driver.workloads.start(workload, concurrency, timeout, owned.nowNanos());
            return true;
        });
    }

    /**
     * Stops the workload. Its pending operations continue and are recorded.
     *
     * @return how long these operations may still take
     */
    public Duration stopWorkload() throws InterruptedException {
        return owner.ask(driver.workloads::stop);
    }

    public boolean isWorkloadRunning() throws InterruptedException {
        return owner.ask(driver.workloads::isRunning);
    }

    /** Returns the history recorded so far. */
    public History history() throws InterruptedException {
        return ask(ignored -> driver.recorder.history());
    }

    /** Returns the clients' names by their processes, as 'history show' has them now. */
    public LongFunction<String> clientNames() throws InterruptedException {
        History history = history();
        // Most events name no client, so the history is indexed only on demand.
        Supplier<ClientNames> names =
                Suppliers.memoize(() -> new ClientNames(HistoryIndex.of(history, List.of()), 0));
        return process -> names.get().nameOf(process);
    }

    /** Tells a simulated cluster that its history is wrong. Going back does not undo that. */
    public void sawViolation() throws InterruptedException {
        ask(ignored -> {
            driver.sawViolation();
            return true;
        });
    }

    /** Stops the cluster without a verdict. */
    @Override
    public void close() {
        close(() -> {});
    }

    /** Stops the cluster, and saves its verdict and its report. */
    Results closeAndJudge(SessionFolder files) {
        if (!close(driver::conclude)) {
            return files.saveFailure("the cluster did not stop in time, so it was not judged");
        }
        SessionRecord record = driver.recorder.record();
        if (host() == null) {
            return files.saveResults(record, driver.recorder.history());
        }
        // A read may show the write of another client, which the checker would call impossible.
        String words = "an attached shell sees only its own operations, so they were not checked";
        record.add(new Gate("whole-history", false, words));
        return files.saveResults(record, null);
    }

    /** Returns false if the owner thread hangs, so that {@code lastLook} could not run. */
    private boolean close(Runnable lastLook) {
        try {
            if (!owner.stop()) {
                return false;
            }
            lastLook.run();
            driver.closeFiles();
            return true;
        } finally {
            cluster.close();
        }
    }

    /** Throws a usage error if a simulation cannot run at this speed. */
    public static void checkSpeed(double factor) {
        if (!(factor >= 0 && factor <= 1000)) {
            throw new UsageException("the speed must be 0 to 1000, not " + factor);
        }
    }

    /** Returns the run of another process that this shell follows, or null. */
    public Guest.@Nullable Host host() {
        return cluster instanceof Guest guest ? guest.host() : null;
    }

    /**
     * Returns the cluster if it is played from the files of a run that has ended, otherwise null.
     */
    public @Nullable FollowedCluster played() {
        return cluster instanceof FollowedCluster followed && followed.playhead() != null
                ? followed
                : null;
    }

    /** Updates {@link #latest} after a move in a played run. */
    public void lookAt(FollowedCluster played) throws InterruptedException {
        ask(_ -> {
            driver.lookout.read(played);
            return true;
        });
    }

    /** See {@link Cluster#whyNoLeader}. */
    public String whyNoLeader() throws InterruptedException {
        return ask(Cluster::whyNoLeader);
    }
}
