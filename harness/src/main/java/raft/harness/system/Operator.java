package raft.harness.system;

import java.io.IOException;
import java.util.List;

/**
 * The administrative requests of a store: change its members, and transfer leadership. Nodes are
 * named as in {@link Placement}. A request may block for a few seconds. After an IOException its
 * outcome is unknown, and the lab may repeat it.
 */
public interface Operator {
    /** Whether {@link #members}, {@link #add} and {@link #remove} work. */
    default boolean changesMembers() {
        return false;
    }

    /** Whether {@link #transfer} works. */
    default boolean transfersLeadership() {
        return false;
    }

    /** Whether {@link #maintain} works. */
    default boolean maintains() {
        return false;
    }

    /**
     * Whether a removed node must lose its files before it is added again. The lab then leaves the
     * file {@code .joins} in the node's data folder, so that the node does not found a new cluster.
     */
    default boolean rejoinsEmpty() {
        return false;
    }

    /**
     * Whether a node that has lost its files must run before it can be added, because it must catch
     * up first. Otherwise the lab starts it once it is a member.
     */
    default boolean rejoinsRunning() {
        return false;
    }

    /** Whether a node may exit because it was removed. Otherwise such an exit is a crash. */
    default boolean mayEndWhenRemoved() {
        return true;
    }

    /** Returns why the lab must not remove one of these members, or "" if it may. */
    default String whyItMustStay(String node, List<String> members) {
        return members.size() < 2 ? node + " is the last member" : "";
    }

    /** Returns the members as the node {@code via} knows them. */
    default List<String> members(String via) throws IOException {
        throw new IOException("not supported");
    }

    /** Asks the node {@code via} to add a node that was removed. */
    default void add(String via, String node) throws IOException {
        throw new IOException("not supported");
    }

    default void remove(String via, String node) throws IOException {
        throw new IOException("not supported");
    }

    default void transfer(String leader, String to) throws IOException {
        throw new IOException("not supported");
    }

    /**
     * Lets a node do the store's own maintenance, such as a compaction or a snapshot. It must
     * change no value.
     */
    default void maintain(String node) throws IOException {
        throw new IOException("not supported");
    }
}
