package raft.harness.plan.episodes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * The shape of most bugs in mature Rafts: an operation begins, and is interrupted at one of its
 * phases. Then another node leads, and the clients probe. {@link OutlinePlanner} has the faults.
 */
record Outline(RaftOperation operation, Phase phase, Interruption interruption, Victim victim) {
    /** Who is hit. All other nodes are alike, so they need no outlines of their own. */
    enum Victim {
        LEADER,
        /** The node that the operation is about, or else a follower. */
        PEER
    }

    /** Returns the outlines of an operation that a cluster can play, the most promising first. */
    static List<Outline> of(RaftOperation operation, ClusterCapabilities cluster) {
        List<Outline> all = new ArrayList<>();
        for (Victim victim : Victim.values()) {
            for (Interruption interruption : Interruption.values()) {
                for (Phase phase : operation.phases) {
                    all.add(new Outline(operation, phase, interruption, victim));
                }
            }
        }
        int size = cluster.members().size();
        return all.stream()
                .filter(one -> one.isPossibleOn(cluster) && one.isDistinct(size))
                .sorted(
                        Comparator.comparingInt(
                                one -> one.interruptionRank(size) + one.phaseRank()))
                .toList();
    }

    private boolean isPossibleOn(ClusterCapabilities cluster) {
        boolean hasMessages = cluster.hearsRaft() && cluster.members().size() > 1;
        return operation.isPossibleOn(cluster)
                && interruption.isPossibleOn(cluster)
                && (phase.cue == null || hasMessages);
    }

    /** Returns false if it can have no effect, or only that of another outline. */
    private boolean isDistinct(int size) {
        if (operation == RaftOperation.READ) {
            return victim == Victim.LEADER
                    && !interruption.restarts()
                    && interruption != Interruption.REGROUP
                    && (phase == Phase.ANSWERS_HELD) == (interruption == Interruption.MUTE);
        }
        if (operation == RaftOperation.CATCH_UP) {
            return victim == Victim.LEADER
                    && Set.of(Interruption.SPLIT, Interruption.ISOLATE, Interruption.CRASH)
                            .contains(interruption);
        }
        if (phase == Phase.UNSENT) {
            return victim == Victim.LEADER
                    && interruption.cutsLinks()
                    && interruption != Interruption.MUTE;
        }
        if (operation == RaftOperation.REMOVE_LEADER) {
            return (victim == Victim.PEER) == interruption.restarts();
        }
        return victim == Victim.LEADER
                || (size > 1 && (interruption.restarts() || interruption == Interruption.ISOLATE));
    }

    /**
     * Two things are at stake in each operation: the leader's quorum, and what its peer has saved.
     * So each size has cuts that leave the leader just short of a quorum, and those come first,
     * together with a crash of the peer.
     */
    private int interruptionRank(int size) {
        if (victim == Victim.PEER) {
            return switch (interruption) {
                case CRASH -> 0;
                case FAILED_SYNC -> operation == RaftOperation.WRITE ? 0 : 3;
                default -> 3;
            };
        }
        return switch (interruption) {
            case SPLIT -> 0;
            case REGROUP -> size >= 4 ? 0 : 2;
            case ISOLATE -> size == 3 ? 0 : 2;
            case MUTE -> size == 2 ? 0 : 1;
            case CRASH -> 2;
            case FAILED_SYNC, PAUSE -> 3;
        };
    }

    /**
     * A restart comes late, when most is promised. A leader alone keeps most to itself if it is hit
     * early. The other faults come just before the end, when the nodes disagree most.
     */
    private int phaseRank() {
        List<Phase> phases = operation.phases;
        return switch (interruption) {
            case CRASH, FAILED_SYNC -> phases.reversed().indexOf(phase);
            case ISOLATE, REGROUP -> phases.indexOf(phase);
            case SPLIT, MUTE, PAUSE ->
                    phase == Phase.DONE
                            ? phases.size() - 1
                            : phases.reversed().stream()
                                    .filter(one -> one != Phase.DONE)
                                    .toList()
                                    .indexOf(phase);
        };
    }
}
