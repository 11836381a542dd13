package raft.harness.messages;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Learns the IDs by which a program calls its nodes. Some programs send every message to all nodes
 * and name its receiver inside; the others ignore it, and so must the lab.
 */
final class Addresses {
    private static final int IDS_MAX = 1_000;

    private final Reading reading;
    private final Map<String, ObservedNode> nodes = new HashMap<>();
    private final Map<ObservedNode, String> ids = new HashMap<>();

    /** Values that several nodes have given as their ID. */
    private final Set<String> shared = new HashSet<>();

    Addresses(Reading reading) {
        this.reading = reading;
    }

    /** Learns from a message, and returns whether it is meant for a node that does not get it. */
    boolean isForAnother(Said said) {
        // An answer may repeat the sender of its request.
        boolean isRequest = said.kind == Kind.APPEND || said.kind == Kind.VOTE_REQUEST;
        if (!said.senderId.isEmpty() && isRequest && nodes.size() < IDS_MAX) {
            ObservedNode before = nodes.putIfAbsent(said.senderId, said.from);
            String own = ids.putIfAbsent(said.from, said.senderId);
            if (before != null && !before.equals(said.from)) {
                shared.add(said.senderId);
                if (reading.isCalm() && own != null && !own.equals(said.senderId)) {
                    reading.doubt(
                            Aspect.LEADERS, said.from + " passes on the messages of " + before);
                }
            }
        }
        ObservedNode meant = shared.contains(said.receiverId) ? null : nodes.get(said.receiverId);
        return meant != null && !meant.equals(said.to);
    }
}
