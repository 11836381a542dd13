package raft.harness.judge;

import com.google.common.collect.Sets;

import raft.harness.faults.FaultAction;

import java.util.HashSet;
import java.util.Set;

/**
 * The nodes from which a run may not demand progress. A removed node need not serve. Neither does
 * one with damaged files, or one whose disk has failed, until its next start.
 */
public final class ExcusedNodes {
    private ExcusedNodes() {}

    /**
     * Returns whether the other nodes were a majority of a stuck cluster, whoever its members are.
     */
    public static boolean leaveMajority(RunRecord record) {
        Set<String> excused = of(record);
        return excused.isEmpty()
                || 2 * Sets.union(excused, Set.copyOf(record.stuckWithout)).size()
                        < record.lastStatus().size();
    }

    /**
     * @param hasNonVoters if so, any excused node may be a voter that the others need
     */
    public static boolean leaveMajority(RunRecord record, boolean hasNonVoters) {
        return hasNonVoters ? of(record).isEmpty() : leaveMajority(record);
    }

    public static Set<String> of(RunRecord record) {
        Set<String> leaving = new HashSet<>();
        Set<String> unsynced = new HashSet<>();
        Set<String> removed = new HashSet<>();

        for (RunRecord.FaultRecord fault : record.faults()) {
            FaultAction action = fault.resolved.action();
            removed.addAll(action.nodesThatLeave());
            if (fault.mayLast()) {
                leaving.addAll(action.nodesThatLeave());
            }
            if (action instanceof FaultAction.LogDamage damage && !fault.wasSkipped()) {
                leaving.addAll(damage.nodes());
            }
            if (action instanceof FaultAction.FailedSync failed && !fault.wasSkipped()) {
                unsynced.addAll(failed.nodes());
            } else if (action instanceof FaultAction.FailedWrites failed && !fault.wasSkipped()) {
                unsynced.addAll(failed.nodes());
            } else if (action instanceof FaultAction.Kill kill && fault.wasHealed()) {
                unsynced.removeAll(kill.nodes());
            }
        }
        boolean lacksMember =
                record.faults().stream()
                        .anyMatch(fault ->
                                fault.mayLast() && fault.resolved.action().mayChangeMembers());
        // A node may end whenever it reads its own removal in the log. While one is removed, the
        // others may need any node that is down.
        record.lastStatus().stream()
                .filter(node -> !node.reachable() && (lacksMember || removed.contains(node.node())))
                .forEach(node -> leaving.add(node.node()));
        return Sets.union(leaving, unsynced);
    }
}
