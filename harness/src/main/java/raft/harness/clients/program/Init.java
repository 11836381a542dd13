package raft.harness.clients.program;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;

/**
 * The init message, which every process receives first.
 *
 * @param millis time since the start of the run
 * @param seed for the random numbers of this process
 * @param offer whether to offer the lab's extension of Maelstrom's protocol, which provides virtual
 *     time and a disk (docs/programs.md)
 */
public record Init(String node, List<String> nodes, long millis, long seed, boolean offer) {
    private static final String CLIENT = "c0";
    private static final int MSG_ID = 1;
    private static final int EXTENSION_VERSION = 1;

    /**
     * Returns the folder of a node's disk, relative to the folder in which its processes run. The
     * disk outlives these processes.
     */
    public static String disk(String node) {
        return "disk/" + node;
    }

    public Message message() {
        ObjectNode body = Message.JSON.createObjectNode();
        body.put("type", "init");
        body.put("msg_id", MSG_ID);
        body.put("node_id", node);
        var ids = body.putArray("node_ids");
        nodes.forEach(ids::add);
        if (offer) {
            ObjectNode lab = body.putObject("lab");
            lab.put("version", EXTENSION_VERSION);
            lab.put("time", millis);
            lab.put("seed", seed);
            lab.put("disk", disk(node));
        }
        return Message.of(CLIENT, node, body);
    }

    /**
     * Returns the init message for a program given with --client. The message includes the address
     * of the node that this client talks to.
     */
    public Message to(String address) {
        Message message = message();
        ObjectNode body = (ObjectNode) message.body();
        body.put("address", address);
        return Message.of(message.from(), message.to(), body);
    }

    /** Whether a message answers init, with init_ok or with an error. */
    public static boolean isAnswer(Message message) {
        return message.to().equals(CLIENT) && message.body().path("in_reply_to").asInt(0) == MSG_ID;
    }
}
