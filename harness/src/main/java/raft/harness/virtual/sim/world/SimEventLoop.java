package raft.harness.virtual.sim.world;

import raft.client.Request;
import raft.core.Configuration;
import raft.core.Effect;
import raft.core.Event;
import raft.core.Message;
import raft.core.NodeId;
import raft.core.Raft;
import raft.harness.plan.Keyed;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.world.SimNode.Life;
import raft.kv.Image;
import raft.kv.KeyValueStore;
import raft.node.ClientCall;
import raft.node.Input;
import raft.node.NodeCore;
import raft.node.Status;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The event loop of one simulated process. It gives inputs and expired timers to the node's own
 * {@link NodeCore} in turns, and passes the effects on to the other parts of the process.
 */
final class SimEventLoop {
    /**
     * How long a turn of the event loop takes. Inputs that arrive during a turn wait for the next
     * one.
     */
    static final long TURN_NANOS = 10_000;

    private static final long SPIN_NANOS = 1_000_000;

    private final SimCluster world;
    private final SimNode node;
    private final Life life;
    private final NodeCore core;
    private final List<Input> inbox = new ArrayList<>();

    /** Whether the process got SIGTERM. A leader then hands over without a request. */
    private boolean terminates;

    private boolean turnPlanned;
    private long busyUntilNanos;

    /**
     * Whether the process hangs until {@link #busyUntilNanos}, so that even its timers are late.
     */
    private boolean dozes;

    /** Time of the only timer event that counts; the others were reset. */
    private long timerNanos = Long.MAX_VALUE;

    SimEventLoop(SimCluster world, SimNode node, Life life) {
        this.world = world;
        this.node = node;
        this.life = life;
        this.core =
                new NodeCore(
                        life.raft,
                        life.store,
                        Long.MAX_VALUE,
                        node.clock,
                        node.log,
                        new StepReporter(world, node, life),
                        new Outputs());
    }

    // ---- Inputs ----

    /** Takes an input, unless the process has ended. */
    void arrived(Input input) {
        if (node.life == life) {
            enqueue(input);
            takeInputs();
        }
    }

    void arrived(Event event) {
        arrived(new Input.Core(event));
    }

    /** Adds an input without starting a turn. The caller must then call {@link #takeInputs}. */
    void enqueue(Input input) {
        inbox.add(input);
    }

    /** Runs a turn now, or as soon as the loop is free. */
    void takeInputs() {
        if (node.isPaused() || world.nowNanos() < busyUntilNanos) {
            planTurn();
        } else {
            turn();
        }
    }

    /** Sends SIGTERM. */
    void terminate() {
        terminates = true;
        arrived(new Input.Stop());
    }

    boolean isTerminating() {
        return terminates;
    }

    boolean hasUnreadAdminRequest() {
        return inbox.stream()
                .anyMatch(input ->
                        input instanceof ClientCall call
                                && call.request() instanceof Request.Admin);
    }

    /** Returns the requests that the core has taken and not answered. */
    Collection<ClientCall> waiting() {
        return core.waiting();
    }

    // ---- Turns ----

    private void planTurn() {
        if (!node.isPaused() && !turnPlanned) {
            turnPlanned = true;
            world.time.planInProcess(busyUntilNanos, Happening.Kind.TURN, node, life, null);
        }
    }

    void turnCame() {
        turnPlanned = false;
        if (node.isPaused()) {
            return;
        }
        if (dozes && world.nowNanos() >= busyUntilNanos) {
            dozes = false;
            wake();
        } else {
            turn();
        }
    }

    /**
     * Processes the inputs that arrived during a pause. Some randomly chosen connections are not
     * read until the next turn. So a deposed leader can see a client's read before it learns of the
     * new term.
     */
    void wake() {
        long draw = node.random.forWaking();
        List<Input> early = new ArrayList<>();
        List<Input> late = new ArrayList<>();
        boolean readEarly = false;
        boolean newsLate = false;
        for (Input input : inbox) {
            int connection =
                    switch (input) {
                        case Input.Core(Event.Receive(NodeId from, Message _)) ->
                                world.nodeNamed(from.name()).number;
                        case ClientCall _ -> world.nodeList().size();
                        default -> -1;
                    };
            boolean heard = connection < 0 || (draw >> connection & 1) == 0;
            (heard ? early : late).add(input);
            readEarly |= heard && input instanceof ClientCall call && call.isRead();
            newsLate |=
                    !heard
                            && input instanceof Input.Core(Event.Receive(NodeId _, Message message))
                            && message.term() > life.raft.term();
        }
        if (readEarly && newsLate && life.raft.role() == Effect.RoleName.LEADER) {
            world.census.reached(Sometimes.READ_TAKEN_BEFORE_OLDER_NEWS);
        }
        inbox.clear();
        inbox.addAll(late);
        turn(early);
        if (node.life == life && !inbox.isEmpty()) {
            planTurn();
        }
    }

    private void turn() {
        if (node.life != life) {
            return;
        }
        List<Input> inputs = List.copyOf(inbox);
        inbox.clear();
        turn(inputs);
    }

    private void turn(List<Input> inputs) {
        LoopGuard.reset();
        try {
            core.turn(inputs);
        } catch (RuntimeException | StackOverflowError e) {
            world.watch.crashed(node, e);
            return;
        }
        if (core.isStopped()) {
            node.stopped(life);
            return;
        }
        life.storage.writeNextGroup();
        planTimer();
        rest();
    }

    private void rest() {
        long now = world.nowNanos();
        busyUntilNanos = now + TURN_NANOS;
        dozes = false;
        int permille = world.quiet() ? 0 : world.options.process().hiccupPermille();
        if (permille > 0) {
            long draw = node.random.forHiccup();
            if (Keyed.permille(draw, permille)) {
                // The process hangs: usually briefly, rarely for up to the configured maximum.
                long most = world.options.process().hiccupMaxNanos();
                long bound = Keyed.below(Keyed.part(draw, 1), 20) == 0 ? most : most / 20;
                busyUntilNanos = now + Keyed.between(Keyed.part(draw, 2), TURN_NANOS, bound);
                dozes = true;
            }
        }
    }

    // ---- The timer ----

    void planTimer() {
        long due = node.clock.trueNanos(life.raft.deadlineNanos());
        if (due <= world.nowNanos()) {
            // A real node would spin. Here, virtual time must advance.
            due = world.nowNanos() + SPIN_NANOS;
        }
        // If the deadline moved later, keep the old timer. It is set again when it expires.
        if (due < timerNanos) {
            timerNanos = due;
            world.time.planInProcess(due, Happening.Kind.TIMER, node, life, null);
        }
    }

    void timerCame(long plannedNanos) {
        if (plannedNanos != timerNanos) {
            return;
        }
        timerNanos = Long.MAX_VALUE;
        if (node.isPaused()) {
            return;
        }
        if (dozes && world.nowNanos() < busyUntilNanos) {
            planTurn();
        } else if (node.clock.nanoTime() >= life.raft.deadlineNanos()) {
            turn();
        } else {
            planTimer();
        }
    }

    /** Returns whether a timer event at this time still counts. */
    boolean isTimerAt(long nanos) {
        return timerNanos == nanos;
    }

    /** Follows the timer's event, which the caller has moved to another time. */
    void timerMoved(long nanos) {
        timerNanos = nanos;
    }

    /** Moves the clock ahead to the next deadline of Raft, so that the timer is due now. */
    void jumpToDeadline() {
        node.clock.advanceTo(life.raft.deadlineNanos());
        timerNanos = world.nowNanos();
    }

    /** Executes the core's effects in the simulated world. */
    private final class Outputs implements NodeCore.Outputs {
        @Override
        public void persist(Effect.Persist persist) {
            node.shadow.handedOver(persist.writes(), world.watch, node);
            node.changes.written(persist.writes());
            life.storage.add(persist);
        }

        @Override
        public void send(NodeId to, Message message) {
            if (message instanceof Message.TimeoutNow) {
                node.shadow.askedToTakeOverNanos = world.nowNanos();
            }
            world.watch.sent(node, to, message);
            life.peers.send(to, message);
        }

        /** All nodes here run our code, so a peer that violates the protocol reveals a bug. */
        @Override
        public void disconnect(NodeId peer, String brokenRule) {
            throw new IllegalStateException(brokenRule);
        }

        @Override
        public void save(Effect.CaptureState capture, Image state) {
            life.snapshots.save(capture, state);
        }

        @Override
        public void send(Effect.SendChunk chunk) {
            life.snapshots.send(chunk);
        }

        @Override
        public void keep(Effect.KeepChunk chunk) {
            life.snapshots.keep(chunk);
        }

        @Override
        public void deleteSnapshot(long index) {
            life.snapshots.delete(index);
        }

        @Override
        public void configured(Configuration members) {
            life.peers.configured(members);
        }

        @Override
        public void committed(Configuration members) {
            life.peers.committed(members);
        }

        @Override
        public void answer(List<NodeCore.Answered> answers) {
            answers.forEach(NodeCore.Answered::deliver);
        }

        @Override
        public Status describe(
                Raft raft, KeyValueStore store, int pending, List<Status.Change> changes) {
            throw new IllegalStateException(
                    "describe must not be called: the simulator asks Raft directly");
        }
    }
}
