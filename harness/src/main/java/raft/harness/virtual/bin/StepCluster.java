package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Init;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.NodeProcess;
import raft.harness.cluster.Completion;
import raft.harness.cluster.LogWindow;
import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.coverage.Coverage;
import raft.harness.support.files.OutputFile;
import raft.harness.traffic.messages.NodeState;
import raft.harness.traffic.messages.ReportedStateRules;
import raft.harness.virtual.sim.Steppable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A cluster of programs in virtual time. Events happen one after another, and time stands still
 * while a program works. So the same settings and calls give the same run.
 */
public class StepCluster extends ProgramCluster implements Steppable {
    private static final long MILLI = 1_000_000;
    private static final long CLIENT_MIN_NANOS = 20_000;
    private static final long CLIENT_MAX_NANOS = 200_000;

    /**
     * After the last fault, the nodes get this much time to elect a leader and catch up. Only the
     * checks of docs/course use it.
     */
    private static final long SETTLING_NANOS = 2_000_000_000;

    private final List<Seat> seats = new ArrayList<>();
    private final ReportedStateRules reportedStateRules;
    private final Machines machines = new VirtualMachines(this);
    private long nowNanos;
    private long eventCount;
    private long digest;
    private long clientDraws;
    private @Nullable Trace trace;

    /** The process of a node, and the events that reached the node while it was frozen. */
    private static final class Seat {
        final StepNode steps;
        final ArrayDeque<Event.What> held = new ArrayDeque<>();
        final StringBuilder stderr = new StringBuilder();
        final @Nullable OutputFile output;
        boolean running;

        /** Number of the newest timer. Wake-ups of older timers are ignored. */
        long timer;

        /** Whether the node must recover its reported term, vote and log when it restarts. */
        boolean mustRecover;

        /** When the program wants to be woken, on its own clock. */
        long wakeMillis = Long.MAX_VALUE;

        Seat(StepNode steps, @Nullable OutputFile output) {
            this.steps = steps;
            this.output = output;
        }
    }

    /**
     * Starts all nodes at time 0.
     *
     * @param steps creates the object that runs a node's program
     */
    StepCluster(
            ProgramSettings settings,
            Function<ProgramNode, StepNode> steps,
            Consumer<String> remarks)
            throws IOException {
        super(settings, remarks);
        this.digest = Keyed.mix(settings.seed());
        this.reportedStateRules = new ReportedStateRules(nodes, rules, settings.chapter());
        for (ProgramNode node : nodes) {
            Path log = NodeProcess.log(settings.folder(), node.name());
            seats.add(new Seat(steps.apply(node), settings.isRecorded() ? created(log) : null));
        }
        for (ProgramNode node : nodes) {
            if (brokenRules().isEmpty()) {
                start(node);
            }
        }
    }

    /**
     * Starts all nodes at time 0, with real processes.
     *
     * @throws IOException if a node does not start; the message is one sentence
     */
    public static StepCluster start(ProgramSettings settings, Consumer<String> remarks)
            throws IOException {
        StepCluster cluster =
                new StepCluster(
                        settings,
                        node ->
                                new LiveSteps(
                                        settings.program(),
                                        node.name(),
                                        settings.folder(),
                                        settings.abilities().disk(),
                                        false),
                        remarks);
        if (!cluster.brokenRules().isEmpty()) {
            cluster.close();
            throw new IOException(cluster.brokenRules().getFirst().words());
        }
        return cluster;
    }

    // ---- Processes ----

    private Seat seat(ProgramNode node) {
        return seats.get(node.number());
    }

    @Override
    void start(ProgramNode node) {
        ReportedStateRules.Kept kept = ReportedStateRules.kept(node);
        node.started(nowNanos / MILLI);
        Seat seat = seat(node);
        seat.running = true;
        take(node, seat.steps.start(init(node).message().line()));
        if (seat.mustRecover) {
            reportedStateRules.restarted(node, kept);
        }
        seat.mustRecover = settings.abilities().disk();
    }

    @Override
    void give(ProgramNode node, Message message) {
        if (node.pauseCount > 0) {
            seat(node).held.addLast(new Event.Delivery(node, message, observer.electionCount()));
            return;
        }
        if (isWorthRestart(node, message)) {
            kill(node);
            start(node);
            if (!node.ready) {
                return;
            }
        }
        Seat seat = seat(node);
        observer.received(message);
        node.state().handles(message);
        long now = nowNanos / MILLI;
        ReportedStateRules.Before before =
                ReportedStateRules.before(node, seat.wakeMillis, observer.writtenCount());
        take(node, seat.steps.step(message.at(clockMillis(node))));
        if (seat.running) {
            Message received = message.from().equals(Message.LAB) ? null : message;
            reportedStateRules.stepped(
                    node, before, received, seat.wakeMillis, observer.writtenCount(), now);
        }
    }

    /**
     * Returns whether to restart a voter just before a second candidate asks it. If a program does
     * not report its state, only that shows whether it saved its vote, and planned kills almost
     * never hit the moment. A run without kills gets none here either.
     */
    private boolean isWorthRestart(ProgramNode node, Message message) {
        return settings.abilities().disk()
                && node.killCount == 0
                && observer.asksForSecondVote(message)
                && !network.isQuiet()
                && nodes.stream().anyMatch(one -> one.life() > 1);
    }

    private static OutputFile created(Path log) throws IOException {
        OutputFile output = OutputFile.of(log);
        output.create();
        return output;
    }

    private void take(ProgramNode node, StepNode.Answer answer) {
        seat(node).stderr.append(answer.stderr());
        OutputFile output = seat(node).output;
        if (output != null) {
            output.stamp(nowNanos);
        }
        for (Message message : answer.messages()) {
            digest = Keyed.mix(digest ^ message.line().hashCode());
            if (Init.isAnswer(message)) {
                initAnswered(node, message);
            } else {
                network.sent(node, message);
                if (LiveSteps.isStep(message)) {
                    sleep(node, message.body().path("wake"));
                }
            }
        }
        if (answer.problem().equals(StepNode.KILLED)) {
            // The lab does not know what the program saved before it was killed.
            seat(node).mustRecover = false;
            observer.reach(CoverageGoal.KILLED_WHILE_SAVING);
            kill(node);
        } else if (!answer.problem().isEmpty()) {
            broken(node.name(), answer.problem());
            kill(node);
        } else if (!node.ready) {
            broken(node.name(), "did not answer init with init_ok");
        }
    }

    /**
     * Sets the timer of a node, to at least 1 ms from now. Otherwise a program that always asks to
     * be woken at once would stop virtual time.
     */
    private void sleep(ProgramNode node, JsonNode wake) {
        seat(node).wakeMillis = wake.isNumber() ? wake.asLong() : Long.MAX_VALUE;
        resetTimer(node);
    }

    /** Sets the timer anew, because the program has asked for that or its clock has changed. */
    final void resetTimer(ProgramNode node) {
        long timer = ++seat(node).timer;
        long wakeMillis = seat(node).wakeMillis;
        if (wakeMillis != Long.MAX_VALUE) {
            plan(
                    Math.max(node.clock.when(wakeMillis * MILLI), nowNanos + MILLI),
                    new Event.Wake(node, node.life(), timer));
        }
    }

    @Override
    final Machines machines() {
        return machines;
    }

    @Override
    void wake(Event.Wake wake) {
        ProgramNode node = wake.node();
        if (node.pauseCount > 0) {
            seat(node).held.addLast(wake);
            return;
        }
        var body = Message.JSON.createObjectNode();
        body.put("type", "wake");
        give(node, Message.of(Message.LAB, node.name(), body));
    }

    @Override
    void kill(ProgramNode node) {
        Seat seat = seat(node);
        if (seat.running) {
            seat.running = false;
            seat.held.clear();
            seat.steps.kill();
            ended(node);
        }
    }

    /**
     * Delays about half of all kills until one of the node's next changes of a file. The seed
     * decides which ones.
     */
    @Override
    boolean killAtSave(ProgramNode node) {
        long draw = Keyed.key(settings.seed(), Purpose.CRASH, node.number(), 0, node.life());
        return settings.abilities().disk()
                && isRunning(node)
                && Keyed.below(draw, 2) == 0
                && seat(node)
                        .steps
                        .killAtSave(
                                settings.chapter() != null
                                        ? 0
                                        : Math.max(0, Keyed.below(Keyed.part(draw, 1), 6) - 2));
    }

    @Override
    boolean loseUnsynced(ProgramNode node) {
        boolean lost = seat(node).steps.loseUnsynced();
        if (lost) {
            // A program may report a state that it has not synced yet, as long as it has promised
            // nothing.
            seat(node).mustRecover = false;
            rules.mayForget(node.name());
            observer.reach(CoverageGoal.UNSYNCED_LOST);
        }
        return lost;
    }

    @Override
    void terminate(ProgramNode node) {
        if (seat(node).running && seat(node).steps.terminate()) {
            kill(node);
        }
    }

    @Override
    boolean isRunning(ProgramNode node) {
        return seat(node).running;
    }

    @Override
    void freeze(ProgramNode node) {
        // Nothing to do: events for a frozen node are held back when they arrive.
    }

    @Override
    void thaw(ProgramNode node) {
        ArrayDeque<Event.What> held = seat(node).held;
        while (!held.isEmpty()) {
            plan(nowNanos, held.removeFirst());
        }
    }

    @Override
    public void close() {
        trace = null;
        for (Seat seat : seats) {
            seat.steps.close();
            if (seat.output != null) {
                seat.output.close();
            }
        }
        super.close();
    }

    // ---- Time ----

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public long utcMillis() {
        return nowNanos / MILLI;
    }

    @Override
    long clientDelay(Request request) {
        long draw =
                Keyed.key(settings.seed(), Purpose.CLIENT, request.askedCount, 0, ++clientDraws);
        return Keyed.between(draw, CLIENT_MIN_NANOS, CLIENT_MAX_NANOS);
    }

    @Override
    public @Nullable Completion poll(long deadlineNanos) {
        while (completions.isEmpty() && brokenRules().isEmpty() && nextNanos() <= deadlineNanos) {
            happen(takeNext());
        }
        Completion completion = completions.pollFirst();
        if (completion == null) {
            nowNanos = Math.max(nowNanos, deadlineNanos);
            while (!agenda.isEmpty()
                    && agenda.first().timeNanos() < nowNanos
                    && isStale(agenda.first().what())) {
                agenda.removeFirst();
            }
        }
        return completion;
    }

    /**
     * Returns the time of the next event that has an effect.
     *
     * <p>Asking must not change the run, because a replay asks at other moments than the original.
     * So a message for a node that is down stays in the agenda until its time has passed: the node
     * may restart before then.
     */
    @Override
    public long nextNanos() {
        for (Iterator<Event> events = agenda.iterator(); events.hasNext(); ) {
            Event event = events.next();
            if (!isStale(event.what())) {
                return event.timeNanos();
            }
            if (!(event.what() instanceof Event.Delivery)) {
                events.remove();
            }
        }
        return Long.MAX_VALUE;
    }

    /** Removes the next event that has an effect, and the stale ones before it. */
    private Event takeNext() {
        Event next = agenda.removeFirst();
        while (isStale(next.what())) {
            next = agenda.removeFirst();
        }
        return next;
    }

    private boolean isStale(Event.What what) {
        return switch (what) {
            case Event.Wake(ProgramNode node, int life, long timer) ->
                    life != node.life() || !isRunning(node) || timer != seat(node).timer;
            case Event.GiveUp(Request request) -> request.ended;
            case Event.Repeat(Request request) -> !RepeatedWrites.isDue(request);
            case Event.Ask(Request request, long id, Message _) ->
                    request.ended || request.id != id;
            case Event.Reply(Request request, long id, String _, JsonNode _) ->
                    request.ended || request.id != id;
            case Event.Delivery(ProgramNode to, Message _, long _) -> !to.ready;
            case Event.InitDue _ -> true;
            case Event.Change _, Event.Look _, Event.Chore _ -> false;
        };
    }

    private void happen(Event event) {
        nowNanos = Math.max(nowNanos, event.timeNanos());
        eventCount++;
        digest = Keyed.mix(digest ^ nowNanos ^ event.sequence() << 40);
        if (trace != null) {
            trace.event(eventCount, nowNanos, digest, words(event.what()));
        }
        happeningNow = eventCount;
        happen(event.what());
        happeningNow = 0;
    }

    // ---- Only in a simulation ----

    @Override
    public long digest() {
        return digest;
    }

    @Override
    public long eventCount() {
        return eventCount;
    }

    @Override
    public void trace(@Nullable Trace newTrace) {
        trace = newTrace;
    }

    /** Does nothing: programs write their own logs. */
    @Override
    public void nodeLog(NodeLog log) {}

    @Override
    public Coverage coverage() {
        return new Coverage();
    }

    /**
     * If the run checks a chapter of docs/course, demands that there is a leader and that all logs
     * have caught up. Other runs rely on the final reads to show that the cluster works again.
     */
    @Override
    public void demandLiveness() {
        if (settings.chapter() == null) {
            return;
        }
        long end = nowNanos + SETTLING_NANOS;
        while (poll(end) != null) {
            // Late answers do not matter any more.
        }
        reportedStateRules.settled();
    }

    // ---- Step by step ----

    @Override
    public @Nullable Occurrence step(long deadlineNanos) {
        if (!brokenRules().isEmpty() || nextNanos() > deadlineNanos) {
            return null;
        }
        Event next = takeNext();
        Occurrence words = occurrence(next);
        happen(next);
        return words;
    }

    @Override
    public boolean runTo(long number) {
        while (eventCount < number && brokenRules().isEmpty() && nextNanos() < Long.MAX_VALUE) {
            happen(takeNext());
        }
        return eventCount == number;
    }

    @Override
    public List<Occurrence> pending() {
        return agenda.stream()
                .filter(event -> !isStale(event.what()))
                .map(StepCluster::occurrence)
                .toList();
    }

    private static Occurrence occurrence(Event event) {
        Event.What what = event.what();
        String node = null;
        String from = null;
        Sort sort =
                switch (what) {
                    case Event.Delivery(ProgramNode to, Message message, long _) -> {
                        node = to.name();
                        from = message.from();
                        yield Sort.MESSAGE;
                    }
                    case Event.Wake wake -> {
                        node = wake.node().name();
                        yield Sort.TIMER;
                    }
                    case Event.Ask(Request request, long _, Message _) -> {
                        node = request.node.name();
                        yield Sort.CLIENT;
                    }
                    case Event.Reply _, Event.GiveUp _, Event.Repeat _ -> Sort.CLIENT;
                    case Event.Change _ -> Sort.FAULT;
                    case Event.InitDue _, Event.Look _, Event.Chore _ -> Sort.OTHER;
                };
        return new Occurrence(
                event.sequence(),
                event.timeNanos(),
                sort,
                node,
                from,
                event.cause(),
                words(what),
                what instanceof Event.Delivery delivery ? delivery.message().body().toString() : "",
                what instanceof Event.GiveUp
                        ? Steppable.Errand.CLIENT_TIMEOUT
                        : Steppable.Errand.OTHER,
                null);
    }

    private static String words(Event.What what) {
        return switch (what) {
            case Event.Delivery(ProgramNode to, Message message, long _) ->
                    message.from() + " -> " + to + ": " + message.body();
            case Event.Wake wake -> wake.node() + " wakes up";
            case Event.Ask(Request request, long _, Message message) ->
                    request.client() + " asks " + request.node + ": " + message.body();
            case Event.Reply(Request request, long _, String from, JsonNode body) ->
                    from + " answers " + request.client() + ": " + body;
            case Event.GiveUp(Request request) ->
                    request.client() + " gives up waiting for " + request.node;
            case Event.Repeat(Request request) ->
                    request.client() + " repeats its request: " + request.body;
            case Event.Change(Event.FaultChange change) ->
                    (change.inject ? "inject " : "heal ") + change.fault.action();
            case Event.InitDue due -> due.node() + " reaches the deadline for answering init";
            case Event.Chore _ -> "the harness works";
            case Event.Look() -> "the harness reads the nodes' status";
        };
    }

    @Override
    public NodeView view(String name) {
        ProgramNode node = named(name);
        NodeState state = node.state();
        return new NodeView(
                name,
                !isRunning(node) ? "down" : node.pauseCount > 0 ? "paused" : "up",
                state.role(),
                state.term(),
                state.vote(),
                state.leader(),
                state.commit(),
                state.commit(),
                state.lastIndex(),
                state.lastIndex(),
                state.lastTerm(),
                state.firstIndex(),
                state.snapshot(),
                nodes(),
                List.of(),
                0);
    }

    @Override
    public LogWindow log(String node, long fromIndex, int count) {
        return named(node).state().window(fromIndex, count);
    }

    @Override
    public String stderr(String node) {
        return seat(named(node)).stderr.toString();
    }

    // ---- Changes by the user ----

    private @Nullable Event find(long sequence) {
        return agenda.stream()
                .filter(event -> event.sequence() == sequence)
                .findFirst()
                .orElse(null);
    }

    private @Nullable Event findMessage(long sequence) {
        Event found = find(sequence);
        return found != null && found.what() instanceof Event.Delivery ? found : null;
    }

    @Override
    public boolean hasten(long sequence) {
        Event found = find(sequence);
        if (found == null) {
            return false;
        }
        agenda.remove(found);
        if (found.what() instanceof Event.Wake wake) {
            NodeClock clock = wake.node().clock;
            clock.jump(clock.read(Math.max(found.timeNanos(), nowNanos)) - clock.read(nowNanos));
        }
        happen(found.at(nowNanos));
        return true;
    }

    @Override
    public boolean drop(long sequence) {
        Event found = findMessage(sequence);
        return found != null && agenda.remove(found);
    }

    @Override
    public boolean duplicate(long sequence) {
        Event found = findMessage(sequence);
        if (found == null) {
            return false;
        }
        plan(found.timeNanos() + settings.network().minNanos(), found.what());
        return true;
    }

    @Override
    public boolean delay(long sequence, long nanos) {
        Event found = find(sequence);
        return found != null
                && agenda.remove(found)
                && agenda.add(found.at(found.timeNanos() + nanos));
    }

    /** Returns false: the lab does not see when a program syncs its files. */
    @Override
    public boolean failSync(long sequence, long faultId) {
        return false;
    }

    /** The observer counts these goals when they are reached. */
    @Override
    public GoalCounts innerGoals() {
        GoalCounts none = new GoalCounts();
        none.watch(CoverageGoal.Need.VIRTUAL_TIME);
        return none;
    }
}
