package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultKind;

import java.util.List;

/**
 * What a Raft does in several phases. Most operations have a peer: the node that they are about.
 */
@SuppressWarnings("ImmutableEnumChecker") // The lists are immutable.
enum RaftOperation {
    READ(3, FaultKind.PACKETS_LATE_IN, Phase.ANSWERS_HELD, Phase.DONE),
    /** An old leader returns, and its stale tail is overwritten. */
    REPAIR(3, FaultKind.PARTITION_ONE, Phase.REJECTED, Phase.DONE),
    ELECTION(3, FaultKind.PARTITION_ONE, Phase.CANDIDACY, Phase.VOTED, Phase.ELECTED),
    WRITE(1, null, Phase.ENTRIES_SENT, Phase.ACKNOWLEDGED, Phase.DONE),
    SNAPSHOT(3, FaultKind.PARTITION_ONE, Phase.SNAPSHOT_SENT, Phase.SNAPSHOT_ANSWERED, Phase.DONE),
    /** An old leader with a stale tail gets a snapshot. */
    SNAPSHOT_OVER_TAIL(3, FaultKind.PARTITION_ONE, Phase.SNAPSHOT_SENT, Phase.DONE),
    /** Two nodes return that have missed different parts of the log. */
    CATCH_UP(5, FaultKind.PARTITION_ONE, Phase.DONE),
    TRANSFER(3, FaultKind.RAFT_ASK_TRANSFER, Phase.UNSENT, Phase.FIRST_ROUND, Phase.SECOND_ROUND),
    REMOVE_LEADER(
            2,
            FaultKind.MEMBERSHIP_ASK_REMOVE,
            Phase.UNSENT,
            Phase.FIRST_ROUND,
            Phase.SECOND_ROUND,
            Phase.DONE),
    REMOVE_FOLLOWER(
            2,
            FaultKind.MEMBERSHIP_ASK_REMOVE,
            Phase.UNSENT,
            Phase.FIRST_ROUND,
            Phase.SECOND_ROUND,
            Phase.DONE),
    /** The second removal is asked for while the first is open. */
    REMOVE_TWO(3, FaultKind.MEMBERSHIP_ASK_REMOVE, Phase.UNSENT, Phase.FIRST_ROUND),
    ADD(3, FaultKind.MEMBERSHIP_ASK_ADD, Phase.FIRST_ROUND, Phase.SECOND_ROUND, Phase.DONE);

    /** In the order in which they happen. */
    final List<Phase> phases;

    private final int nodesMin;
    private final @Nullable FaultKind cause;

    RaftOperation(int nodesMin, @Nullable FaultKind cause, Phase... phases) {
        this.nodesMin = nodesMin;
        this.cause = cause;
        this.phases = List.of(phases);
    }

    boolean isPossibleOn(ClusterCapabilities cluster) {
        int size = cluster.members().size();
        return size >= nodesMin
                && (size == 1 || cluster.knowsLeader())
                && (cause == null || cluster.faults().contains(cause));
    }

    boolean changesMembers() {
        return cause != null && cause.family() == FaultKind.Family.MEMBERSHIP;
    }

    boolean isAdministrative() {
        return changesMembers() || this == TRANSFER;
    }

    /** One that needs another operation first takes twice as long, and gets half the turns. */
    int length() {
        return this == REMOVE_TWO || this == ADD || this == SNAPSHOT_OVER_TAIL ? 2 : 1;
    }

    boolean needsSnapshot() {
        return this == SNAPSHOT || this == SNAPSHOT_OVER_TAIL;
    }
}
