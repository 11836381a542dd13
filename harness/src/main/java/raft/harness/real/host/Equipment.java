package raft.harness.real.host;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;

/**
 * How to prepare real nodes for faults.
 *
 * @param files a pattern for the files that faults may damage; "" to choose among those that a node
 *     wrote
 * @param shutdownMillis how long a node may take to end after SIGTERM
 */
public record Equipment(
        Needs needs,
        String files,
        long shutdownMillis,
        Eavesdropper eavesdropper,
        ScaledClock clock) {
    public static final long SHUTDOWN_MILLIS = 10_000;

    public static final Equipment NONE = new Equipment(Needs.NONE, "");

    public Equipment(Needs needs, String files) {
        this(needs, files, SHUTDOWN_MILLIS);
    }

    public Equipment(Needs needs, String files, long shutdownMillis) {
        this(needs, files, shutdownMillis, Eavesdropper.NONE, ScaledClock.TRUE);
    }

    public Equipment with(Eavesdropper other, ScaledClock otherClock) {
        return new Equipment(needs, files, shutdownMillis, other, otherClock);
    }
}
