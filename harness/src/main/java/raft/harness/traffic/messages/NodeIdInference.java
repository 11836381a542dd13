package raft.harness.traffic.messages;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Infers the IDs by which a program calls its nodes. Some programs send every message to all nodes
 * and name its receiver inside; the others ignore it, and so must the lab.
 */
final class NodeIdInference {
    private static final int IDS_MAX = 1_000;

    private final DialectConfidence dialectConfidence;
    private final Map<String, ObservedNode> nodes = new HashMap<>();
    private final Map<String, ObservedNode> byName = new HashMap<>();
    private final Map<ObservedNode, String> ids = new HashMap<>();

    /** Values that several nodes have given as their ID. */
    private final Set<String> shared = new HashSet<>();

    NodeIdInference(DialectConfidence dialectConfidence) {
        this.dialectConfidence = dialectConfidence;
    }

    void learn(Rpc rpc) {
        byName.putIfAbsent(rpc.from.name, rpc.from);
        byName.putIfAbsent(rpc.to.name, rpc.to);
        // An answer may repeat the sender of its request.
        boolean isRequest = rpc.kind == RpcKind.APPEND || rpc.kind == RpcKind.VOTE_REQUEST;
        if (!rpc.senderId.isEmpty() && isRequest && nodes.size() < IDS_MAX) {
            ObservedNode before = nodes.putIfAbsent(rpc.senderId, rpc.from);
            String own = ids.putIfAbsent(rpc.from, rpc.senderId);
            if (before != null && !before.equals(rpc.from)) {
                // An append with the ID of another node may be passed on.
                if (rpc.kind == RpcKind.VOTE_REQUEST
                        || !ids.getOrDefault(before, "").equals(rpc.senderId)) {
                    shared.add(rpc.senderId);
                }
                if (dialectConfidence.isCalm() && own != null && !own.equals(rpc.senderId)) {
                    dialectConfidence.doubt(
                            RulePrerequisite.LEADERS,
                            rpc.from + " passes on the messages of " + before);
                }
            }
        }
    }

    private @Nullable ObservedNode named(String id) {
        return shared.contains(id) ? null : nodes.get(id);
    }

    /**
     * Returns the mark for a field that names a node, or null if the ID is unknown.
     *
     * @param isElected whether the field says which node gets a vote
     */
    @Nullable String relation(Rpc rpc, String id, boolean isElected) {
        ObservedNode meant = nodes.containsKey(id) ? named(id) : byName.get(id);
        if (meant == null) {
            return null;
        }
        return meant.equals(rpc.to) || (meant.equals(rpc.from) && !isElected)
                ? MessageFieldPredicate.ANY
                : "(another node)";
    }

    /** Returns whether a message is meant for a node that does not get it. */
    boolean isForAnother(Rpc rpc) {
        ObservedNode meant = named(rpc.receiverId);
        return meant != null && !meant.equals(rpc.to);
    }
}
