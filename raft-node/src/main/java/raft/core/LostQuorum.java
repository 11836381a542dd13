package raft.core;

import raft.base.Bytes;

import java.util.List;

/**
 * Recovery after a majority of the voters is lost for good. An operator runs it on a stopped node.
 *
 * <p>Raft's guarantees do not hold here. Entries that this node does not have are lost, and all
 * entries in this node's log count as committed, even if they never were.
 *
 * <p>The node becomes the only voter. It starts a new term, votes for itself and appends an entry
 * of kind {@link Entry.Kind#RECOVERY} to its log. Nodes that are added later learn from this entry
 * what happened. This class does not stop the lost nodes from rejoining with their old data. To
 * keep them out, give the cluster a new id.
 */
public final class LostQuorum {
    private LostQuorum() {}

    /**
     * Returns the latest configuration in a stopped node's log, committed or not.
     *
     * @param initial the members that the cluster began with
     */
    public static Configuration members(Configuration initial, Recovered found) {
        return Membership.recovered(initial, found).latest();
    }

    /** Returns the term in which the node continues. */
    public static long nextTerm(Recovered found) {
        return found.hardState().term() + 1;
    }

    /** Returns the records to append to the node's log, as one batch. */
    public static List<LogWrite> writes(Recovered found, Configuration.Member only) {
        if (!only.voter()) {
            throw new IllegalArgumentException(only.id() + " must be a voter");
        }
        long term = nextTerm(found);
        long index = found.baseIndex() + found.entries().size() + 1;
        Bytes members = new Configuration(List.of(only)).encode();
        return List.of(
                new LogWrite.HardState(term, only.id()),
                new LogWrite.Append(List.of(new Entry(index, term, Entry.Kind.RECOVERY, members))));
    }
}
