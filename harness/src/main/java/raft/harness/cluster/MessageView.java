package raft.harness.cluster;

import java.util.Set;

/** What the lab knows so far from the messages between the nodes of a cluster. */
public interface MessageView {
    /** For a cluster whose messages the lab does not read. */
    MessageView NONE = new MessageView() {};

    /** This is cheap enough to be called after each fault. */
    default MessageProgress progress() {
        return MessageProgress.NONE;
    }

    /**
     * Returns whether the lab knows Raft's messages when it carries them, so that {@link
     * Cluster#await} works.
     */
    default boolean hearsRaft() {
        return false;
    }

    /** Returns whether a node has sent {@link raft.harness.faults.Cue#PRE_VOTE}. */
    default boolean hasHeardPreVote() {
        return false;
    }

    /**
     * Returns whether the statuses come from messages, which need not show a follower's commits.
     */
    default boolean showsRoles() {
        return false;
    }

    /**
     * Returns whether a correct Raft could be without writes now: a leader is still repairing a
     * log, or the lab is late with their packets.
     */
    default boolean mayRightlyStall() {
        return false;
    }

    /** Returns whether a majority of the nodes may be no majority of the voters. */
    default boolean mayHaveOtherVoters() {
        return false;
    }

    /** Returns whether some node has never taken part in an election. */
    default boolean hasNonVoters() {
        return false;
    }

    /**
     * Returns whether these nodes owe service, although the members may have changed: all are known
     * to vote, or one of them does not take its leader's committed entries.
     *
     * @param connected a majority of all nodes, which has stalled
     */
    default boolean mustServeAfterChange(Set<String> connected) {
        return false;
    }
}
