package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;

import java.util.List;
import java.util.Set;

/**
 * A fault that interrupts a {@link RaftOperation}, such as a partition or a crash. It knows the
 * operation only through its {@link InterruptedOperationFaultIds}.
 *
 * <p>Two things are at stake in each operation: the leader's quorum, and what its peer has saved.
 * So each cluster size has partitions that leave the leader just short of a quorum. Those are tried
 * first (rank 0), together with a crash of the peer.
 */
abstract class OperationInterruption {
    static final int LAST_RANK = 3;

    /** What an interruption does to its victim. */
    enum Effect {
        /** It keeps running, but no message passes between it and the majority. */
        CUTS_OFF,
        /** Its messages are lost, but it still gets those of the others. */
        LETS_ANSWERS_IN,
        /** A leader may still take itself for one when its successor has written. */
        HIDES_SUCCESSOR,
        /** It makes a difference for a follower too. */
        DISTURBS_PEER,
        RESTARTS,
        /** It forgets at once what it has not saved. */
        LOSES_MEMORY,
        FAILS_SYNC,
        CHANGES_MEMBERS
    }

    final int nodesMin;
    final Set<Effect> effects;
    final FaultKind kind;

    OperationInterruption(int nodesMin, FaultKind kind, Effect... effects) {
        this.nodesMin = nodesMin;
        this.kind = kind;
        this.effects = Set.of(effects);
    }

    /** Returns the fault without which it is impossible. */
    FaultKind kind(ClusterCapabilities cluster) {
        return kind;
    }

    /** Hits the victim, lets the cluster react, and heals its own faults and the straggler. */
    abstract void interrupt(InterruptedOperationFaultIds faults);

    /** Returns false for a phase or a victim at which it is pointless. */
    boolean fits(InterruptedOperation interruptedOperation) {
        return true;
    }

    @Override
    public String toString() {
        return getClass().getSimpleName();
    }

    int leaderRank(int size) {
        return LAST_RANK;
    }

    int peerRank(RaftOperation operation) {
        return LAST_RANK;
    }

    /**
     * Sorts the phases of an operation, the most promising first. A node that is hit early keeps
     * most to itself.
     */
    List<OperationPhase> byPromise(List<OperationPhase> phases) {
        return phases;
    }
}
