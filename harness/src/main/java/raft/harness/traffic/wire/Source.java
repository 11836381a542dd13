package raft.harness.traffic.wire;

import raft.harness.traffic.messages.ObservedNode;

/** Where the packets of a cluster come from. */
sealed interface Source extends AutoCloseable permits Taps, Relay {
    /** Arranges an action between the packets that were sent before this call and those after. */
    void now(ObservedNode node, Runnable action);

    /** Waits until all packets so far have been read. */
    void catchUp();

    /** Returns false after {@link #giveUp}. */
    boolean isReading();

    /** Stops reading the packets. What they have shown so far stays valid. */
    void giveUp(String why);

    @Override
    void close();
}
