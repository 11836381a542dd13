package raft.node;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.Consistency;
import raft.client.Member;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Change;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Effect.RoleName;
import raft.core.Entry;
import raft.core.Event;
import raft.core.LogEnd;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.core.Snapshot;
import raft.kv.Image;
import raft.kv.KeyValueStore;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The logic of a node, without threads, sockets or disks. It holds the Raft algorithm, the state
 * machine and the unanswered client requests. It works in turns. A turn passes all waiting inputs
 * to Raft in one step, and executes the resulting effects in order. {@link EventLoop} runs this
 * class in production, and the simulator runs the same code in virtual time.
 *
 * <p>Because a turn takes everything at once, batches grow with the load. The writes of a turn
 * share one fsync, its entries go to each follower together, and its answers wake the thread of
 * {@link ClientServer} only once.
 */
public final class NodeCore {
    private static final int TRANSITION_COUNT_MAX = 100;
    private static final long SPACE_LINE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Raft raft;
    private final KeyValueStore store;
    private final long storeBytesMax;
    private final NodeClock clock;
    private final Counters counters;
    private final Log log;
    private final Outputs outputs;
    private final Observer observer;
    private final Stopwatch stopwatch;

    private final Map<Long, ClientCall> pending = new HashMap<>();
    private final ArrayDeque<Status.Change> transitions = new ArrayDeque<>();
    private List<Answered> answers = new ArrayList<>();
    private long lastRequestId;

    /** Id of this node's own request to transfer leadership before it stops; 0 if there is none. */
    private long handOverId;

    private boolean stopped;

    /** Where the Raft log ended before it lost entries; null if no entries are missing. */
    private @Nullable LogEnd repairTarget;

    /** The last reported shortage, such as "the disk is full"; null if there was enough space. */
    private @Nullable String loggedLacking;

    private long nextSpaceLineNanos = Long.MIN_VALUE;

    /**
     * Snapshots that arrived from a leader in the current turn. The algorithm may ask to restore
     * one.
     */
    private final List<Input.SnapshotLoaded> received = new ArrayList<>();

    /** A request and its answer. */
    public record Answered(ClientCall call, Reply reply) {
        /** Sends the answer to the client. */
        public void deliver() {
            call.deliver(reply);
        }
    }

    /** Executes the effects. None of these methods may block. */
    public interface Outputs {
        void persist(Effect.Persist persist);

        void send(NodeId to, Message message);

        void disconnect(NodeId peer, String brokenRule);

        /**
         * Saves a snapshot.
         *
         * @param state a copy of the current state machine
         */
        void save(Effect.CaptureState capture, Image state);

        void send(Effect.SendChunk chunk);

        void keep(Effect.KeepChunk chunk);

        void deleteSnapshot(long index);

        /** The latest configuration changed. It may not be committed yet. */
        void configured(Configuration members);

        /** The newest committed configuration changed. */
        void committed(Configuration members);

        void answer(List<Answered> answers);

        /** Builds the node's status from these arguments and from the data of other threads. */
        Status describe(Raft raft, KeyValueStore store, int pending, List<Status.Change> changes);
    }

    /** Sees what the algorithm does, in order, and changes nothing. */
    public interface Observer {
        /** The algorithm is about to take a step. */
        default void stepBegins(Raft raft, long nowNanos, List<Event> events) {}

        /** An effect of the step is about to be executed. */
        default void effect(Raft raft, Effect effect) {}

        /**
         * The state machine has applied an entry.
         *
         * @param call the request that waits for this entry on this node, or null
         */
        default void applied(Entry entry, @Nullable ClientCall call) {}

        /** The state machine was replaced by a snapshot from the leader. */
        default void restored(Snapshot snapshot) {}

        /** All effects of the step were executed. */
        default void stepEnded(Raft raft, long nowNanos, List<Event> events) {}
    }

    /** Creates a core whose timings and counters are never read. */
    public NodeCore(
            Raft raft,
            KeyValueStore store,
            long storeBytesMax,
            NodeClock clock,
            Log log,
            Observer observer,
            Outputs outputs) {
        this(
                raft,
                store,
                storeBytesMax,
                clock,
                new Counters(),
                log,
                observer,
                new Stopwatch(new Timings(), clock),
                outputs);
    }

    /**
     * Creates a core that has not taken a turn yet.
     *
     * @param store restored from the newest snapshot, or empty
     * @param storeBytesMax size limit of the store. Above it, a leader accepts only requests that
     *     do not make the store larger
     */
    NodeCore(
            Raft raft,
            KeyValueStore store,
            long storeBytesMax,
            NodeClock clock,
            Counters counters,
            Log log,
            Observer observer,
            Stopwatch stopwatch,
            Outputs outputs) {
        this.raft = raft;
        this.store = store;
        this.storeBytesMax = storeBytesMax;
        this.clock = clock;
        this.counters = counters;
        this.log = log;
        this.observer = observer;
        this.stopwatch = stopwatch;
        this.outputs = outputs;
        reportRepair();
    }

    /** Returns the time at which the next turn is due, even if no input arrives. */
    public long deadlineNanos() {
        return raft.deadlineNanos();
    }

    /** Returns whether the node has taken its last turn and answered every request. */
    public boolean isStopped() {
        return stopped;
    }

    /** Returns the unanswered requests. */
    public Collection<ClientCall> waiting() {
        return Collections.unmodifiableCollection(pending.values());
    }

    /** Processes everything that has arrived since the last turn. */
    public void turn(List<Input> inputs) {
        List<Event> events = new ArrayList<>(inputs.size() + 1);
        stopwatch.turnStarts(inputs.size());
        for (Input input : inputs) {
            switch (input) {
                case Input.Core(Event event) -> {
                    if (event instanceof Event.Persisted(long ticket)) {
                        stopwatch.durable(ticket);
                    }
                    events.add(event);
                }
                case Input.SnapshotLoaded loaded -> {
                    received.add(loaded);
                    events.add(new Event.SnapshotReceived(loaded.snapshot()));
                }
                case ClientCall call -> accept(call, events);
                case Input.LogQuery query -> query.answer().complete(view(query));
                // Queries are answered at once, so they do not see the effects of this turn.
                case Input.StatusQuery query -> query.answer().complete(status());
                case Input.Stop() -> stop(events);
            }
        }
        long now = clock.nanoTime();
        if (now >= raft.deadlineNanos()) {
            // The timer comes last, so that after a pause the leader's queued messages can
            // still reset the election timeout.
            events.add(new Event.Timer());
        }
        if (!events.isEmpty()) {
            observer.stepBegins(raft, now, events);
            for (Effect effect : raft.step(now, events)) {
                observer.effect(raft, effect);
                carryOut(effect);
            }
            observer.stepEnded(raft, now, events);
            reportRepair();
            logSpace(now);
        }
        received.clear();
        if (stopped) {
            abandon();
        }
        if (!answers.isEmpty()) {
            stopwatch.answered(answers);
            outputs.answer(answers);
            answers = new ArrayList<>();
        }
    }

    private void reportRepair() {
        LogEnd target = raft.repairTarget();
        if (target != null && repairTarget == null) {
            log.warn(
                    "this node has lost acknowledged entries: its log ends at index "
                            + raft.lastIndex()
                            + ", term "
                            + raft.lastTerm()
                            + ", but had reached "
                            + target
                            + "; the node cannot lead until a leader resends the entries");
        } else if (target == null && repairTarget != null) {
            boolean isReached =
                    new LogEnd(raft.lastTerm(), raft.lastIndex()).compareTo(repairTarget) >= 0;
            String reason =
                    isReached
                            ? "the log reaches " + repairTarget + " again"
                            : "the leader has not committed " + repairTarget + " after all";
            log.info("repaired: " + reason + "; this node votes again");
        }
        repairTarget = target;
    }

    /**
     * Logs when space runs out and when there is space again, but not more often than every ten
     * seconds.
     */
    private void logSpace(long now) {
        String lacking =
                new Status.Space(store.sizeBytes(), storeBytesMax, raft.isDiskFull()).lacking();
        if (!Objects.equals(lacking, loggedLacking) && now >= nextSpaceLineNanos) {
            nextSpaceLineNanos = now + SPACE_LINE_NANOS;
            loggedLacking = lacking;
            if (lacking == null) {
                log.info("there is space again");
            } else {
                log.warn("no space: " + lacking + "; writes that add data are refused");
            }
        }
    }

    /**
     * Stops the node. A leader first transfers its leadership, so that the others need not wait for
     * an election timeout.
     */
    private void stop(List<Event> events) {
        if (handOverId != 0) {
            return; // It is stopping already.
        }
        boolean others =
                raft.configuration().voters().stream().anyMatch(id -> !id.equals(raft.leader()));
        if (raft.role() == RoleName.LEADER && others) {
            handOverId = ++lastRequestId;
            events.add(new Event.TransferLeadership(handOverId, null));
        } else {
            stopped = true;
        }
    }

    private void accept(ClientCall call, List<Event> events) {
        long requestId = ++lastRequestId;
        pending.put(requestId, call);
        stopwatch.taken(call);
        switch (call.request()) {
            case Request.Read read -> {
                if (read.consistency() == Consistency.STALE && !raft.isMember()) {
                    String why = "This node is not a member, so its data may be out of date.";
                    reply(requestId, new Reply.Refused(Refusal.NOT_LEADER, null, why));
                } else if (read.consistency() == Consistency.STALE) {
                    serve(requestId, read);
                } else {
                    boolean lease = read.consistency() == Consistency.LEASE;
                    events.add(new Event.Read(requestId, lease));
                }
            }
            case Request.Write _, Request.InSession _, Request.Session _ ->
                    events.add(
                            new Event.Propose(
                                    requestId,
                                    call.command(),
                                    KeyValueStore.isGrownBy(call.request())
                                            ? Math.max(0, storeBytesMax - store.sizeBytes())
                                            : Event.Propose.NEEDS_NO_ROOM));
            case Request.Admin.ReadConfiguration _ ->
                    reply(
                            requestId,
                            new Reply.Ok(configuration(), raft.term(), raft.appliedIndex()));
            case Request.Admin admin -> {
                log.info("administrative request: " + admin);
                events.add(event(requestId, admin));
            }
        }
    }

    private static Event event(long requestId, Request.Admin admin) {
        return switch (admin) {
            case Request.Admin.AddLearner(String id, String address) ->
                    change(requestId, new Change.AddLearner(new NodeId(id), address));
            case Request.Admin.Promote(String id) ->
                    change(requestId, new Change.Promote(new NodeId(id)));
            case Request.Admin.Remove(String id) ->
                    change(requestId, new Change.Remove(new NodeId(id)));
            case Request.Admin.TransferLeadership(String to) ->
                    new Event.TransferLeadership(requestId, to == null ? null : new NodeId(to));
            case Request.Admin.TakeSnapshot() -> new Event.TakeSnapshot(requestId);
            case Request.Admin.StartElection() -> new Event.StartElection(requestId);
            case Request.Admin.ReadConfiguration() ->
                    throw new IllegalStateException(
                            "ReadConfiguration must be answered without an event");
        };
    }

    private static Event change(long requestId, Change change) {
        return new Event.ChangeMembership(requestId, change);
    }

    private Result configuration() {
        return new Result.Configuration(
                raft.configurationIndex(),
                raft.configurationIndex() <= raft.commitIndex(),
                raft.configuration().members().stream()
                        .map(member ->
                                new Member(member.id().name(), member.address(), member.voter()))
                        .toList());
    }

    private void carryOut(Effect effect) {
        switch (effect) {
            case Effect.Persist persist -> {
                stopwatch.handedToDisk(persist.ticket());
                outputs.persist(persist);
            }
            case Effect.Send(NodeId to, Message message) -> outputs.send(to, message);
            case Effect.Disconnect(NodeId from, String brokenRule) ->
                    outputs.disconnect(from, brokenRule);
            case Effect.Apply(Entry entry, long requestId) -> apply(entry, requestId);
            case Effect.ServeRead(long requestId, long readIndex) -> read(requestId, readIndex);
            case Effect.Refuse refuse -> refuse(refuse);
            case Effect.GiveUp(long requestId, String reason) ->
                    reply(requestId, new Reply.Unknown(reason));
            case Effect.Done(long requestId) -> done(requestId);
            case Effect.CaptureState capture -> outputs.save(capture, store.image());
            case Effect.SendChunk chunk -> outputs.send(chunk);
            case Effect.KeepChunk chunk -> outputs.keep(chunk);
            case Effect.Restore(Snapshot snapshot) -> restore(snapshot);
            case Effect.DeleteSnapshot(long index) -> outputs.deleteSnapshot(index);
            case Effect.Configured(long index, Configuration members) -> {
                log.info("members as of entry " + index + ": " + members);
                outputs.configured(members);
            }
            case Effect.Truncated ignored -> counters.truncations.incrementAndGet();
            case Effect.Transition transition -> record(transition);
        }
    }

    private void done(long requestId) {
        ClientCall call = pending.get(requestId);
        Snapshot snapshot = raft.snapshot();
        Result result =
                call != null && call.request() instanceof Request.Admin.TakeSnapshot
                        ? new Result.Number(snapshot == null ? 0 : snapshot.index())
                        : new Result.Done();
        reply(requestId, new Reply.Ok(result, raft.term(), raft.appliedIndex()));
    }

    private void restore(Snapshot snapshot) {
        Input.SnapshotLoaded loaded =
                received.stream()
                        .filter(one -> one.snapshot().equals(snapshot))
                        .findAny()
                        .orElseThrow(() -> new IllegalStateException("never received " + snapshot));
        store.takeOver(loaded.state());
        observer.restored(snapshot);
        outputs.committed(snapshot.configuration());
        log.info(
                "restored the state at index "
                        + snapshot.index()
                        + " from the leader's snapshot of "
                        + snapshot.sizeBytes()
                        + " bytes");
    }

    private void apply(Entry entry, long requestId) {
        ClientCall call = requestId == 0 ? null : pending.get(requestId);
        switch (entry.kind()) {
            case NOOP -> observer.applied(entry, call);
            case CONFIGURATION, RECOVERY -> {
                observer.applied(entry, call);
                outputs.committed(Configuration.decode(entry.payload()));
                if (requestId != 0) {
                    reply(requestId, new Reply.Ok(new Result.Done(), entry.term(), entry.index()));
                }
            }
            case COMMAND -> {
                Bytes command = entry.payload();
                var applied = store.apply(entry.index(), command);
                observer.applied(entry, call);
                if (requestId != 0) {
                    reply(requestId, applied.reply(entry.term(), entry.index()));
                }
            }
        }
    }

    private void read(long requestId, long readIndex) {
        ClientCall call = pending.get(requestId);
        if (call == null || !(call.request() instanceof Request.Read read)) {
            throw new IllegalStateException("no read is waiting as request " + requestId);
        }
        if (raft.appliedIndex() < readIndex) {
            throw new IllegalStateException(
                    "a read needs index "
                            + readIndex
                            + ", but the applied index is "
                            + raft.appliedIndex());
        }
        serve(requestId, read);
    }

    private void serve(long requestId, Request.Read read) {
        reply(requestId, store.read(read).reply(raft.term(), raft.appliedIndex()));
    }

    private void refuse(Effect.Refuse refuse) {
        String hint = Status.name(refuse.leaderHint());
        String words = refuse.detail();
        if (words.isEmpty()) {
            words =
                    refuse.reason() == Refusal.BUSY
                            ? "Too many entries are waiting for replication."
                            : hint == null
                                    ? "This node is not the leader and knows no leader."
                                    : "This node is not the leader.";
        }
        reply(refuse.requestId(), new Reply.Refused(refuse.reason(), hint, words));
    }

    private void reply(long requestId, Reply reply) {
        if (requestId == handOverId) {
            log.info("leadership transfer before stopping: " + reply);
            stopped = true;
            return;
        }
        ClientCall call = pending.remove(requestId);
        if (call == null) {
            throw new IllegalStateException("request " + requestId + " is answered twice");
        }
        if (reply instanceof Reply.Ok && !call.isRead()) {
            stopwatch.committed(call);
        }
        switch (reply) {
            case Reply.Ok ignored -> counters.repliesOk.incrementAndGet();
            case Reply.Refused ignored -> counters.repliesRefused.incrementAndGet();
            case Reply.Unknown ignored -> counters.repliesUnknown.incrementAndGet();
        }
        answers.add(new Answered(call, reply));
    }

    /**
     * Answers all waiting requests. Reads are refused. Writes end as unknown, because other nodes
     * may still commit them.
     */
    private void abandon() {
        for (long requestId : List.copyOf(pending.keySet())) {
            ClientCall call = pending.get(requestId);
            boolean isRead = call != null && call.request().isRead();
            reply(
                    requestId,
                    isRead
                            ? new Reply.Refused(Refusal.STOPPING, null, "This node is stopping.")
                            : new Reply.Unknown("This node is stopping."));
        }
    }

    private void record(Effect.Transition transition) {
        if (transitions.size() == TRANSITION_COUNT_MAX) {
            transitions.removeFirst();
        }
        RoleName from = transition.from();
        RoleName to = transition.to();
        Status.Change change =
                new Status.Change(
                        clock.utcMillis(),
                        from,
                        to,
                        transition.term(),
                        Status.name(transition.leader()),
                        Status.name(transition.votedFor()),
                        transition.reason());
        transitions.addLast(change);
        if (to == RoleName.CANDIDATE) {
            counters.electionsStarted.incrementAndGet();
        } else if (to == RoleName.LEADER) {
            counters.electionsWon.incrementAndGet();
        } else if (from == RoleName.LEADER) {
            counters.stepDowns.incrementAndGet();
        }
        log.info(describe(change));
    }

    private static String describe(Status.Change change) {
        return "role "
                + Status.word(change.from())
                + " -> "
                + Status.word(change.to())
                + ", term "
                + change.term()
                + ", leader "
                + (change.leader() == null ? "none" : change.leader())
                + ": "
                + change.reason();
    }

    private LogView view(Input.LogQuery query) {
        return new LogView(
                raft.firstIndex(),
                raft.lastIndex(),
                raft.commitIndex(),
                raft.entries(query.fromIndex(), query.countMax()));
    }

    private Status status() {
        counters.sessionDuplicates.set(store.duplicateCount());
        return outputs.describe(raft, store, pending.size(), List.copyOf(transitions));
    }

    /** Describes the node's state and its current inputs after an invariant broke. */
    String dump(List<Input> inputs) {
        StringBuilder text = new StringBuilder("an invariant broke; the node stops");
        text.append("\n  state: ").append(dumpState());
        for (Status.Change change : transitions) {
            text.append("\n  ").append(Log.utc(change.utcMillis())).append(' ');
            text.append(describe(change));
        }
        for (Input input : inputs) {
            text.append("\n  input: ").append(describe(input));
        }
        return text.toString();
    }

    private String dumpState() {
        try {
            return status().json();
        } catch (RuntimeException e) {
            return "unknown, " + e;
        }
    }

    private static @Nullable String describe(Input input) {
        return input instanceof ClientCall call
                ? call.request().getClass().getSimpleName() + " of a client"
                : input.toString();
    }
}
