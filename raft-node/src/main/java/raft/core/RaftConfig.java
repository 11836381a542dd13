package raft.core;

import java.util.List;

/**
 * Settings of the algorithm.
 *
 * @param self this node
 * @param initial the cluster's initial members. Must be the same on all of them. A node that is
 *     added later has {@link Configuration#NONE}. Ignored once the log or a snapshot holds a
 *     configuration
 * @param electionTimeoutNanos minimum time without a leader before an election starts; each wait is
 *     random, between one and two times this value
 * @param heartbeatNanos time between a leader's heartbeats; at most a third of the election timeout
 * @param leaseDriftPercent maximum difference in clock speed that leases tolerate (thesis §6.4.1);
 *     {@link #NO_LEASE} turns leases off. Must be the same on all members
 * @param seed seed of all randomness; must be a different one after each restart
 */
public record RaftConfig(
        NodeId self,
        Configuration initial,
        long electionTimeoutNanos,
        long heartbeatNanos,
        int leaseDriftPercent,
        Limits limits,
        long seed) {
    public static final int NO_LEASE = -1;

    /**
     * @param appendBytesMax maximum size of the entries in one AppendEntries (a single entry may be
     *     larger)
     * @param inflightAppendsMax maximum number of unacknowledged AppendEntries per follower
     * @param inflightBytesMax size of unacknowledged entries per follower at which the leader stops
     *     sending
     * @param uncommittedBytesMax maximum size of uncommitted entries; further commands are refused
     *     as busy
     * @param readCountMax maximum number of waiting reads; further ones are refused as busy
     * @param snapshotLogBytes the node takes a snapshot when it has applied this many bytes of
     *     entries since the last snapshot
     * @param chunkBytes maximum size of a snapshot chunk in one message
     */
    public record Limits(
            int appendBytesMax,
            int inflightAppendsMax,
            long inflightBytesMax,
            long uncommittedBytesMax,
            int readCountMax,
            long snapshotLogBytes,
            int chunkBytes) {
        /** Defaults for a local network. */
        public static final Limits DEFAULT =
                new Limits(1 << 20, 64, 16 << 20, 64L << 20, 1 << 16, 64L << 20, 1 << 20);

        public Limits {
            if (appendBytesMax < 1
                    || inflightAppendsMax < 1
                    || inflightBytesMax < 1
                    || uncommittedBytesMax < 1
                    || readCountMax < 1
                    || snapshotLogBytes < 1
                    || chunkBytes < 1) {
                throw new IllegalArgumentException("limits must be positive");
            }
        }

        public Limits withAppends(int bytesMax, int inflightCountMax) {
            return new Limits(
                    bytesMax,
                    inflightCountMax,
                    inflightBytesMax,
                    uncommittedBytesMax,
                    readCountMax,
                    snapshotLogBytes,
                    chunkBytes);
        }

        public Limits withUncommittedBytes(long bytesMax) {
            return new Limits(
                    appendBytesMax,
                    inflightAppendsMax,
                    inflightBytesMax,
                    bytesMax,
                    readCountMax,
                    snapshotLogBytes,
                    chunkBytes);
        }

        public Limits withSnapshots(long logBytes, int newChunkBytes) {
            return new Limits(
                    appendBytesMax,
                    inflightAppendsMax,
                    inflightBytesMax,
                    uncommittedBytesMax,
                    readCountMax,
                    logBytes,
                    newChunkBytes);
        }
    }

    public RaftConfig {
        if (heartbeatNanos < 1 || electionTimeoutNanos < 3 * heartbeatNanos) {
            throw new IllegalArgumentException(
                    "the election timeout must be at least three heartbeats, got "
                            + electionTimeoutNanos
                            + " ns and "
                            + heartbeatNanos
                            + " ns");
        }
        if (leaseDriftPercent < NO_LEASE) {
            throw new IllegalArgumentException("invalid clock drift: " + leaseDriftPercent + " %");
        }
    }

    /** Defaults for a local network: 500 ms election timeout, 100 ms heartbeats, no leases. */
    public static RaftConfig defaults(NodeId self, List<NodeId> voters, long seed) {
        return new RaftConfig(
                self,
                Configuration.ofVoters(voters),
                500_000_000L,
                100_000_000L,
                NO_LEASE,
                Limits.DEFAULT,
                seed);
    }

    public RaftConfig withLimits(Limits other) {
        return new RaftConfig(
                self,
                initial,
                electionTimeoutNanos,
                heartbeatNanos,
                leaseDriftPercent,
                other,
                seed);
    }

    public RaftConfig withInitial(Configuration other) {
        return new RaftConfig(
                self, other, electionTimeoutNanos, heartbeatNanos, leaseDriftPercent, limits, seed);
    }

    public RaftConfig withLease(int driftPercent) {
        return new RaftConfig(
                self, initial, electionTimeoutNanos, heartbeatNanos, driftPercent, limits, seed);
    }
}
