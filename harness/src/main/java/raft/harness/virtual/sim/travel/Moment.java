package raft.harness.virtual.sim.travel;

import raft.harness.virtual.sim.Steppable.Occurrence;

import java.util.List;

/**
 * One event of a simulated run, and what it changed.
 *
 * @param number the event's number, from 1
 * @param changes what changed in the nodes
 */
public record Moment(long number, Occurrence occurrence, List<Change> changes) {
    public Moment {
        changes = List.copyOf(changes);
    }

    /** Returns whether this event started {@code node} after it was down. */
    public boolean restarts(String node) {
        return changes.contains(new Change(node, "state", "down", "up"));
    }

    /**
     * A change of one visible part of a node's state.
     *
     * @param field one of {@link NodeFields#ALL}
     */
    public record Change(String node, String field, String before, String after) {
        @Override
        public String toString() {
            return node + "." + field + ": " + before + " -> " + after;
        }
    }
}
