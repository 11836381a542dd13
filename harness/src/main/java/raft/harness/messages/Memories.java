package raft.harness.messages;

import java.util.HashSet;
import java.util.Set;

/** Knows which nodes must remember what they said before a restart. */
final class Memories {
    private final Set<ObservedNode> forgetful = new HashSet<>();

    void mayForget(ObservedNode node) {
        forgetful.add(node);
    }

    /** Returns whether a node must have known the one message when it wrote the other. */
    boolean bind(Said one, Said other) {
        ObservedNode node = one.from;
        return !forgetful.contains(node) || (one.life == node.life && other.life == node.life);
    }

    /** Returns whether a node has surely restarted between two of its messages. */
    static boolean restartedBetween(Said earlier, Said later) {
        return later.life > earlier.lifeWhenSeen;
    }

    static String killed(Said earlier, Said later) {
        return restartedBetween(earlier, later) ? ", was killed" : "";
    }
}
