package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Guest;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.follow.FollowedCluster;
import raft.harness.judge.SelfChecking;
import raft.harness.sim.travel.Decision;
import raft.harness.sim.travel.Moment;
import raft.harness.sim.travel.Travel;
import raft.harness.workload.Workload;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A cluster that a user drives by hand.
 *
 * <p>One thread owns the cluster: it polls the cluster, records the history and announces events.
 * All other threads send their requests to the owner.
 *
 * <p>Simulated time passes at {@link #speed}. At speed 0, it passes only while a command waits, so
 * that scripts are repeatable.
 */
public final class LiveCluster implements AutoCloseable {
    /** Timeout of the periodic status requests. */
    private static final long STATUS_MILLIS = 150;

    private static final long LOOK_EVERY_NANOS = 250_000_000;
    private static final long SLICE_NANOS = 5_000_000;
    private static final long VIRTUAL_SLICE_NANOS = 1_000_000;

    /** Number of clients for operations that the user types. */
    public static final long TYPED_PROCESSES = Decision.TYPED_PROCESSES;

    /**
     * First process number of the user's clients if the run was opened with 'load'. The clients
     * recorded in that run have lower numbers.
     */
    private static final long BESIDE_LOADED = 100_000;

    /** Distance between the first process numbers of two workloads. */
    private static final long WORKLOAD_PROCESSES = 1_000_000_000;

    private final Cluster cluster;
    private final @Nullable Travel travel;
    private final Path folder;
    private final Consumer<News> announce;
    private final Recorder recorder;
    private final long typedFrom;
    private final LinkedBlockingQueue<Runnable> todo = new LinkedBlockingQueue<>();
    private final Thread thread;
    private volatile boolean ended;
    private volatile List<NodeStatus> latest = List.of();
    private volatile double speed;
    private volatile List<FaultInForce> faultsInForce = List.of();
    private volatile @Nullable Tally tally;
    private volatile long seenNanos;

    // ---- Only for the owner thread
    private final Map<Long, CompletableFuture<Completion.Operation>> awaited = new HashMap<>();
    private final Map<Long, CompletableFuture<FaultOutcome>> awaitedFaults = new HashMap<>();
    private final Map<Long, FaultInForce> faults = new TreeMap<>();
    private final Map<Long, ActiveFault> known = new HashMap<>();
    private final Map<Long, String> words = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private final TreeSet<Long> freeTyped = new TreeSet<>();
    private long nextFaultId = 1;
    private long realBaseNanos;
    private long virtualBaseNanos;
    private long nextLookNanos;
    private boolean looking;
    private boolean brokenAnnounced;
    private @Nullable Background running;

    /** The workload that was stopped last. It may still have pending operations. */
    private @Nullable Background ending;

    private int workloadCount;
    private final Observer observer = new Observer();
    private final StateFiles states;

    private record Waiter(
            Predicate<List<NodeStatus>> holds,
            long deadlineNanos,
            CompletableFuture<Boolean> answer) {}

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
        this.typedFrom = loaded ? BESIDE_LOADED : 0;
        this.folder = folder;
        this.announce = announce;
        this.speed = speed;
        this.recorder =
                new Recorder(
                        folder.resolve("history.jsonl"),
                        header,
                        problem -> announce.accept(News.warning(problem)));
        freeAllTyped();
        this.cluster = maker.make(new Ear());
        this.travel = cluster instanceof Travel traveller ? traveller : null;
        this.states = new StateFiles(cluster, folder, announce);
        rebase();
        this.latest = cluster.nodes().stream().map(NodeStatus::unreachable).toList();
        this.thread = Thread.ofPlatform().daemon().name("cluster").unstarted(this::work);
        thread.start();
    }

    // ---- Non-blocking methods for any thread ----

    public String kind() {
        return cluster.kind();
    }

    /** Returns all nodes, including those that were added later. */
    public List<String> nodes() {
        return latest.stream().map(NodeStatus::node).toList();
    }

    public Path folder() {
        return folder;
    }

    /** Returns the last known status of all nodes. */
    public List<NodeStatus> latest() {
        return latest;
    }

    public List<FaultInForce> faults() {
        return faultsInForce;
    }

    /** Returns the results of the newest workload, or null if none has run. */
    public @Nullable Tally tally() {
        return tally;
    }

    public double speed() {
        return speed;
    }

    /** Returns the last known time on the cluster's clock, in nanoseconds. */
    public long seenNanos() {
        return seenNanos;
    }

    public Path historyFile() {
        return recorder.file();
    }

    public long seed() {
        return recorder.header().seed();
    }

    /** Returns whether the run was opened with 'load'. */
    public boolean isLoaded() {
        return typedFrom > 0;
    }

    /** Returns whether the cluster runs in virtual time, so that the user can go back. */
    public boolean isSimulated() {
        return travel != null;
    }

    /** Returns the leader of the highest term, or null if there is no leader. */
    public @Nullable NodeStatus leader() {
        return leaderOf(latest);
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
        CompletableFuture<T> answer = new CompletableFuture<>();
        enqueue(
                answer,
                () -> {
                    try {
                        answer.complete(work.apply(cluster));
                    } catch (RuntimeException e) {
                        answer.completeExceptionally(e);
                    }
                });
        return result(answer);
    }

    /** Runs {@code work} on a simulated cluster in the owner thread and returns its result. */
    public <T> T travel(Function<Travel, T> work) throws InterruptedException {
        Travel traveller = travel;
        if (traveller == null) {
            throw new UsageException(
                    "only simulated clusters can do this; start one with 'up sim' or 'load'");
        }
        return ask(
                ignored -> {
                    T answer = work.apply(traveller);
                    rebase();
                    // Do not announce a broken rule: the calling command reports it.
                    brokenAnnounced = !traveller.brokenRules().isEmpty();
                    looked(traveller.statuses(STATUS_MILLIS).join(), false);
                    return answer;
                });
    }

    private void enqueue(CompletableFuture<?> answer, Runnable work) {
        if (ended) {
            answer.completeExceptionally(new UsageException("the cluster is down"));
            return;
        }
        todo.add(work);
    }

    private static <T> T result(CompletableFuture<T> answer) throws InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Asks all nodes for their status. Hanging nodes delay the answer by 600 ms at most. */
    public List<NodeStatus> statuses() throws InterruptedException {
        CompletableFuture<List<NodeStatus>> answer =
                ask(
                        owned ->
                                owned instanceof Inspection inspected
                                        ? inspected.statuses(4 * STATUS_MILLIS)
                                        : CompletableFuture.completedFuture(latest));
        return result(answer);
    }

    /** Returns a part of every node's log. */
    public List<LogWindow> logs(long fromIndex, int count) throws InterruptedException {
        CompletableFuture<List<LogWindow>> answer =
                ask(
                        owned ->
                                owned instanceof Inspection inspected
                                        ? inspected.logs(fromIndex, count, 4 * STATUS_MILLIS)
                                        : CompletableFuture.completedFuture(
                                                owned.nodes().stream()
                                                        .map(
                                                                node ->
                                                                        LogWindow.missing(
                                                                                node,
                                                                                "this cluster does"
                                                                                    + " not show"
                                                                                    + " its logs"))
                                                        .toList()));
        return result(answer);
    }

    /** Returns what changed in the nodes, see {@link Inspection#transitions}. */
    public List<Transition> transitions(Map<String, Transition> after) throws InterruptedException {
        CompletableFuture<List<Transition>> answer =
                ask(
                        owned ->
                                owned instanceof Inspection inspected
                                        ? inspected.transitions(after, 4 * STATUS_MILLIS)
                                        : CompletableFuture.completedFuture(List.of()));
        return result(answer);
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
        CompletableFuture<Completion.Operation> answer = new CompletableFuture<>();
        enqueue(
                answer,
                () -> {
                    Long process = freeProcess(client);
                    if (process == null) {
                        answer.completeExceptionally(
                                new UsageException(
                                        client == null
                                                ? "too many operations are pending"
                                                : "client "
                                                        + client
                                                        + " still waits for an answer"));
                        return;
                    }
                    freeTyped.remove(process);
                    awaited.put(process, answer);
                    invoke(
                            command,
                            new Invocation(process, node, f, key, value, timeout.toNanos()));
                });
        return result(answer);
    }

    /** Injects a fault and waits until its effect is proven, or the proof fails. */
    public FaultInForce inject(String typed, String kind, FaultAction action)
            throws InterruptedException {
        CompletableFuture<FaultOutcome> answer = new CompletableFuture<>();
        long[] id = new long[1];
        enqueue(
                answer,
                () -> {
                    ActiveFault fault = new ActiveFault(nextFaultId++, kind, action);
                    id[0] = fault.id();
                    known.put(fault.id(), fault);
                    words.put(fault.id(), typed);
                    awaitedFaults.put(fault.id(), answer);
                    if (travel == null) {
                        recorder.faultAsked(fault, true, cluster.nowNanos());
                        cluster.inject(fault);
                    } else {
                        boolean begun = travel.decide(typed, new Decision.Act.Inject(fault));
                        assert begun;
                    }
                });
        FaultOutcome outcome = result(answer);
        return ask(
                ignored -> {
                    ActiveFault fault = known.get(id[0]);
                    if (fault == null) {
                        throw new UsageException("you went back to before the start of the fault");
                    }
                    return new FaultInForce(typed, fault, outcome, cluster.nowNanos());
                });
    }

    /** Heals a fault and waits until the fault is proven gone, or the proof fails. */
    public FaultOutcome heal(ActiveFault fault) throws InterruptedException {
        CompletableFuture<FaultOutcome> answer = new CompletableFuture<>();
        enqueue(
                answer,
                () -> {
                    if (!faults.containsKey(fault.id())) {
                        answer.completeExceptionally(
                                new UsageException("fault " + fault.id() + " is not active"));
                        return;
                    }
                    awaitedFaults.put(fault.id(), answer);
                    if (travel == null) {
                        recorder.faultAsked(fault, false, cluster.nowNanos());
                        cluster.heal(fault);
                    } else {
                        boolean begun =
                                travel.decide("heal " + fault.id(), new Decision.Act.Heal(fault));
                        assert begun;
                    }
                });
        return result(answer);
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
        if (travel != null && speed == 0 && !isWorkloadRunning()) {
            return awaitEvent(holds, atMost);
        }
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        enqueue(
                answer,
                () ->
                        waiters.add(
                                new Waiter(holds, cluster.nowNanos() + atMost.toNanos(), answer)));
        return result(answer);
    }

    private boolean awaitEvent(Predicate<List<NodeStatus>> holds, Duration atMost)
            throws InterruptedException {
        return travel(
                traveller -> {
                    boolean held =
                            traveller.run(
                                    () -> holds.test(traveller.statuses(STATUS_MILLIS).join()),
                                    traveller.nowNanos() + atMost.toNanos());
                    if (!held && !traveller.brokenRules().isEmpty()) {
                        throw broken(traveller);
                    }
                    return held;
                });
    }

    private static BrokenRuleException broken(SelfChecking checked) {
        return new BrokenRuleException(News.broken(checked.brokenRules().getFirst()).words());
    }

    /** Lets the cluster's time pass. */
    public void pass(Duration time) throws InterruptedException {
        boolean held = await(ignored -> false, time);
        assert !held;
    }

    /** Sets the simulated seconds per real second; 0 stops time between commands. */
    public void setSpeed(double factor) throws InterruptedException {
        ask(
                ignored -> {
                    speed = factor;
                    rebase();
                    return factor;
                });
    }

    /** Starts a workload in the background. It replaces the running one. */
    public void startWorkload(Workload workload, int concurrency, Duration timeout)
            throws InterruptedException {
        ask(
                owned -> {
                    workloadCount++;
                    String number = workloadCount == 1 ? "" : "" + workloadCount;
                    Background fresh =
                            new Background(
                                    workload,
                                    concurrency,
                                    workload.name() + number + "/",
                                    typedFrom + workloadCount * WORKLOAD_PROCESSES,
                                    owned.nowNanos(),
                                    timeout.toNanos());
                    running = fresh;
                    tally = fresh.tally();
                    return true;
                });
    }

    /**
     * Stops the workload. Its pending operations continue and are recorded.
     *
     * @return how long these operations may still take
     */
    public Duration stopWorkload() throws InterruptedException {
        return ask(
                ignored -> {
                    Background stopped = running;
                    ending = stopped;
                    running = null;
                    return Duration.ofNanos(stopped == null ? 0 : stopped.timeoutNanos);
                });
    }

    public boolean isWorkloadRunning() throws InterruptedException {
        return ask(ignored -> running != null);
    }

    /** Returns the history recorded so far. */
    public History history() throws InterruptedException {
        return ask(ignored -> new History(recorder.header(), recorder.events()));
    }

    // ---- The owner thread ----

    private void work() {
        try {
            while (!ended) {
                Runnable next = todo.poll();
                if (next != null) {
                    next.run();
                    continue;
                }
                turn();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            announce.accept(News.warning("the shell can no longer control the cluster: " + e));
        } finally {
            ended = true;
            recorder.close();
            states.close();
            failAll(new UsageException("the cluster is down"));
        }
    }

    private void turn() throws InterruptedException {
        long now = cluster.nowNanos();
        // If time stands still, the workload does too, so that scripts are repeatable.
        boolean goesOn = travel == null || speed > 0 || isHurried();
        long wakeNanos = goesOn ? work(now) : Long.MAX_VALUE;
        if (travel != null) {
            virtualTurn(now, wakeNanos);
        } else {
            Completion completion = cluster.poll(Math.min(now + SLICE_NANOS, wakeNanos));
            if (completion != null) {
                take(completion, cluster.nowNanos());
            }
        }
        look();
        settleWaiters();
    }

    private void virtualTurn(long now, long wakeNanos) throws InterruptedException {
        boolean hurry = isHurried();
        long target;
        if (speed > 0) {
            long due = virtualBaseNanos + (long) ((System.nanoTime() - realBaseNanos) * speed);
            target = Math.min(due, now + (long) (4 * SLICE_NANOS * Math.max(1, speed)));
            if (due - now > 1_000_000_000L * Math.max(1, speed)) {
                rebase();
            }
        } else {
            target = hurry ? now + VIRTUAL_SLICE_NANOS : now;
            for (Waiter waiter : waiters) {
                target = Math.min(target, Math.max(now, waiter.deadlineNanos));
            }
        }
        if (target > now) {
            // Completions arrive through the listener, so the result is not needed.
            var _ = cluster.poll(Math.max(now, Math.min(target, wakeNanos)));
        }
        if (speed > 0 || !hurry || cluster.nowNanos() == now) {
            Runnable next = todo.poll(SLICE_NANOS / 2, TimeUnit.NANOSECONDS);
            if (next != null) {
                next.run();
            }
        }
        announceBroken();
    }

    private boolean isHurried() {
        return !awaited.isEmpty() || !awaitedFaults.isEmpty() || !waiters.isEmpty();
    }

    private void rebase() {
        realBaseNanos = System.nanoTime();
        virtualBaseNanos = cluster.nowNanos();
    }

    /** Starts the workload's due operations. Returns the time of the next one. */
    private long work(long now) {
        Background current = running;
        while (current != null) {
            switch (current.next(now, cluster.nodes())) {
                case Background.Wish.Do(Invocation invocation) -> {
                    invoke("", invocation);
                    tally = current.tally();
                }
                case Background.Wish.Wait(long untilNanos) -> {
                    return untilNanos;
                }
            }
        }
        return Long.MAX_VALUE;
    }

    private void invoke(String command, Invocation invocation) {
        if (travel == null) {
            recorder.invoked(invocation, cluster.nowNanos());
            cluster.invoke(invocation);
        } else {
            boolean begun = travel.decide(command, new Decision.Act.Invoke(invocation));
            assert begun;
        }
    }

    private void take(Completion completion, long nanos) {
        switch (completion) {
            case Completion.Operation ended -> operationEnded(ended, nanos);
            case Completion.FaultChange change -> faultChanged(change, nanos);
            case Completion.Observation ignored -> {}
        }
    }

    private void operationEnded(Completion.Operation ended, long nanos) {
        HistoryEvent event = recorder.completed(ended, nanos);
        long process = ended.invocation().process();
        CompletableFuture<Completion.Operation> waiting = awaited.remove(process);
        if (isTyped(process)) {
            // An operation with an unknown outcome may still take effect, so the client continues
            // as a new process.
            freeTyped.add(ended.type() == Type.INFO ? process + 1_000_000 : process);
        } else if (event != null) {
            workloadEnded(event);
        }
        if (waiting != null) {
            waiting.complete(ended);
        }
    }

    private void freeAllTyped() {
        freeTyped.clear();
        for (long process = 0; process < TYPED_PROCESSES; process++) {
            freeTyped.add(typedFrom + process);
        }
    }

    /**
     * Returns the current process number of a client, or null if the client is busy. If {@code
     * client} is null, picks the first free client.
     */
    private @Nullable Long freeProcess(@Nullable Integer client) {
        Long best = null;
        for (Long process : freeTyped) {
            long number = clientOf(process);
            boolean meant = client == null || number == client;
            if (meant && (best == null || number < clientOf(best))) {
                best = process;
            }
        }
        return best;
    }

    private long clientOf(long process) {
        return (process - typedFrom) % 1_000_000;
    }

    private boolean isTyped(long process) {
        return process >= typedFrom
                && process < typedFrom + WORKLOAD_PROCESSES
                && clientOf(process) < TYPED_PROCESSES;
    }

    private void workloadEnded(HistoryEvent event) {
        Background current = running != null ? running : ending;
        if (current != null && current.owns(event.process())) {
            current.ended(event);
            tally = current.tally();
        }
    }

    private void faultChanged(Completion.FaultChange change, long nanos) {
        ActiveFault fault = known.get(change.faultId());
        if (fault == null) {
            return;
        }
        recorder.faultChanged(fault, change.injected(), change.outcome(), nanos);
        if (change.injected()) {
            boolean lasts =
                    !(fault.action() instanceof FaultAction.RaftCommand
                            || fault.isPermanent()
                            || fault.action() instanceof FaultAction.ClockReset);
            if (lasts && change.outcome().status() != FaultOutcome.Status.SKIPPED) {
                faults.put(
                        fault.id(),
                        new FaultInForce(
                                words.getOrDefault(fault.id(), fault.kind()),
                                fault,
                                change.outcome(),
                                nanos));
            }
        } else {
            faults.remove(fault.id());
        }
        faultsInForce = List.copyOf(faults.values());
        CompletableFuture<FaultOutcome> waiting = awaitedFaults.remove(change.faultId());
        if (waiting != null) {
            waiting.complete(change.outcome());
        }
    }

    // ---- Status of the nodes ----

    private void look() {
        seenNanos = cluster.nowNanos();
        if (travel != null) {
            looked(travel.statuses(STATUS_MILLIS).join(), false);
            return;
        }
        if (!looking
                && System.nanoTime() - nextLookNanos >= 0
                && cluster instanceof Inspection inspected) {
            looking = true;
            nextLookNanos = System.nanoTime() + LOOK_EVERY_NANOS;
            var handed =
                    inspected
                            .statuses(STATUS_MILLIS)
                            .thenAccept(seen -> todo.add(() -> looked(seen, true)));
            assert handed != null;
        }
    }

    private void looked(List<NodeStatus> seen, boolean say) {
        looking = false;
        latest = seen;
        if (say) {
            states.save(seen);
            observer.news(seen).forEach(announce);
        }
    }

    private void announceBroken() {
        if (isHurried()
                && cluster instanceof SelfChecking checked
                && !checked.brokenRules().isEmpty()) {
            // The simulation has stopped, so waiting would never end.
            failWaiting(broken(checked));
        }
        if (!brokenAnnounced
                && cluster instanceof SelfChecking checked
                && !checked.brokenRules().isEmpty()) {
            brokenAnnounced = true;
            announce.accept(News.broken(checked.brokenRules().getFirst()));
            announce.accept(News.plain("the simulation has stopped; 'why' explains it"));
        }
    }

    private void settleWaiters() {
        if (waiters.isEmpty()) {
            return;
        }
        boolean stuck = cluster instanceof SelfChecking checked && !checked.brokenRules().isEmpty();
        waiters.removeIf(
                waiter -> {
                    if (waiter.holds.test(latest)) {
                        waiter.answer.complete(true);
                        return true;
                    }
                    if (stuck || cluster.nowNanos() >= waiter.deadlineNanos) {
                        waiter.answer.complete(false);
                        return true;
                    }
                    return false;
                });
    }

    private void failAll(RuntimeException problem) {
        failWaiting(problem);
        for (Runnable late = todo.poll(); late != null; late = todo.poll()) {
            late.run();
        }
    }

    private void failWaiting(RuntimeException problem) {
        List<CompletableFuture<?>> all = new ArrayList<>(awaited.values());
        all.addAll(awaitedFaults.values());
        waiters.forEach(waiter -> all.add(waiter.answer));
        awaited.clear();
        awaitedFaults.clear();
        waiters.clear();
        all.forEach(waiting -> waiting.completeExceptionally(problem));
    }

    @Override
    public void close() {
        ended = true;
        try {
            thread.join(TimeUnit.SECONDS.toMillis(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cluster.close();
    }

    /** Records the events of a simulated cluster, also while it replays its past. */
    private final class Ear implements Travel.Listener {
        @Override
        public void restarted() {
            recorder.restart();
            faults.clear();
            faultsInForce = List.of();
            brokenAnnounced = false;
            freeAllTyped();
            UsageException turned = new UsageException("you went back in time");
            awaited.values().forEach(waiting -> waiting.completeExceptionally(turned));
            awaited.clear();
            awaitedFaults.values().forEach(waiting -> waiting.completeExceptionally(turned));
            awaitedFaults.clear();
            running = null;
            ending = null;
        }

        @Override
        public void decided(Decision decision) {
            long now = decision.timeNanos();
            switch (decision.act()) {
                case Decision.Act.Invoke(Invocation asked) -> {
                    freeTyped.remove(asked.process());
                    recorder.invoked(asked, now);
                }
                case Decision.Act.Inject(ActiveFault fault) -> {
                    known.put(fault.id(), fault);
                    nextFaultId = Math.max(nextFaultId, fault.id() + 1);
                    recorder.faultAsked(fault, true, now);
                }
                case Decision.Act.Heal(ActiveFault fault) -> recorder.faultAsked(fault, false, now);
                case Decision.Act.FailSync(long sequence, ActiveFault fault) -> {
                    known.put(fault.id(), fault);
                    nextFaultId = Math.max(nextFaultId, fault.id() + 1);
                    faults.put(
                            fault.id(),
                            new FaultInForce(
                                    decision.words(),
                                    fault,
                                    new FaultOutcome(
                                            FaultOutcome.Status.INSTALLED,
                                            List.of("the node halted after a failed fsync")),
                                    now));
                    faultsInForce = List.copyOf(faults.values());
                }
                case Decision.Act.HealAll() -> {
                    faults.clear();
                    faultsInForce = List.of();
                }
                case Decision.Act.Observe(),
                        Decision.Act.Hasten(_),
                        Decision.Act.Drop(_),
                        Decision.Act.Duplicate(_),
                        Decision.Act.Delay(_, _) -> {}
            }
        }

        @Override
        public void completed(Completion completion, long nowNanos) {
            take(completion, nowNanos);
        }

        private Map<String, Long> leaders(Travel traveller) {
            Map<String, Long> leaders = new TreeMap<>();
            for (String node : traveller.nodes()) {
                var view = traveller.world().view(node);
                if (view.role().equals("leader")) {
                    leaders.put(node, view.term());
                }
            }
            return leaders;
        }

        @Override
        public void changed(Moment moment) {
            Travel traveller = travel;
            if (traveller == null || traveller.isRepeating()) {
                return;
            }
            for (Moment.Change change : moment.changes()) {
                if (moment.restarts(change.node())) {
                    // A restart resets the node's role. Do not announce that as stepping down.
                    if (change.field().equals("state")) {
                        announce.accept(News.plain(change.node() + " restarted"));
                    }
                } else if (change.field().equals("role")
                        && !change.after().equals("none")
                        && !change.before().equals("none")) {
                    long term = traveller.world().view(change.node()).term();
                    announce.accept(
                            Observer.role(change.node(), change.before(), change.after(), term));
                    observer.rivals(leaders(traveller)).forEach(announce);
                } else if (change.field().equals("state")) {
                    announce.accept(
                            new News(
                                    change.after().equals("down")
                                            ? News.Topic.OUTAGE
                                            : News.Topic.OTHER,
                                    change.node() + " is " + change.after()));
                }
            }
        }
    }

    /** Returns what to tell the user after the shell has closed this cluster. */
    public String closedWords() {
        return host() == null
                ? "the cluster is down; its run is saved in " + folder()
                : "you left the cluster; your run is saved in " + folder();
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

    /** See {@link Cluster#whyNoLeader}. */
    public String whyNoLeader() throws InterruptedException {
        return ask(Cluster::whyNoLeader);
    }
}
