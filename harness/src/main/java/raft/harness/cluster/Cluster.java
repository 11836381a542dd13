package raft.harness.cluster;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.Cue;
import raft.harness.faults.FaultKind;
import raft.harness.faults.GoalCounts;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A cluster of the system under test. Only one thread may call it. No method blocks except {@link
 * #poll}, {@link #healAll} and {@link #close}. A simulated cluster advances its virtual time in
 * {@code poll}.
 */
public interface Cluster extends AutoCloseable {

    ClusterTraits traits();

    /** The members' names, sorted. */
    List<String> nodes();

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

    /**
     * Returns why the lab can no longer control the nodes, or "". From then on, the {@link #report}
     * has this sentence as a hindrance.
     */
    default String whyLost() {
        return "";
    }

    /**
     * Returns whether the {@link #report} has a hindrance by now. It is cheap enough to ask often.
     */
    default boolean isHindered() {
        return !whyLost().isEmpty();
    }

    /** Returns the coverage goals that neither messages nor the record of the faults show. */
    default GoalCounts innerGoals() {
        return new GoalCounts();
    }

    default MessageView messages() {
        return MessageView.NONE;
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

    /** This may read the nodes' files. The report is complete after {@link #healAll}. */
    default ClusterReport report() {
        return ClusterReport.EMPTY;
    }

    /** Returns each end of a node's process that the lab did not cause with a signal. */
    default List<Exit> exits() {
        return List.of();
    }

    /** Ends the cluster and removes everything that belongs to it. */
    @Override
    void close();
}
