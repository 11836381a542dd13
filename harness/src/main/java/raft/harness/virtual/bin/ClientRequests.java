package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.checker.history.Value;
import raft.harness.clients.program.JsonOperations;
import raft.harness.clients.program.Message;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Outcomes.Ending;
import raft.harness.faults.CoverageGoal;
import raft.harness.traffic.messages.MessageLog;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The clients of a cluster of programs: they send requests, wait for answers, and give up. */
final class ClientRequests {
    private final ProgramCluster cluster;
    private final MessageLog messages;
    private final RepeatedWrites repeats;
    private final Map<Long, Request> waiting = new TreeMap<>();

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

    /**
     * For each client, the IDs of its requests. A message's msg_id counts them from 1, as in
     * Maelstrom.
     */
    private final Map<String, List<Long>> requestIds = new HashMap<>();

    private long nextMsgId = 1;

    ClientRequests(ProgramCluster cluster, MessageLog messages) {
        this.cluster = cluster;
        this.messages = messages;
        this.repeats = new RepeatedWrites(cluster);
    }

    void invoke(Invocation invocation) {
        Request request = new Request(invocation, cluster.named(invocation.node()));
        if (JsonOperations.request(invocation) == null) {
            end(request, Ending.NOT_SUPPORTED, null, "by Maelstrom's protocol", null);
            return;
        }
        cluster.plan(cluster.nowNanos() + invocation.timeoutNanos(), new Event.GiveUp(request));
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
        request.body = body;
        cluster.later(
                cluster.clientDelay(request),
                new Event.Ask(
                        request, request.id, Message.of(request.client(), node.name(), body)));
    }

    /** Hands a request to its node. */
    void asked(Event.Ask ask) {
        Request request = ask.request();
        if (request.ended || request.id != ask.id()) {
            return;
        }
        if (!request.node.ready) {
            end(request, Ending.NOT_CONNECTED, null, request.node + " is down", null);
            return;
        }
        request.delivered = true;
        repeats.sent(request);
        deliver(request.node, ask.message());
    }

    /** Sends a write again, with the same msg_id. An open one goes to the next node. */
    void repeat(Request request) {
        if (!RepeatedWrites.isDue(request)) {
            return;
        }
        request.node =
                request.ended
                        ? writeTo.getOrDefault(request.invocation.node(), request.node)
                        : after(request.node);
        repeats.repeated(request);
        if (request.node.ready) {
            cluster.observer.reach(CoverageGoal.REPEATED_WRITE);
            deliver(request.node, Message.of(request.client(), request.node.name(), request.body));
        }
    }

    private void deliver(ProgramNode node, Message message) {
        messages.sent(cluster.nowNanos(), message.line(), cluster.nowNanos());
        cluster.give(node, message);
    }

    /** Takes a message that a node sent to a client. */
    void replied(ProgramNode from, Message message) {
        messages.sent(cluster.nowNanos(), message.line(), cluster.nowNanos());
        long msgId = message.body().path("in_reply_to").asLong(0);
        List<Long> ids = requestIds.getOrDefault(message.to(), List.of());
        long id = msgId > 0 && msgId <= ids.size() ? ids.get((int) msgId - 1) : 0;
        if (id == 0) {
            remark(
                    "clients ignore some messages, because their in_reply_to is not the msg_id of a"
                            + " request");
        }
        Request request = waiting.get(id);
        if (request == null && answeredIds.contains(id) && !repeats.areAllowed()) {
            remark(from + " answers some requests twice, for example request " + msgId);
        }
        if (request != null) {
            answeredIds.add(id);
            cluster.observer.answered(message);
            cluster.later(
                    cluster.clientDelay(request),
                    new Event.Reply(request, id, from.name(), message.body()));
        }
    }

    /** Hands an answer to its client. */
    void answered(Event.Reply reply) {
        Request request = reply.request();
        if (request.ended || request.id != reply.id()) {
            return;
        }
        JsonOperations.Answer answer = JsonOperations.answer(request.invocation, reply.body());
        if (answer.ending() == Ending.UNINTELLIGIBLE) {
            cluster.broken(reply.from(), "broke the protocol: " + answer.detail());
        }
        int code = reply.body().path("code").asInt(0);
        if (answer.ending() == Ending.UNKNOWN && code != JsonOperations.CRASH && code != 0) {
            remark(
                    "some operations ended with error "
                            + code
                            + ", which Maelstrom does not define; they may have happened");
        }
        if (request.repeatCount > 0 && answer.ending() == Ending.REFUSED) {
            return; // The node speaks only for its own copy. Another one may still take effect.
        }
        if (request.repeatCount > 0 && answer.ending() == Ending.DONE) {
            writeTo.put(request.invocation.node(), cluster.named(reply.from()));
        }
        // If a node is "temporarily unavailable", the client repeats a read at the next node. It
        // never repeats a refused write: that would hide a node that refuses a write but still
        // applies it.
        // The client sends its later writes to the next node.
        if (answer.another()) {
            ProgramNode next = after(request.node);
            if (!request.invocation.isRead()) {
                writeTo.put(request.invocation.node(), next);
            } else if (request.askedCount < cluster.nodes.size()) {
                ask(request, next);
                return;
            }
        }
        end(request, answer.ending(), answer.value(), answer.detail(), reply.from());
        if (answer.ending() == Ending.DONE) {
            repeats.succeeded(request);
        }
    }

    void giveUp(Request request) {
        if (request.ended) {
            return;
        }
        // The node may be a leader that is cut off. Send later writes to the next node, so that
        // they can reach the new leader.
        if (!request.invocation.isRead()) {
            writeTo.put(request.invocation.node(), after(request.node));
        }
        end(request, Ending.TIMED_OUT, null, "", request.node.name());
    }

    /** Ends the open requests of a node whose process is gone. */
    void disconnect(ProgramNode node) {
        for (Request request : List.copyOf(waiting.values())) {
            if (request.node == node && !(request.delivered && repeats.covers(request))) {
                end(
                        request,
                        request.delivered ? Ending.CONNECTION_LOST : Ending.NOT_CONNECTED,
                        null,
                        "",
                        node.name());
            }
        }
    }

    private ProgramNode after(ProgramNode node) {
        return cluster.nodes.get((node.number() + 1) % cluster.nodes.size());
    }

    private void end(
            Request request,
            Ending ending,
            @Nullable Value value,
            String detail,
            @Nullable String node) {
        request.ended = true;
        waiting.remove(request.id);
        cluster.completions.addLast(
                Completion.Operation.of(request.invocation, ending, value, detail, node, 0, 0));
    }

    /** Warns the user once. Texts that differ only in a number at their end count as the same. */
    private void remark(String sentence) {
        if (remarked.add(sentence.replaceAll("\\d+$", ""))) {
            cluster.remarks.accept(sentence);
        }
    }
}
