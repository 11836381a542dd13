package raft.harness.clients.zookeeper;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How a client reads. Every node answers reads from its own data, which may be old. So a client
 * that needs the newest value must first make its node catch up.
 */
enum Reads {
    /**
     * An empty transaction before the read. A majority must accept it, and the client's node
     * answers only after it has applied everything up to this transaction.
     */
    LINEARIZABLE,

    /**
     * ZooKeeper's {@code sync} before the read. The leader answers a sync without asking the other
     * nodes, so a leader that has been replaced can still cause a stale read (ZOOKEEPER-2136).
     */
    SYNC,

    /** Nothing before the read. */
    LOCAL;

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns all labels, for error messages. */
    static String labels() {
        return Arrays.stream(values()).map(Reads::label).collect(Collectors.joining("|"));
    }

    static Optional<Reads> of(String label) {
        return Arrays.stream(values()).filter(reads -> reads.label().equals(label)).findFirst();
    }
}
