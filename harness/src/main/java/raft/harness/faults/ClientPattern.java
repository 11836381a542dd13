package raft.harness.faults;

import java.util.Locale;

/** The requests that a fault adds to the workload. */
public enum ClientPattern {
    USUAL,
    /**
     * When the fault starts or ends, and at each new leader meanwhile: read the newest key at every
     * node, write at the leader, and read that key at every node.
     */
    PROBE,
    /** While the fault lasts, several clients write at the leader without a pause. */
    BURST;

    /** The name in plans. */
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    static ClientPattern ofLabel(String label) {
        for (ClientPattern pattern : values()) {
            if (pattern.label().equals(label)) {
                return pattern;
            }
        }
        throw new IllegalArgumentException(
                "\"clients\" cannot be '" + label + "'; choose from usual, probe and burst");
    }
}
