package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Contact;
import raft.harness.clients.program.Init;
import raft.harness.clients.program.Message;
import raft.harness.clients.program.NodeProcess;
import raft.harness.clients.program.ProcessGuard;
import raft.harness.clients.program.ProcessStates;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.cluster.ClusterTraits;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.MessageView;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Transition;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;
import raft.harness.judge.SelfChecking;
import raft.harness.judge.Traces;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.support.files.OutputFile;
import raft.harness.traffic.messages.ClusterObserver;
import raft.harness.traffic.messages.MessageLog;
import raft.harness.traffic.messages.UserFieldNames;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A cluster of processes that speak Maelstrom's protocol. This class keeps the nodes and the
 * agenda, and passes each event to the part that handles it: {@link ProgramNetwork}, {@link
 * ClientRequests} or {@link ProcessFaults}. A {@link ClusterObserver} follows what the nodes do.
 *
 * <p>All future events wait in one agenda. The subclasses define the time: {@link RealTimeCluster}
 * uses the real clock, {@link StepCluster} jumps from event to event.
 */
abstract class ProgramCluster implements Cluster, Inspection, SelfChecking, Overheard.Source {
    final ProgramSettings settings;
    final List<ProgramNode> nodes = new ArrayList<>();
    final TreeSet<Event> agenda = new TreeSet<>();
    final ArrayDeque<Completion> completions = new ArrayDeque<>();

    /** Receives warnings for the user about things that are not violations. */
    final Consumer<String> remarks;

    private final TreeMap<String, ProgramNode> nodesByName = new TreeMap<>();
    final RaftRules rules =
            new RaftRules((rule, words) -> Judgment.violation(rule, words).at(utcMillis()));
    final ClusterObserver observer;
    final ProgramNetwork network;
    private final ClientRequests clients;
    private final ProcessFaults processFaults = new ProcessFaults(this);
    private final MessageLog messages;

    /** The first error of a program. Later errors are often only its consequences. */
    private Judgment broken = Judgment.VALID;

    private long nextSequence;

    /**
     * The number of the event that is being handled. It is 0 between events, and always 0 in real
     * time.
     */
    long happeningNow;

    /** Whether a fault has been asked for, so that somebody may wait for a leader. */
    private boolean isObserved;

    ProgramCluster(ProgramSettings settings, Consumer<String> remarks) throws IOException {
        this.settings = settings;
        this.remarks = remarks;
        this.messages =
                settings.isRecorded() ? new MessageLog(settings.folder()) : new MessageLog();
        for (String name : settings.nodes()) {
            ProgramNode node = new ProgramNode(name, nodes.size(), rules);
            nodes.add(node);
            nodesByName.put(name, node);
        }
        this.observer =
                new ClusterObserver(
                        nodes,
                        rules,
                        settings.abilities().disk(),
                        UserFieldNames.find(settings.program().folders()),
                        this::elected);
        observer.setRecorded(settings.isRecorded());
        this.clients = new ClientRequests(this, messages);
        this.network = new ProgramNetwork(this, clients, messages);
    }

    // ---- Processes, run by the subclass ----

    /**
     * Starts a process and sends it init. The subclass passes the answer to {@link #initAnswered}.
     */
    abstract void start(ProgramNode node);

    /** Kills the process of a node, if there is one. */
    abstract void kill(ProgramNode node);

    /**
     * Arranges that a process is killed at its next write to disk. Returns false if it will not be
     * killed this way.
     */
    boolean killAtSave(ProgramNode node) {
        return false;
    }

    /** Removes what a killed node had not synced. Returns whether there was anything. */
    boolean loseUnsynced(ProgramNode node) {
        return false;
    }

    /** Sends SIGTERM to the process of a node, if there is one. */
    abstract void terminate(ProgramNode node);

    abstract boolean isRunning(ProgramNode node);

    abstract void freeze(ProgramNode node);

    abstract void thaw(ProgramNode node);

    /**
     * Returns how many of a node's processes are stopped. In virtual time, a program acts only on
     * its input, so the lab pauses it by holding that back.
     */
    ProcessStates.Count states(ProgramNode node) {
        return new ProcessStates.Count(node.pauseCount > 0 ? 1 : 0, 1);
    }

    /** Delivers a message to a node that has answered init. */
    abstract void give(ProgramNode node, Message message);

    /** Returns the time that the lab tells a node. */
    final long clockMillis(ProgramNode node) {
        return node.clock.read(nowNanos()) / 1_000_000;
    }

    abstract Machines machines();

    final Init init(ProgramNode node) {
        long seed =
                Keyed.key(settings.seed(), Purpose.PROGRAM, node.number(), 0, node.life()) >>> 33;
        return new Init(
                node.name(),
                settings.nodes(),
                clockMillis(node),
                seed,
                settings.abilities().extension());
    }

    final void initAnswered(ProgramNode node, Message answer) {
        if (answer.type().equals("init_ok")) {
            node.ready = true;
        } else {
            broken(node.name(), "answered init with " + answer.body() + " instead of init_ok");
        }
    }

    /**
     * Ends the open requests of a node whose process is gone: their clients lose the connection.
     */
    final void ended(ProgramNode node) {
        node.ready = false;
        clients.disconnect(node);
    }

    // ---- Requests of the harness ----

    @Override
    public ClusterTraits traits() {
        return ClusterTraits.of(ClusterKind.BIN);
    }

    @Override
    public List<String> nodes() {
        return settings.nodes();
    }

    @Override
    public Map<FaultKind, String> impossible() {
        return ProcessFaults.impossible(
                settings.abilities(), settings.killsAll(), machines()::whyNot);
    }

    @Override
    public void invoke(Invocation invocation) {
        clients.invoke(invocation);
    }

    @Override
    public void inject(ActiveFault fault) {
        isObserved = true;
        observer.endCalm();

        plan(nowNanos(), new Event.Change(new Event.FaultChange(fault, true)));
    }

    @Override
    public void heal(ActiveFault fault) {
        plan(nowNanos(), new Event.Change(new Event.FaultChange(fault, false)));
    }

    @Override
    public void observe() {
        plan(nowNanos(), new Event.Look());
    }

    @Override
    public void healAll() {
        network.healAll();
        machines().healAll();
        for (ProgramNode node : nodes) {
            if (node.pauseCount > 0) {
                node.pauseCount = 0;
                thaw(node);
            }
            if (node.killCount > 0) {
                node.killCount = 0;
                kill(node); // It may still be waiting to be killed at its next write.
            }
            if (!isRunning(node)) {
                start(node);
            }
        }
        network.beQuiet();
    }

    @Override
    public List<Judgment> brokenRules() {
        return broken.equals(Judgment.VALID) ? rules.broken() : List.of(broken);
    }

    /** See {@link ClusterObserver#verdict}. */
    final void judgeMessages(boolean isFinal) {
        if (broken.equals(Judgment.VALID)) {
            broken = observer.verdict(isFinal);
        }
    }

    @Override
    public void conclude() {
        if (rules.broken().isEmpty()) {
            judgeMessages(true);
        }
    }

    /** Records an error of a program. The run then ends early. */
    final void broken(String node, String problem) {
        Path log = NodeProcess.log(settings.folder(), node);
        String trace = Traces.fromLastFatal(OutputFile.of(log).lastText(0));
        broken(Judgment.violation(Rules.PROGRAM, node + " " + problem).by(node).withTrace(trace));
    }

    final void broken(Judgment violation) {
        if (broken.equals(Judgment.VALID)) {
            broken = violation.at(utcMillis());
        }
    }

    /** Subclasses must end the processes before they call this. */
    @Override
    public void close() {
        ProcessGuard.LAB.endLeftBehind(settings.folder()).values().forEach(remarks);
        try {
            messages.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    // ---- Messages ----

    /** Returns how long a message between a client and a node takes. */
    abstract long clientDelay(Request request);

    /** Returns the number of messages that programs have sent. */
    public final long messageCount() {
        return network.messageCount();
    }

    // ---- Time ----

    final void plan(long atNanos, Event.What what) {
        agenda.add(new Event(Math.max(atNanos, nowNanos()), nextSequence++, happeningNow, what));
    }

    /** Plans an event after a delay. */
    void later(long delayNanos, Event.What what) {
        plan(nowNanos() + delayNanos, what);
    }

    final void happen(Event.What what) {
        switch (what) {
            case Event.Delivery delivery -> network.deliver(delivery);
            case Event.Ask ask -> clients.asked(ask);
            case Event.Reply reply -> clients.answered(reply);
            case Event.GiveUp(Request request) -> clients.giveUp(request);
            case Event.Repeat(Request request) -> clients.repeat(request);
            case Event.Wake wake -> wake(wake);
            case Event.Chore(Runnable work) -> work.run();
            case Event.InitDue(ProgramNode node, int life) -> {
                if (node.life() == life && !node.ready && isRunning(node) && node.pauseCount == 0) {
                    broken(
                            node.name(),
                            "did not answer init within " + Contact.INIT_MILLIS / 1000 + " s");
                }
            }
            case Event.Change(Event.FaultChange change) -> processFaults.turn(change);
            case Event.Look() -> completions.addLast(new Completion.Observation(look()));
        }
    }

    void wake(Event.Wake wake) {
        throw new IllegalStateException("the lab wakes programs only in the simulator: " + wake);
    }

    final @Nullable ProgramNode find(String name) {
        return nodesByName.get(name);
    }

    final ProgramNode named(String name) {
        ProgramNode node = find(name);
        if (node == null) {
            throw new IllegalArgumentException("no node is called " + name);
        }
        return node;
    }

    // ---- Observations ----

    @Override
    public @Nullable Overheard overheard() {
        return observer.overheard();
    }

    /** Tells the harness at once, so that a fault can hit the leader's first messages. */
    private void elected() {
        if (isObserved) {
            completions.addLast(new Completion.Observation(look()));
        }
    }

    private List<NodeStatus> look() {
        return nodes.stream().map(node -> observer.status(node, node.isResponsive())).toList();
    }

    @Override
    public MessageView messages() {
        return observer;
    }

    @Override
    public void await(Set<Cue> cues) {
        network.await(cues);
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return CompletableFuture.completedFuture(look());
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        return CompletableFuture.completedFuture(observer.logs(fromIndex, count));
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        return CompletableFuture.completedFuture(observer.transitions(after));
    }
}
