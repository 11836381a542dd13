package raft.harness.sim.program;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Inspection;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.cluster.Transition;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultKind;
import raft.harness.faults.Link;
import raft.harness.judge.Hard;
import raft.harness.judge.Judgment;
import raft.harness.judge.RaftRules;
import raft.harness.judge.Rules;
import raft.harness.judge.SelfChecking;
import raft.harness.links.LinkFaults;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.program.Contact;
import raft.harness.program.Init;
import raft.harness.program.JsonOperations;
import raft.harness.program.Message;
import raft.harness.program.NodeProcess;
import raft.harness.program.ProcessGuard;
import raft.harness.program.ProcessStates;
import raft.harness.program.Services;
import raft.harness.sim.MessageLog;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A cluster of processes that speak Maelstrom's protocol. This class is their network, their
 * clients, and the source of their faults.
 *
 * <p>All future events wait in one agenda. The subclasses define the time: {@link RealTimeCluster}
 * uses the real clock, {@link StepCluster} jumps from event to event.
 */
abstract class ProgramCluster implements Cluster, Inspection, SelfChecking {
    /**
     * The "dest" of messages for the lab itself, such as a program's report of its role and term.
     */
    static final String LAB = "lab";

    /**
     * Maximum extra delay of the second copy when a fault duplicates a message. Some bugs show only
     * if a copy of an old AppendEntries arrives after newer ones.
     */
    private static final long LATE_COPY_NANOS = 1_000_000_000;

    /** A third of the messages that were held back arrive within this time after their release. */
    private static final long AT_ONCE_NANOS = 2_000_000;

    /** Limit for what a node prints on standard error, so that it cannot fill the disk. */
    private static final long LOG_BYTES_MAX = 1 << 30;

    final ProgramSettings settings;
    final List<ProgramNode> nodes = new ArrayList<>();
    final TreeSet<Event> agenda = new TreeSet<>();
    final ArrayDeque<Completion> completions = new ArrayDeque<>();

    /** Receives warnings for the user about things that are not violations. */
    final Consumer<String> remarks;

    private final TreeMap<String, ProgramNode> nodesByName = new TreeMap<>();
    private final LinkFaults links = new LinkFaults();
    private final HeldMessages holds = new HeldMessages(links);
    final RaftMessages raftMessages;
    final RaftRules rules =
            new RaftRules((rule, words) -> Judgment.violation(rule, words).at(utcMillis()));
    final HardSituations hard = new HardSituations();
    private final Traffic traffic;
    private final Standstill standstill = new Standstill();
    private final Services services = new Services();
    private final ProcessFaults processFaults = new ProcessFaults(this);
    private final Map<Link, Long> sentCounts = new HashMap<>();
    private final Map<Long, Request> waiting = new TreeMap<>();

    /** The first error of a program. Later errors are often only its consequences. */
    private Judgment broken = Judgment.VALID;

    /**
     * Where clients send their writes after a write timed out or got the answer "temporarily
     * unavailable". The key is the node that a client is assigned to; the value is the node to use
     * instead.
     */
    private final Map<String, ProgramNode> writeTo = new HashMap<>();

    /** IDs of the requests that nodes have answered. */
    private final Set<Long> answeredIds = new HashSet<>();

    /** Warnings that the user has seen already. */
    private final Set<String> remarked = new HashSet<>();

    private final MessageLog messages;

    /** Number of writes that nodes have answered with success. */
    long writtenCount;

    /**
     * For each client, the IDs of its requests. A message's msg_id counts them from 1, as in
     * Maelstrom.
     */
    private final Map<String, List<Long>> requestIds = new HashMap<>();

    private long nextMsgId = 1;

    /** While a bare majority must show progress, the network behaves as after {@link #healAll}. */
    private int bareCount;

    private long writtenBeforeBare;

    private long messageCount;
    private long nextSequence;

    /**
     * The number of the event that is being handled. It is 0 between events, and always 0 in real
     * time.
     */
    long happeningNow;

    /**
     * Set by {@link #healAll}: the network no longer loses, duplicates or slows down messages at
     * random.
     */
    private boolean healed;

    /** Whether a fault has been asked for, so that somebody may wait for a leader. */
    private boolean isObserved;

    ProgramCluster(ProgramSettings settings, Consumer<String> remarks) throws IOException {
        this.settings = settings;
        this.remarks = remarks;
        this.messages = new MessageLog(settings.folder());
        this.traffic = new Traffic(settings.nodes().size());
        this.raftMessages = new RaftMessages(settings.nodes().size(), settings.abilities().disk());
        for (String name : settings.nodes()) {
            ProgramNode node = new ProgramNode(name, nodes.size(), rules);
            nodes.add(node);
            nodesByName.put(name, node);
        }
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
        long seed = Keyed.key(settings.seed(), Purpose.PROGRAM, node.number, 0, node.life) >>> 33;
        return new Init(
                node.name,
                settings.nodes(),
                clockMillis(node),
                seed,
                settings.abilities().extension());
    }

    final void initAnswered(ProgramNode node, Message answer) {
        if (answer.type().equals("init_ok")) {
            node.ready = true;
        } else {
            broken(node + " answered init with " + answer.body() + " instead of init_ok");
        }
    }

    /**
     * Ends the open requests of a node whose process is gone: their clients lose the connection.
     */
    final void ended(ProgramNode node) {
        node.ready = false;
        for (Request request : List.copyOf(waiting.values())) {
            if (request.node == node) {
                end(
                        request,
                        request.delivered ? Ending.CONNECTION_LOST : Ending.NOT_CONNECTED,
                        null,
                        "",
                        node.name);
            }
        }
    }

    // ---- Requests of the harness ----

    @Override
    public String kind() {
        return "bin";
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
    public void inject(ActiveFault fault) {
        isObserved = true;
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
        links.healAll();
        holds.healAll();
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
        healed = true;
    }

    @Override
    public List<Judgment> brokenRules() {
        return broken.equals(Judgment.VALID) ? rules.broken() : List.of(broken);
    }

    /** Warns the user once. Texts that differ only in a number at their end count as the same. */
    private void remark(String sentence) {
        if (remarked.add(sentence.replaceAll("\\d+$", ""))) {
            remarks.accept(sentence);
        }
    }

    /** Records an error of a program. The run then ends early. */
    final void broken(String sentence) {
        broken(Judgment.violation(Rules.PROGRAM, sentence));
    }

    private void broken(Judgment violation) {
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

    // ---- Clients ----

    @Override
    public void invoke(Invocation invocation) {
        Request request = new Request(invocation, named(invocation.node()));
        if (JsonOperations.request(invocation) == null) {
            end(request, Ending.NOT_SUPPORTED, null, "by Maelstrom's protocol", null);
            return;
        }
        plan(nowNanos() + invocation.timeoutNanos(), new Event.GiveUp(request));
        ask(
                request,
                invocation.isRead()
                        ? request.node
                        : writeTo.getOrDefault(invocation.node(), request.node));
    }

    private void ask(Request request, ProgramNode node) {
        ObjectNode body = JsonOperations.request(request.invocation);
        if (body == null) {
            throw new IllegalStateException("not in the protocol: " + request.invocation);
        }
        waiting.remove(request.id);
        request.id = nextMsgId++;
        request.node = node;
        request.delivered = false;
        request.askedCount++;
        waiting.put(request.id, request);
        List<Long> ids = requestIds.computeIfAbsent(request.client(), _ -> new ArrayList<>());
        ids.add(request.id);
        body.put("msg_id", ids.size());
        later(
                clientDelay(request),
                new Event.Ask(request, request.id, Message.of(request.client(), node.name, body)));
    }

    /** Returns how long a message between a client and a node takes. */
    abstract long clientDelay(Request request);

    private void asked(Event.Ask ask) {
        Request request = ask.request();
        if (request.ended || request.id != ask.id()) {
            return;
        }
        if (!request.node.ready) {
            end(request, Ending.NOT_CONNECTED, null, request.node + " is down", null);
            return;
        }
        request.delivered = true;
        messages.sent(nowNanos(), ask.message().line(), nowNanos());
        give(request.node, ask.message());
    }

    private void answered(Event.Reply reply) {
        Request request = reply.request();
        if (request.ended || request.id != reply.id()) {
            return;
        }
        JsonOperations.Answer answer = JsonOperations.answer(request.invocation, reply.body());
        if (answer.ending() == Ending.UNINTELLIGIBLE) {
            broken(reply.from() + " broke the protocol: " + answer.detail());
        }
        int code = reply.body().path("code").asInt(0);
        if (answer.ending() == Ending.UNKNOWN && code != JsonOperations.CRASH && code != 0) {
            remark(
                    "some operations ended with error "
                            + code
                            + ", which Maelstrom does not define; they may have happened");
        }
        // If a node is "temporarily unavailable", the client repeats a read at the next node. It
        // never repeats a write: that would hide a node that refuses a write but still applies it.
        // The client sends its later writes to the next node.
        if (answer.another()) {
            ProgramNode next = after(request.node);
            if (!request.invocation.isRead()) {
                writeTo.put(request.invocation.node(), next);
            } else if (request.askedCount < nodes.size()) {
                ask(request, next);
                return;
            }
        }
        end(request, answer.ending(), answer.value(), answer.detail(), reply.from());
    }

    private ProgramNode after(ProgramNode node) {
        return nodes.get((node.number + 1) % nodes.size());
    }

    private void end(
            Request request,
            Ending ending,
            raft.checker.history.@Nullable Value value,
            String detail,
            @Nullable String node) {
        request.ended = true;
        waiting.remove(request.id);
        completions.addLast(
                Completion.Operation.of(request.invocation, ending, value, detail, node, 0, 0));
    }

    // ---- The network ----

    /** Returns the number of messages that programs have sent. */
    public final long messageCount() {
        return messageCount;
    }

    /** Handles a message that a program sent. */
    final void sent(ProgramNode from, Message message) {
        messageCount++;
        long leading = from.state.role().equals("leader") ? from.state.term() : -1;
        route(from, message);
        standstill.sent(from, nodesByName.get(message.to()), message, nowNanos());
        if (from.state.role().equals("leader") && from.state.term() != leading) {
            elected(from, from.state.term());
        }
    }

    /** Tells the harness at once, so that a fault can hit the leader's first messages. */
    private void elected(ProgramNode leader, long term) {
        hard.elected(leader, term, writtenCount);
        if (isObserved) {
            completions.addLast(new Completion.Observation(look()));
        }
    }

    private void serve(ProgramNode from, Message request) {
        long draw = Keyed.key(settings.seed(), Purpose.SERVICE, from.number, 0, messageCount);
        Message answer = services.answer(from.name, request, Keyed.part(draw, 1));
        long delay = delay(Keyed.part(draw, 2));
        messages.sent(nowNanos(), request.line(), nowNanos());
        messages.sent(nowNanos(), answer.line(), nowNanos() + delay);
        // A node may ask a service before it answers init, when it gets no other message yet.
        int life = from.life;
        later(
                delay,
                new Event.Chore(
                        () -> {
                            if (from.life == life && isRunning(from)) {
                                give(from, answer);
                            }
                        }));
    }

    private void route(ProgramNode from, Message message) {
        ProgramNode to = nodesByName.get(message.to());
        if (to != null) {
            travel(from, to, message);
        } else if (message.to().equals(LAB)) {
            from.state.reported(message.body(), utcMillis());
        } else if (message.to().matches("c\\d+")) {
            replied(from, message);
        } else if (services.has(message.to())) {
            serve(from, message);
        } else {
            broken(from + " sent a message to " + message.to() + ", which does not exist");
        }
    }

    private void replied(ProgramNode from, Message message) {
        messages.sent(nowNanos(), message.line(), nowNanos());
        long msgId = message.body().path("in_reply_to").asLong(0);
        List<Long> ids = requestIds.getOrDefault(message.to(), List.of());
        long id = msgId > 0 && msgId <= ids.size() ? ids.get((int) msgId - 1) : 0;
        if (id == 0) {
            remark(
                    "clients ignore some messages, because their in_reply_to is not the msg_id of a"
                            + " request");
        }
        Request request = waiting.get(id);
        if (request == null && answeredIds.contains(id)) {
            remark(from + " answers some requests twice, for example request " + msgId);
        }
        if (request != null) {
            answeredIds.add(id);
            writtenCount += message.type().matches("write_ok|cas_ok|txn_ok") ? 1 : 0;
            later(clientDelay(request), new Event.Reply(request, id, from.name, message.body()));
        }
    }

    private void travel(ProgramNode from, ProgramNode to, Message message) {
        long now = nowNanos();
        Judgment judgment = raftMessages.sent(from, to, message, utcMillis());
        if (judgment.isViolation()) {
            broken(judgment);
        }
        if (from == to) {
            messages.sent(now, message.line(), now);
            later(0, new Event.Delivery(to, message, hard.electionCount()));
            return;
        }
        Link link = new Link(from.name, to.name);
        long nth = sentCounts.merge(link, 1L, Long::sum);
        long draw = Keyed.key(settings.seed(), Purpose.NETWORK, from.number, to.number, nth);
        LinkFaults.Passage passage =
                links.passage(link, message.line().length(), draw, now, _ -> {});
        var network = settings.network();
        boolean lost =
                passage.isLost()
                        || (!isQuiet()
                                && Keyed.permille(Keyed.part(draw, 1), network.lossPermille()));
        lost = lost || !holds.passes(link, new Event.Delivery(to, message, hard.electionCount()));
        if (isMute()
                && traffic.sent(
                        from.number, to.number, !lost && to.ready && to.pauseCount == 0, now)) {
            elected(from, 0);
        }
        if (lost) {
            messages.sent(now, message.line());
            return;
        }
        long delay = passage.lateNanos() + delay(Keyed.part(draw, 4));
        // A follower may forward a client's request as it is. Such a message is never duplicated:
        // the copy would be a second write, which Raft alone cannot prevent.
        boolean twice =
                !JsonOperations.REQUESTS.contains(message.type())
                        && (passage.twice()
                                || (!isQuiet()
                                        && Keyed.permille(
                                                Keyed.part(draw, 2), network.duplicatePermille())));
        if (twice) {
            long late = passage.twice() ? LATE_COPY_NANOS : 0;
            long second =
                    passage.lateNanos()
                            + delay(Keyed.part(draw, 3))
                            + Keyed.between(Keyed.part(draw, 5), 0, late);
            messages.sent(now, message.line(), now + delay, now + second);
            hard.reach(Hard.DUPLICATE);
            later(delay, new Event.Delivery(to, message, hard.electionCount()));
            later(second, new Event.Delivery(to, message, hard.electionCount()));
        } else {
            messages.sent(now, message.line(), now + delay);
            later(delay, new Event.Delivery(to, message, hard.electionCount()));
        }
    }

    private boolean isQuiet() {
        return healed || bareCount > 0;
    }

    /**
     * Returns whether the programs tell nothing about their roles, in steps or in messages that the
     * lab knows.
     */
    private boolean isMute() {
        for (ProgramNode node : nodes) {
            if (node.state.reports() || node.state.term() > 0) {
                return false;
            }
        }
        return true;
    }

    /** Injects or heals a fault of links, and returns a sentence about it. */
    final String changeLinks(ActiveFault fault, boolean injects) {
        if (fault.kind().equals(FaultKind.PARTITION_BARE_MAJORITY.label())) {
            bareCount += injects ? 1 : -1;
            if (!injects && writtenCount > writtenBeforeBare) {
                hard.reach(Hard.BARE_MAJORITY);
            }
            writtenBeforeBare = writtenCount;
        }
        if (injects) {
            links.inject(fault, nowNanos());
            if (fault.action() instanceof FaultAction.PacketHold hold) {
                holds.inject(fault, hold);
                agenda.removeIf(
                        event ->
                                event.what() instanceof Event.Delivery delivery
                                        && !holds.passes(
                                                new Link(
                                                        delivery.message().from(),
                                                        delivery.to().name),
                                                delivery));
            }
            return "all messages pass through the lab, which now applies " + fault.action();
        }
        int count = 0;
        for (Event.Delivery held : holds.heal(fault)) {
            long draw = Keyed.key(settings.seed(), Purpose.LATE, fault.id(), 0, ++count);
            long delay =
                    Keyed.between(
                            draw,
                            1,
                            Keyed.below(Keyed.part(draw, 1), 3) == 0
                                    ? AT_ONCE_NANOS
                                    : LATE_COPY_NANOS);
            messages.sent(nowNanos(), held.message().line(), nowNanos() + delay);
            later(delay, held);
        }
        LinkFaults.Effect effect = links.heal(fault);
        return effect == null
                ? "the links had been healed before"
                : "the links work again; the fault affected " + effect;
    }

    private long delay(long draw) {
        var network = settings.network();
        long most =
                isQuiet()
                        ? Math.min(4 * network.minNanos(), network.maxNanos())
                        : Keyed.permille(draw, network.slowPermille())
                                ? network.slowMaxNanos()
                                : network.maxNanos();
        return Keyed.between(Keyed.part(draw, 1), network.minNanos(), most)
                + network.exponentialDelay(draw);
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
            case Event.Delivery(ProgramNode to, Message message, long electionCount) -> {
                if (to.ready) {
                    // The votes for a leader and its first messages are sent just before the lab
                    // counts it.
                    if (hard.electionCount() - electionCount > 1
                            || message.body().path("term").asLong(Long.MAX_VALUE)
                                    < to.state.term()) {
                        hard.reach(Hard.OLD_MESSAGE);
                    }
                    give(to, message);
                }
            }
            case Event.Ask ask -> asked(ask);
            case Event.Reply reply -> answered(reply);
            case Event.GiveUp(Request request) -> {
                if (!request.ended) {
                    // The node may be a leader that is cut off. Send later writes to the next node,
                    // so that they can reach the new leader.
                    if (!request.invocation.isRead()) {
                        writeTo.put(request.invocation.node(), after(request.node));
                    }
                    end(request, Ending.TIMED_OUT, null, "", request.node.name);
                }
            }
            case Event.Wake wake -> wake(wake);
            case Event.Chore(Runnable work) -> work.run();
            case Event.InitDue(ProgramNode node, int life) -> {
                if (node.life == life && !node.ready && isRunning(node) && node.pauseCount == 0) {
                    broken(
                            node
                                    + " did not answer init within "
                                    + Contact.INIT_MILLIS / 1000
                                    + " s");
                }
            }
            case Event.Change(Event.FaultChange change) -> processFaults.turn(change);
            case Event.Look() -> {
                nodes.forEach(this::limitLog);
                completions.addLast(new Completion.Observation(look()));
            }
        }
    }

    private void limitLog(ProgramNode node) {
        if (NodeProcess.log(settings.folder(), node.name).toFile().length() > LOG_BYTES_MAX) {
            broken(
                    node
                            + " prints endless text on standard error: its log file is larger than"
                            + " 1 GB");
        }
    }

    void wake(Event.Wake wake) {
        throw new IllegalStateException("the lab wakes programs only in virtual time:  " + wake);
    }

    final ProgramNode named(String name) {
        ProgramNode node = nodesByName.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node is called " + name);
        }
        return node;
    }

    // ---- Observations ----

    private List<NodeStatus> look() {
        boolean guesses = isMute();
        return nodes.stream()
                .map(
                        node -> {
                            NodeStatus status =
                                    node.state.status(node.ready && node.pauseCount == 0);
                            return guesses ? traffic.guessed(status, node.number) : status;
                        })
                .toList();
    }

    @Override
    public String standstill(Set<String> away) {
        return standstill.words(nodes.stream().filter(node -> !away.contains(node.name)).toList());
    }

    @Override
    public Set<Hard> reached() {
        Set<Hard> reached = hard.reached();
        if (nodes.stream().anyMatch(node -> node.life > 1)) {
            reached.add(Hard.RESTART);
        }
        if (nodes.stream().anyMatch(node -> node.state.hasOverwritten())) {
            reached.add(Hard.OVERWRITTEN);
        }
        return reached;
    }

    @Override
    public CompletableFuture<List<NodeStatus>> statuses(long timeoutMillis) {
        return CompletableFuture.completedFuture(look());
    }

    @Override
    public CompletableFuture<List<LogWindow>> logs(long fromIndex, int count, long timeoutMillis) {
        return CompletableFuture.completedFuture(
                nodes.stream().map(node -> node.state.window(fromIndex, count)).toList());
    }

    @Override
    public CompletableFuture<List<Transition>> transitions(
            Map<String, Transition> after, long timeoutMillis) {
        List<Transition> found = new ArrayList<>();
        for (ProgramNode node : nodes) {
            Transition last = after.get(node.name);
            found.addAll(node.state.transitionsAfter(last == null ? 0 : last.number()));
        }
        return CompletableFuture.completedFuture(found);
    }
}
