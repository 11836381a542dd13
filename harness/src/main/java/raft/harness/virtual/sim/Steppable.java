package raft.harness.virtual.sim;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.LogWindow;

import java.util.List;
import java.util.function.LongFunction;

/**
 * A simulated cluster that can be inspected and changed between two events. Time travel is built on
 * it. Each node is either our own Raft node or a user's program. The cluster is deterministic:
 * repeating the calls at the same points repeats the run.
 */
public interface Steppable extends SimulatedCluster {
    /** Kinds of events. The kind determines how a user can change a pending one. */
    enum Sort {
        MESSAGE,
        TIMER,
        DISK,
        CLIENT,
        FAULT,
        OTHER
    }

    /**
     * An event that is pending or has just happened.
     *
     * @param sequence its number among all events ever scheduled; it stays the same when a run is
     *     repeated
     * @param timeNanos when it happens, in virtual time
     * @param node where it happens; null if it does not concern a single node
     * @param from the sender if this is a message, otherwise null
     * @param cause the event that caused this one, as its position in the order of execution (from
     *     1); 0 if no event caused it
     * @param what description in words
     * @param content for a message between nodes, its type and fields; otherwise ""
     * @param errand marks the events that need a treatment of their own
     * @param process the client process that {@code what} names; null if it names none
     */
    record Occurrence(
            long sequence,
            long timeNanos,
            Sort sort,
            @Nullable String node,
            @Nullable String from,
            long cause,
            String what,
            String content,
            Errand errand,
            @Nullable Long process) {
        /** Returns the part of a description that names a client's process. */
        public static String ofProcess(long process) {
            return " of process " + process;
        }

        /** Returns the description with a client's name, which only the history can tell. */
        public String what(LongFunction<String> clientNames) {
            return process == null
                    ? what
                    : what.replace(ofProcess(process), " of client " + clientNames.apply(process));
        }
    }

    /** What an event is for. */
    enum Errand {
        /** A leader asks another node to take over. */
        HANDOVER,
        CLIENT_TIMEOUT,
        OTHER
    }

    /**
     * The current state of one node.
     *
     * @param state "up", "down" or "paused"
     * @param role the Raft role; "" while our own node is down
     * @param votedFor the node's vote in this term; null if it has not voted
     * @param leader the node that this node considers the leader
     * @param voters voters in the node's active configuration
     * @param learners learners in the same configuration
     * @param firstIndex index of the first entry that is still in the log
     * @param snapshotIndex index of the newest snapshot, 0 if there is none
     * @param configurationIndex log index of the active configuration, 0 for the initial one
     */
    record NodeView(
            String node,
            String state,
            String role,
            long term,
            @Nullable String votedFor,
            @Nullable String leader,
            long commitIndex,
            long appliedIndex,
            long durableIndex,
            long lastIndex,
            long lastTerm,
            long firstIndex,
            long snapshotIndex,
            List<String> voters,
            List<String> learners,
            long configurationIndex) {}

    /** Returns all nodes, sorted: the initial members, and those that were added later. */
    default List<String> everyNode() {
        return nodes();
    }

    /** Returns when the next event happens; Long.MAX_VALUE if there is none. */
    long nextNanos();

    /**
     * Runs exactly one event, if one is due by {@code deadlineNanos} and the run has had no
     * violation.
     *
     * @return the event, or null if none happened; the clock does not move in that case
     */
    @Nullable Occurrence step(long deadlineNanos);

    /**
     * Runs events until their total number since the start reaches {@code eventCount}. It stops
     * early if there are no more events or the run has a violation. This is faster than {@link
     * #step}, because events are not described.
     *
     * @return whether the number was reached
     */
    boolean runTo(long eventCount);

    /** Returns all pending events, earliest first. */
    List<Occurrence> pending();

    /**
     * Returns the current state of a node. While our own node is down, this is the state on its
     * disk.
     */
    NodeView view(String node);

    /**
     * Returns a part of a node's log. While our own node is down, the entries come from its disk.
     */
    LogWindow log(String node, long fromIndex, int count);

    /** Returns what a program has printed on standard error so far; null for our own node. */
    default @Nullable String stderr(String node) {
        return null;
    }

    /**
     * Runs a pending event now instead of later. For a timer, the node's clock jumps forward to the
     * timer's deadline.
     *
     * @return false if there is no pending event with this sequence number
     */
    boolean hasten(long sequence);

    /** Removes a pending message. Returns false if there is no such message. */
    boolean drop(long sequence);

    /**
     * Delivers a pending message a second time, a little later. Returns false if there is no such
     * message.
     */
    boolean duplicate(long sequence);

    /** Delays a pending event. Returns false if there is no such event. */
    boolean delay(long sequence, long nanos);

    /**
     * Makes a pending fsync fail. The node stops, and its unsynced data may be lost.
     *
     * @param faultId id for the new fault; the node stays down until this fault is healed
     */
    boolean failSync(long sequence, long faultId);
}
