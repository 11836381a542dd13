package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;

/** What breaks an operation off. */
enum Interruption {
    /** A partition into halves, with the victim in the smaller one. */
    SPLIT(4, FaultKind.PARTITION_HALVES),
    /**
     * The leader is cut off until it has a successor. It then gets the nodes that the successor has
     * not reached yet, so that it can lead again.
     */
    REGROUP(3, FaultKind.PARTITION_HALVES),
    ISOLATE(2, FaultKind.PARTITION_ONE),
    /** The leader still gets answers, so it commits what nobody else knows to be committed. */
    MUTE(2, FaultKind.PARTITION_LEADER_MUTE),
    /** A power loss if the cluster can have one, and otherwise a kill. */
    CRASH(1, FaultKind.KILL_ONE),
    /** One sync fails, and the node is restarted soon after. */
    FAILED_SYNC(1, FaultKind.DISK_SYNC_FAILS_ONCE),
    PAUSE(2, FaultKind.PAUSE_ONE);

    final FaultKind kind;
    private final int nodesMin;

    Interruption(int nodesMin, FaultKind kind) {
        this.nodesMin = nodesMin;
        this.kind = kind;
    }

    boolean isPossibleOn(ClusterCapabilities cluster) {
        return cluster.members().size() >= nodesMin
                && (cluster.faults().contains(kind) || (this == CRASH && cluster.cutsPower()));
    }

    boolean cutsLinks() {
        return kind.family() == FaultKind.Family.PARTITION;
    }

    boolean restarts() {
        return this == CRASH || this == FAILED_SYNC;
    }
}
