package raft.harness.traffic.messages;

import java.util.HashSet;
import java.util.Set;

/**
 * Tracks which nodes must still know after a restart what they said before it, and which may have
 * lost that state.
 */
final class NodesAllowedToLoseState {
    private final Set<ObservedNode> forgetful = new HashSet<>();

    void mayForget(ObservedNode node) {
        forgetful.add(node);
    }

    /** Returns whether a node must have known the one message when it wrote the other. */
    boolean bind(Rpc one, Rpc other) {
        int life = Math.max(one.lifeWhenSeen, other.lifeWhenSeen);
        return !forgetful.contains(one.from) || (one.life == life && other.life == life);
    }

    /** Returns whether a node has surely restarted between two of its messages. */
    static boolean restartedBetween(Rpc earlier, Rpc later) {
        return later.life > earlier.lifeWhenSeen;
    }

    static String killed(Rpc earlier, Rpc later) {
        return restartedBetween(earlier, later) ? ", restarted" : "";
    }
}
