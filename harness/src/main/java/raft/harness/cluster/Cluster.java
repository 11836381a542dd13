package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A cluster of the system under test. Only one thread may call it. No method blocks except {@link
 * #poll}, {@link #healAll} and {@link #close}. A simulated cluster advances its virtual time in
 * {@code poll}.
 */
public interface Cluster extends AutoCloseable {
    /** "docker", "sim", or "bin" for the user's programs. */
    String kind();

    /** Version of the system under test, or "" if unknown. */
    default String version() {
        return "";
    }

    /** The members' names, sorted. */
    List<String> nodes();

    /** Spare nodes, sorted. They run beside the members, and membership faults can add them. */
    default List<String> spares() {
        return List.of();
    }

    /** The run's only clock. It is monotonic and starts near 0. */
    long nowNanos();

    /**
     * The wall clock that the nodes use in their logs, in milliseconds since 1970. A simulated
     * cluster returns virtual time.
     */
    default long utcMillis() {
        return System.currentTimeMillis();
    }

    /**
     * The kinds of fault that this cluster does not support, each with a short reason such as "not
     * supported by this kernel". If one is injected anyway, it is skipped.
     */
    default Map<FaultKind, String> impossible() {
        return Map.of();
    }

    /**
     * Returns "" if {@link #observe} can find the leader, otherwise a short sentence that says why
     * it cannot. In that case, no fault can target the leader.
     */
    default String whyNoLeader() {
        return "";
    }

    /**
     * Returns whether the nodes may need many seconds for their first write on a busy machine. The
     * first fault then waits for that write.
     */
    default boolean startsSlowly() {
        return false;
    }

    /**
     * Returns whether the cluster must accept a write after each fault, before the next fault
     * begins. Without this rule, the next fault could get a stuck cluster going again and hide the
     * bug.
     */
    default boolean mustRecover() {
        return false;
    }

    /**
     * Returns how long the started nodes needed until they accepted a first write, or -1 if that is
     * unknown.
     */
    default long firstWriteMillis() {
        return -1;
    }

    /** Returns how long it may take to restart all nodes one by one, or 0 if that is quick. */
    default long longestRestartMillis() {
        return 0;
    }

    /** Returns whether the lab's own code decides what a client's timeout means. */
    default boolean handlesTimeouts() {
        return false;
    }

    /**
     * Returns whether the statuses come from messages, which need not show a follower's commits.
     */
    default boolean infersStatuses() {
        return false;
    }

    default ClientSide clientSide() {
        return ClientSide.NONE;
    }

    /** Returns how many times faster than the true time {@link #nowNanos} passes for real nodes. */
    default int speed() {
        return 1;
    }

    /** Returns why the nodes cannot follow an adjustable {@link ScaledClock}, or "". */
    default String whyNotFast() {
        return "";
    }

    /** This is cheap enough to be called after each fault. */
    default MessageProgress messageProgress() {
        return MessageProgress.NONE;
    }

    /**
     * Returns whether the lab knows Raft's messages when it carries them, so that {@link #await}
     * works.
     */
    default boolean hearsRaft() {
        return false;
    }

    /**
     * Returns whether a correct Raft could be without writes now: a leader is still repairing a
     * log, some nodes do not vote, or the lab is late with their packets.
     */
    default boolean mayRightlyStall() {
        return false;
    }

    /** Returns whether a majority of the nodes may be no majority of the voters. */
    default boolean mayHaveOtherVoters() {
        return false;
    }

    /**
     * Asks for a {@link Completion.Heard} at each of these cues, and at each new leader. In real
     * time, no other message travels until {@link #poll} finds no completion. A later call replaces
     * the cues.
     */
    default void await(Set<Cue> cues) {}

    /** Starts a client operation. Its result is one {@link Completion.Operation}. */
    void invoke(Invocation invocation);

    /**
     * Injects a fault. The result is one {@link Completion.FaultChange} with {@code injected} true.
     */
    void inject(ActiveFault fault);

    /**
     * Heals a fault and proves that it is gone. The result is one {@link Completion.FaultChange}
     * with {@code injected} false.
     */
    void heal(ActiveFault fault);

    /**
     * Asks every node for its status. The result is one {@link Completion.Observation}, even if
     * nodes hang.
     */
    void observe();

    /**
     * Returns the next completion, or null if none comes before {@link #nowNanos} reaches {@code
     * deadlineNanos}.
     */
    @Nullable Completion poll(long deadlineNanos) throws InterruptedException;

    /** Heals all faults of this run and starts stopped nodes. Idempotent. */
    void healAll();

    /**
     * Returns one sentence for each crash of a node that no injected fault explains. The list is
     * complete after {@link #healAll}.
     */
    default List<NodeCrash> crashes() {
        return List.of();
    }

    /** Like {@link #crashes}, for the nodes that end whenever they are started again. */
    default List<NodeCrash> failedRestarts() {
        return List.of();
    }

    /**
     * Returns a sentence for each node that met a limit which the lab set and no fault asked for.
     * The run then accuses nobody.
     */
    default List<String> hindrances() {
        return List.of();
    }

    /** Returns what the user should know about the lab's treatment of the nodes. */
    default List<String> warnings() {
        return List.of();
    }

    /** Returns each end of a node's process that the lab did not cause with a signal. */
    default List<Exit> exits() {
        return List.of();
    }

    /**
     * Returns the members that are down for good after {@link #healAll}, because they refuse to run
     * with damaged files.
     */
    default List<String> refusing() {
        return List.of();
    }

    /**
     * Makes the nodes print the stacks of their threads. That ends a Go program, so only {@link
     * #close} may follow.
     *
     * @return false if no node could be asked
     */
    default boolean askForStacks() {
        return false;
    }

    /** Ends the cluster and removes everything that belongs to it. */
    @Override
    void close();

    /** Returns why the lab cannot carry the nodes' packets although it should, or "". */
    default String whyNoRelay() {
        return "";
    }
}
