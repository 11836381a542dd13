package raft.harness.virtual.bin;

import raft.harness.clients.program.Message;
import raft.harness.cluster.Invocation;

import tools.jackson.databind.node.ObjectNode;

/** An operation of a client, and the attempt that is in progress. */
final class Request {
    final Invocation invocation;

    /** How many nodes were asked. */
    int askedCount;

    /** The msg_id of the newest attempt. Answers to an earlier one are ignored. */
    long id;

    /** The node that was asked last. */
    ProgramNode node;

    /** Whether that node got the request. */
    boolean delivered;

    boolean ended;

    /** The body of the newest attempt. */
    ObjectNode body = Message.JSON.createObjectNode();

    /** How many copies of a write were sent after the original. */
    int repeatCount;

    /** Whether another copy of this write arrives after its client has got the answer. */
    boolean hasLateCopy;

    Request(Invocation invocation, ProgramNode node) {
        this.invocation = invocation;
        this.node = node;
    }

    /** The name of the client in messages. */
    String client() {
        return "c" + (invocation.process() + 1);
    }
}
