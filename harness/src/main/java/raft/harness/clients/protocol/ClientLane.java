package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;
import raft.checker.history.HistoryEvent;
import raft.client.Answer;
import raft.client.ClientCodec;
import raft.client.Credentials;
import raft.client.Reply;
import raft.client.Result;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.system.network.SocketGroup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Runs the operations of one client process, one at a time, over its own connections. Owned by the
 * thread of {@link ProtocolClients}.
 *
 * <p>Every operation starts at the node that its invocation names, even if an earlier one followed
 * a leader hint to another node. Otherwise clients would stop asking a leader that was cut off, and
 * its stale reads would go unseen.
 *
 * <p>A refused request certainly had no effect, so it may be sent again to the node that the hint
 * names. Other requests are repeated only if the invocation allows it; {@link Conversation} decides
 * that.
 */
final class ClientLane implements NodeLink.Owner {
    /**
     * A timeout does not abort a connection's handshake unless the handshake is older than this.
     */
    private static final long HANDSHAKE_NANOS_MAX = 3_000_000_000L;

    private final Map<String, InetSocketAddress> nodes;
    private final @Nullable Credentials credentials;
    private final SocketGroup sockets;
    private final Consumer<Completion.Operation> ended;
    private final LongSupplier nowNanos;
    private final LongConsumer wakeAt;
    private final ClientSession session = new ClientSession();
    private final Map<String, NodeLink> links = new HashMap<>();
    private @Nullable Pending pending;
    private long lastRequestId;

    /** The operation in progress. */
    private static final class Pending {
        final Invocation invocation;
        final Conversation conversation;
        final long deadlineNanos;
        String node;
        long requestId;
        boolean sent;
        int hopCount;
        int attemptCount;
        long attemptEndNanos;

        /** Time of the next attempt; Long.MAX_VALUE while an attempt is in progress. */
        long againNanos = Long.MAX_VALUE;

        Pending(Invocation invocation, Conversation conversation, long deadlineNanos) {
            this.invocation = invocation;
            this.conversation = conversation;
            this.deadlineNanos = deadlineNanos;
            this.node = invocation.node();
        }

        boolean isUnderWay() {
            return againNanos == Long.MAX_VALUE;
        }
    }

    /** The result of an operation, with all that is known about it. */
    private record Outcome(
            Translation.Learnt learnt,
            String detail,
            @Nullable String node,
            long term,
            long logIndex) {

        static Outcome without(Ending ending, String detail) {
            return new Outcome(new Translation.Learnt(ending, null), detail, null, 0, 0);
        }

        Completion.Operation of(Invocation invocation) {
            return Completion.Operation.of(
                    invocation, learnt.ending(), learnt.value(), detail, node, term, logIndex);
        }
    }

    /**
     * @param credentials TLS credentials, or null to connect without TLS
     * @param wakeAt receives the times at which {@link #expire} may have something to do
     */
    ClientLane(
            Map<String, InetSocketAddress> nodes,
            @Nullable Credentials credentials,
            SocketGroup sockets,
            LongSupplier nowNanos,
            LongConsumer wakeAt,
            Consumer<Completion.Operation> ended) {
        this.nodes = nodes;
        this.credentials = credentials;
        this.sockets = sockets;
        this.nowNanos = nowNanos;
        this.wakeAt = wakeAt;
        this.ended = ended;
    }

    /** Starts an operation; none may be in progress. */
    void start(Invocation invocation, long deadlineNanos) {
        Conversation conversation;
        try {
            conversation = new Conversation(invocation, session);
        } catch (IllegalArgumentException e) {
            Outcome outcome = Outcome.without(Ending.NOT_SUPPORTED, String.valueOf(e.getMessage()));
            ended.accept(outcome.of(invocation));
            return;
        }
        pending = new Pending(invocation, conversation, deadlineNanos);
        ask(pending);
    }

    /**
     * Returns the time at which to call {@link #expire}, or Long.MAX_VALUE if no operation is in
     * progress.
     */
    long deadlineNanos() {
        Pending op = pending;
        return op == null
                ? Long.MAX_VALUE
                : Math.min(op.deadlineNanos, Math.min(op.attemptEndNanos, op.againNanos));
    }

    /** Ends the operation or its current attempt if its time is up, or starts the next attempt. */
    void expire() {
        Pending op = Objects.requireNonNull(pending);
        long now = nowNanos.getAsLong();
        if (now >= op.deadlineNanos) {
            stopWaiting(op, now);
            end(op, Outcome.without(op.conversation.timeUp(op.isUnderWay() && op.sent), ""));
        } else if (op.isUnderWay()) {
            stopWaiting(op, now);
            failed(op, op.sent ? Ending.TIMED_OUT : Ending.TIMED_OUT_UNSENT, "", null);
        } else if (now >= op.againNanos) {
            ask(op);
        }
    }

    /** Ends the operation in progress, if there is one, and closes all connections. */
    void close() {
        closeLinks();
        Pending op = pending;
        if (op != null) {
            boolean maybe = op.conversation.timeUp(op.isUnderWay() && op.sent) == Ending.TIMED_OUT;
            end(op, Outcome.without(maybe ? Ending.CLOSED : Ending.CLOSED_UNSENT, ""));
        }
    }

    @Override
    public void ready(NodeLink link) throws IOException {
        Pending op = pending;
        if (op != null && op.isUnderWay() && !op.sent && op.node.equals(link.node())) {
            send(op, link);
        }
    }

    @Override
    public void answered(NodeLink link, Answer answer) throws IOException {
        Pending op = pending;
        if (op == null
                || !op.isUnderWay()
                || !op.sent
                || !op.node.equals(link.node())
                || op.requestId != answer.id()) {
            // An unexpected reply ends the connection. A node that refuses the whole connection
            // sends such a reply, with ID 0.
            throw new IOException(
                    "unexpected reply with request ID " + answer.id() + ": " + answer.reply());
        }
        switch (answer.reply()) {
            case Reply.Ok(Result result, long term, long logIndex) ->
                    done(op, result, term, logIndex);
            case Reply.Refused refused -> refused(op, refused);
            case Reply.Unknown(String message) -> failed(op, Ending.UNKNOWN, message, op.node);
        }
    }

    @Override
    public void lost(NodeLink link, String reason) {
        boolean mine = links.remove(link.node(), link);
        Pending op = pending;
        if (mine && op != null && op.isUnderWay() && op.node.equals(link.node())) {
            failed(op, op.sent ? Ending.CONNECTION_LOST : Ending.NOT_CONNECTED, reason, null);
        }
    }

    private void ask(Pending op) {
        op.sent = false;
        op.againNanos = Long.MAX_VALUE;
        op.attemptEndNanos = nowNanos.getAsLong() + op.invocation.attemptNanos();
        wakeAt.accept(deadlineNanos());
        try {
            NodeLink link = links.get(op.node);
            if (link != null && !link.isUsable()) {
                dropLink(op.node);
                link = null;
            }
            if (link == null) {
                link =
                        new NodeLink(
                                op.node,
                                Objects.requireNonNull(nodes.get(op.node)),
                                credentials,
                                this,
                                sockets,
                                nowNanos.getAsLong());
                links.put(op.node, link);
            }
            if (link.isReady()) {
                send(op, link);
            }
        } catch (IOException e) {
            dropLink(op.node);
            failed(op, Ending.NOT_CONNECTED, String.valueOf(e.getMessage()), null);
        }
    }

    private void send(Pending op, NodeLink link) throws IOException {
        op.requestId = ++lastRequestId;
        link.send(ClientCodec.encodeCall(op.requestId, op.conversation.request()));
        // Set the flag only now: if send throws, the node never got the whole request.
        op.sent = true;
    }

    private void refused(Pending op, Reply.Refused refused) {
        String leader = refused.leader();
        if (refused.reason() == Refusal.NOT_LEADER
                && leader != null
                && nodes.containsKey(leader)
                && op.hopCount < Conversation.HOPS_MAX) {
            op.hopCount++;
            op.node = leader;
            ask(op);
        } else {
            String reason = refused.reason().name().toLowerCase(Locale.ROOT).replace('_', '-');
            follow(op, op.conversation.refused(refused.reason()), reason, op.node, 0, 0);
        }
    }

    private void done(Pending op, Result result, long term, long logIndex) {
        Conversation.Next next = op.conversation.answered(result);
        if (next instanceof Conversation.Next.End(Translation.Learnt learnt)
                && learnt.ending() == Ending.UNINTELLIGIBLE) {
            dropLink(op.node);
        }
        follow(op, next, "", op.node, term, logIndex);
    }

    /** Handles an attempt that was neither completed nor refused. */
    private void failed(Pending op, Ending ending, String detail, @Nullable String node) {
        follow(op, op.conversation.failed(ending), detail, node, 0, 0);
    }

    private void follow(
            Pending op,
            Conversation.Next next,
            String detail,
            @Nullable String node,
            long term,
            long logIndex) {
        switch (next) {
            case Conversation.Next.End(Translation.Learnt learnt) ->
                    end(op, new Outcome(learnt, detail, node, term, logIndex));
            case Conversation.Next.Again(boolean pause) -> {
                op.hopCount = 0;
                if (pause) {
                    // Without a pause, the client would spin on nodes that are down.
                    op.node = after(op.invocation.node(), ++op.attemptCount);
                    op.againNanos = nowNanos.getAsLong() + Conversation.RETRY_PAUSE_NANOS;
                    op.attemptEndNanos = Long.MAX_VALUE;
                    wakeAt.accept(deadlineNanos());
                } else {
                    ask(op);
                }
            }
        }
    }

    /** Returns the node {@code steps} places after {@code node} in name order, wrapping around. */
    private String after(String node, int steps) {
        List<String> sorted = nodes.keySet().stream().sorted().toList();
        return sorted.get((sorted.indexOf(node) + steps) % sorted.size());
    }

    private void end(Pending op, Outcome outcome) {
        Completion.Operation completion = outcome.of(op.invocation);
        if (completion.type() == HistoryEvent.Type.INFO) {
            // An unknown outcome ends the client process. Its successor has a new number and new
            // connections.
            closeLinks();
        }
        pending = null;
        ended.accept(completion);
    }

    /**
     * Closes the connection of an attempt that timed out, because a late reply could be mistaken
     * for the reply to the next request. A handshake in progress may continue for up to {@link
     * #HANDSHAKE_NANOS_MAX}, so that the next operation can use the connection. Otherwise no client
     * could ever connect on an overloaded machine.
     */
    private void stopWaiting(Pending op, long now) {
        NodeLink link = links.get(op.node);
        if (link == null
                || !link.isShakingHands()
                || now - link.openedNanos() > HANDSHAKE_NANOS_MAX) {
            dropLink(op.node);
        }
    }

    private void dropLink(String node) {
        NodeLink link = links.remove(node);
        if (link != null) {
            link.close();
        }
    }

    private void closeLinks() {
        links.values().forEach(NodeLink::close);
        links.clear();
    }
}
