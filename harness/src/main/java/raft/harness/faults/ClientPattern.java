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
    BURST,

    /**
     * Like {@link #PROBE}, but the write comes first. A node that confirms one batch of reads at a
     * time is then free for those that can be stale.
     */
    READ_BACK,

    /** When the fault starts: read keys of all ages at the leader. */
    AUDIT,

    /** The clients send nothing while the fault lasts, and until all members hold the same data. */
    REST;

    /** The name in plans. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static ClientPattern ofLabel(String label) {
        for (ClientPattern pattern : values()) {
            if (pattern.label().equals(label)) {
                return pattern;
            }
        }
        throw new IllegalArgumentException(
                "\"clients\" cannot be '"
                        + label
                        + "'; choose from usual, probe, read-back, burst, audit and rest");
    }
}
