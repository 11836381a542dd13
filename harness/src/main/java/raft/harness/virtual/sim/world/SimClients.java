package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.checker.history.Value;
import raft.client.ClientCodec;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.harness.clients.protocol.ClientSession;
import raft.harness.clients.protocol.Conversation;
import raft.harness.clients.protocol.Translation;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.judge.Rules;
import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.Steppable.Occurrence;
import raft.harness.workload.Retry;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The simulated clients. An operation starts at its client's node and follows leader hints, by the
 * same rules as over real connections ({@link Conversation}).
 *
 * <p>Links between clients and nodes are never cut. A node that is down refuses the connection, and
 * a frozen one does not answer.
 */
final class SimClients {
    private static final long DELAY_MIN_NANOS = 50_000;
    private static final long DELAY_MAX_NANOS = 300_000;

    /**
     * Probability, in permille, that a write with a session arrives after its client gave up on it.
     */
    private static final int LATE_PERMILLE = 20;

    private static final long LATE_MAX_NANOS = 3_000_000_000L;

    private final SimCluster world;
    private final Map<Long, ClientSession> sessions = new HashMap<>();

    /** An operation that has not ended. */
    static final class Op {
        final Invocation invocation;
        final Conversation conversation;
        Request request;
        private @Nullable Bytes command;
        private int hopCount;
        private int attempt;
        private int triedCount;
        private boolean sent;
        private boolean ended;
        private final long startNanos;
        private long stepCount;

        /**
         * Whether this is a delayed duplicate: a request that arrives after its client gave up on
         * it.
         */
        private final boolean late;

        Op(Invocation invocation, Conversation conversation, long startNanos) {
            this.startNanos = startNanos;
            this.invocation = invocation;
            this.conversation = conversation;
            this.request = conversation.request();
            this.late = false;
        }

        /** Creates a delayed duplicate of the current request of {@code sent}. */
        private Op(Op sent) {
            this.startNanos = sent.startNanos;
            this.invocation = sent.invocation;
            this.conversation = sent.conversation;
            this.request = sent.request;
            this.command = sent.command;
            this.ended = true;
            this.late = true;
        }

        /** Takes the next request from the conversation. It may be the same request again. */
        void next() {
            Request next = conversation.request();
            if (!next.equals(request)) {
                request = next;
                command = null;
            }
            hopCount = 0;
        }

        /** Returns the request as it is encoded in the log. */
        Bytes command() {
            Bytes known = command;
            if (known == null) {
                known = ClientCodec.encodeCommand(request);
                command = known;
            }
            return known;
        }
    }

    /** One attempt of an operation at one node. Events of earlier attempts are ignored. */
    record Asked(Op op, SimNode node, int attempt) {
        boolean isOpen() {
            return !op.ended && op.attempt == attempt;
        }
    }

    /**
     * An event for a client: a reply, an error, or the end of a pause.
     *
     * @param ending the error, or null if this event is not an error
     * @param pauseOver whether the pause before the next attempt has ended
     */
    private record Back(
            Asked asked,
            @Nullable String node,
            @Nullable Reply reply,
            @Nullable Ending ending,
            boolean pauseOver) {}

    SimClients(SimCluster world) {
        this.world = world;
    }

    void invoke(Invocation invocation) {
        Op op;
        try {
            op =
                    new Op(
                            invocation,
                            new Conversation(invocation, session(invocation)),
                            world.nowNanos());
        } catch (IllegalArgumentException e) {
            world.complete(
                    Completion.Operation.of(
                            invocation,
                            Ending.NOT_SUPPORTED,
                            null,
                            String.valueOf(e.getMessage()),
                            null,
                            0,
                            0));
            return;
        }
        world.time.plan(
                world.nowNanos() + invocation.timeoutNanos(), Happening.Kind.CLIENT_TIMEOUT, op);
        ask(op, world.membership.memberFor(invocation.node()));
    }

    /**
     * Returns the session of the client process if the operation retries in a session. Other
     * operations get a placeholder.
     */
    private ClientSession session(Invocation invocation) {
        return invocation.retry() == Retry.IN_SESSION
                ? sessions.computeIfAbsent(invocation.process(), _ -> new ClientSession())
                : new ClientSession();
    }

    private void ask(Op op, SimNode node) {
        op.sent = false;
        op.attempt++;
        if (op.conversation.retries()) {
            world.time.plan(
                    world.nowNanos() + op.invocation.attemptNanos(),
                    Happening.Kind.CLIENT_TIMEOUT,
                    new Asked(op, node, op.attempt));
        }
        if (!op.request.isRead()) {
            world.watch.asked(op.command());
        }
        long draw = Keyed.key(world.options.seed(), Purpose.LATE, 0, op.attempt, op.startNanos);
        if (op.request instanceof Request.InSession && Keyed.permille(draw, LATE_PERMILLE)) {
            // The request is delayed in the network. Its client gives up and asks another node.
            op.sent = true;
            long delay = Keyed.between(Keyed.part(draw, 1), 0, LATE_MAX_NANOS);
            Asked late = new Asked(new Op(op), node, op.attempt);
            world.time.planOnNode(
                    world.nowNanos() + op.invocation.attemptNanos() + delay,
                    Happening.Kind.REQUEST,
                    node,
                    late);
        } else {
            plan(Happening.Kind.REQUEST, node, op, new Asked(op, node, op.attempt));
        }
    }

    /**
     * Plans an event after a random delay. The delay depends only on the operation, so removing one
     * operation does not change the delays of the others.
     */
    private void plan(Happening.Kind kind, @Nullable SimNode node, Op op, Object payload) {
        long draw =
                Keyed.key(world.options.seed(), Purpose.CLIENT, 0, op.stepCount++, op.startNanos);
        long delay = Keyed.between(draw, DELAY_MIN_NANOS, DELAY_MAX_NANOS);
        world.time.planOnNode(world.nowNanos() + delay, kind, node, payload);
    }

    /** Handles the arrival of a request at its node. */
    void requestCame(Asked asked) {
        if (!asked.isOpen() && !asked.op.late) {
            return;
        }
        SimNode.Life life = asked.node.life;
        if (asked.op.late) {
            if (life != null) {
                world.census.reached(Sometimes.REQUEST_LATE);
                life.server.request(asked);
            }
        } else if (life == null) {
            plan(
                    Happening.Kind.REPLY,
                    null,
                    asked.op,
                    new Back(asked, null, null, Ending.NOT_CONNECTED, false));
        } else {
            asked.op.sent = true;
            life.server.request(asked);
        }
    }

    void replied(Asked asked, String node, Reply reply) {
        plan(Happening.Kind.REPLY, null, asked.op, new Back(asked, node, reply, null, false));
    }

    void connectionLost(Asked asked) {
        plan(
                Happening.Kind.REPLY,
                null,
                asked.op,
                new Back(asked, null, null, Ending.CONNECTION_LOST, false));
    }

    /** Handles the timeout of one attempt or of the whole operation. */
    void timedOut(Object payload) {
        if (payload instanceof Asked attempt) {
            if (attempt.isOpen()) {
                Op op = attempt.op;
                failed(op, op.sent ? Ending.TIMED_OUT : Ending.TIMED_OUT_UNSENT, "", null);
            }
            return;
        }
        Op op = (Op) payload;
        if (!op.ended) {
            end(op, op.conversation.timeUp(op.sent), null, "", null, 0, 0);
        }
    }

    /** Starts the next attempt after a pause. */
    private void again(Op op) {
        op.triedCount++;
        op.next();
        if (op.request instanceof Request.InSession) {
            world.census.reached(Sometimes.WRITE_REPEATED_IN_SESSION);
        }
        ask(op, world.membership.memberAfter(op.invocation.node(), op.triedCount));
    }

    void replyCame(Object payload) {
        Back back = (Back) payload;
        if (!back.asked.isOpen()) {
            return;
        }
        Op op = back.asked.op;
        if (back.pauseOver) {
            again(op);
            return;
        }
        if (back.ending != null) {
            failed(op, back.ending, "", null);
            return;
        }
        switch (back.reply) {
            case Reply.Ok(Result result, long term, long logIndex) ->
                    follow(op, op.conversation.answered(result), "", back.node, term, logIndex);
            case Reply.Refused refused -> refused(op, back.node, refused);
            case Reply.Unknown(String message) -> failed(op, Ending.UNKNOWN, message, back.node);
            case null -> throw new IllegalStateException("neither a reply nor an ending");
        }
    }

    private void failed(Op op, Ending ending, String detail, @Nullable String node) {
        follow(op, op.conversation.failed(ending), detail, node, 0, 0);
    }

    private void follow(
            Op op,
            Conversation.Next next,
            String detail,
            @Nullable String node,
            long term,
            long logIndex) {
        switch (next) {
            case Conversation.Next.End(Translation.Learnt learnt) ->
                    end(op, learnt.ending(), learnt.value(), detail, node, term, logIndex);
            case Conversation.Next.Again(boolean pause) -> {
                SimNode last = world.nodeNamed(node == null ? op.invocation.node() : node);
                if (pause) {
                    op.sent = false;
                    op.attempt++;
                    world.time.plan(
                            world.nowNanos() + Conversation.RETRY_PAUSE_NANOS,
                            Happening.Kind.REPLY,
                            new Back(new Asked(op, last, op.attempt), null, null, null, true));
                } else {
                    op.next();
                    ask(op, last);
                }
            }
        }
    }

    private void refused(Op op, @Nullable String node, Reply.Refused refused) {
        String leader = refused.leader();
        if (!op.request.isRead() && !isOfTheStore(refused.reason())) {
            world.watch.refusedForGood(op.command());
        }
        if (refused.reason() == Refusal.NOT_LEADER
                && leader != null
                && op.hopCount < Conversation.HOPS_MAX) {
            op.hopCount++;
            ask(op, world.nodeNamed(leader));
            return;
        }
        String reason = refused.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
        follow(op, op.conversation.refused(refused.reason()), reason, node, 0, 0);
    }

    /**
     * Returns whether the state machine refused the command. Then the command is in the log, but it
     * changed nothing.
     */
    static boolean isOfTheStore(Refusal reason) {
        return switch (reason) {
            case WRONG_TYPE, TOO_LARGE, SESSION_EXPIRED -> true;
            default -> false;
        };
    }

    private void end(
            Op op,
            Ending ending,
            @Nullable Value value,
            String detail,
            @Nullable String node,
            long term,
            long logIndex) {
        op.ended = true;
        if (ending == Ending.UNINTELLIGIBLE) {
            world.watch.brokenBy(
                    Rules.ANSWERS,
                    Objects.requireNonNullElse(node, ""),
                    node + " answers " + op.request + " with the result of another operation");
        }
        world.complete(
                Completion.Operation.of(
                        op.invocation, ending, value, detail, node, term, logIndex));
    }

    /** Returns the process of a request or a reply; null for other events. */
    static @Nullable Long processOf(Happening happening) {
        return switch (happening.payload()) {
            case Asked asked -> asked.op.invocation.process();
            case Back back -> back.asked.op.invocation.process();
            case null, default -> null;
        };
    }

    /** Describes a reply for traces. */
    static String describe(@Nullable Object payload) {
        if (!(payload instanceof Back back)) {
            return "";
        }
        Invocation invocation = back.asked.op.invocation;
        return invocation.f()
                + Occurrence.ofProcess(invocation.process())
                + ": "
                + (back.ending != null ? back.ending : back.reply);
    }
}
