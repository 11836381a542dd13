package raft.peer;

import org.jspecify.annotations.Nullable;

import raft.core.NodeId;

/** The first frame that each side of a connection between nodes sends. */
public sealed interface Handshake {
    /** Must be increased whenever the meaning of any frame changes. */
    int PROTOCOL_VERSION = 2;

    /**
     * Introduces a node. The node that connects sends its Hello first. The other node answers with
     * a Hello or with {@link Goodbye}.
     *
     * @param clusterId 1 to 64 bytes of ASCII
     * @param bootId random number, a new one at every start of the process
     * @param dataId random number that identifies the data directory. A node that returns with a
     *     different number may have forgotten its votes and acknowledgements
     * @param address where the node listens for other nodes, HOST:PORT. The receiver needs this
     *     address to answer if the sender is not yet a member in the receiver's log
     */
    record Hello(
            int version, String clusterId, NodeId nodeId, long bootId, long dataId, String address)
            implements Handshake {
        /** Returns a copy with another address. */
        public Hello at(String newAddress) {
            return new Hello(version, clusterId, nodeId, bootId, dataId, newAddress);
        }
    }

    /**
     * The connection is refused and closed.
     *
     * @param reason one sentence, at most 512 bytes
     */
    record Goodbye(String reason) implements Handshake {}

    /**
     * Returns why {@code mine} must not talk to {@code theirs}, or null if it may.
     *
     * @param expected node that this side wanted to connect to; null for an incoming connection
     */
    static @Nullable String mismatch(Hello mine, Hello theirs, @Nullable NodeId expected) {
        if (theirs.version != mine.version) {
            return "node "
                    + theirs.nodeId
                    + " speaks version "
                    + theirs.version
                    + " of the peer protocol, node "
                    + mine.nodeId
                    + " version "
                    + mine.version;
        }
        if (!theirs.clusterId.equals(mine.clusterId)) {
            return "node "
                    + theirs.nodeId
                    + " belongs to cluster "
                    + theirs.clusterId
                    + ", node "
                    + mine.nodeId
                    + " to cluster "
                    + mine.clusterId;
        }
        if (theirs.nodeId.equals(mine.nodeId)) {
            return "both sides of the connection are node " + mine.nodeId;
        }
        if (expected != null && !theirs.nodeId.equals(expected)) {
            return "node " + theirs.nodeId + " answers at the address of node " + expected;
        }
        return null;
    }
}
