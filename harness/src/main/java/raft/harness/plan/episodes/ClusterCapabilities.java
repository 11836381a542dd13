package raft.harness.plan.episodes;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultKind;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The cluster for which episodes are planned.
 *
 * @param faults the kinds that they may use
 * @param electionMillis see {@link FaultPlan#electionMillis}; 0 if it was not measured
 * @param hearsRaft whether faults can wait for messages
 * @param knowsLeader whether faults can aim at the leader
 * @param hasPreVote whether a node asks the others before it becomes a candidate
 */
public record ClusterCapabilities(
        List<String> members,
        Set<FaultKind> faults,
        long electionMillis,
        boolean hearsRaft,
        boolean knowsLeader,
        boolean hasPreVote) {

    public ClusterCapabilities(
            List<String> members,
            Set<FaultKind> faults,
            long electionMillis,
            boolean hearsRaft,
            boolean knowsLeader) {
        this(members, faults, electionMillis, hearsRaft, knowsLeader, false);
    }

    public ClusterCapabilities {
        faults = Sets.newEnumSet(faults, FaultKind.class);
        faults.removeIf(kind -> members.size() == 1 && kind.needsSeveralNodes());
        // In a paced plan, its stall is a violation, and only a Raft must not stall.
        // A store that can transfer leadership counts as one.
        if (electionMillis > 0 && !hearsRaft && !faults.contains(FaultKind.RAFT_ASK_TRANSFER)) {
            faults.remove(FaultKind.PARTITION_BARE_MAJORITY);
        }
    }

    /** A run in virtual time skips the waits for messages that it cannot read. */
    public static ClusterCapabilities inVirtualTime(List<String> members, Set<FaultKind> faults) {
        return new ClusterCapabilities(members, faults, 0, true, true);
    }

    /** Leaves out some kinds of faults, unless none would remain. */
    public ClusterCapabilities without(Predicate<FaultKind> unwanted) {
        Set<FaultKind> left = Sets.filter(faults, kind -> !unwanted.test(kind));
        return left.isEmpty() ? this : within(left);
    }

    public ClusterCapabilities within(Set<FaultKind> allowed) {
        return new ClusterCapabilities(
                members,
                Sets.intersection(faults, allowed),
                electionMillis,
                hearsRaft,
                knowsLeader,
                hasPreVote);
    }

    boolean cutsPower() {
        return faults.contains(FaultKind.DISK_LOST_WRITES);
    }

    public boolean changesMembers() {
        return faults.contains(FaultKind.MEMBERSHIP_ASK_REMOVE);
    }

    boolean isPaced() {
        return electionMillis > 0;
    }
}
