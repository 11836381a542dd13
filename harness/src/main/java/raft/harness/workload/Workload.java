package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;

import java.util.List;
import java.util.stream.Stream;

/**
 * Decides which operations the clients run. A workload depends only on its seed and on the
 * arguments of its methods. The same calls always give the same operations. A workload is not
 * thread-safe.
 */
public interface Workload {
    /** A need that is no operation: reads and writes return a version, and a cas compares it. */
    String VERSIONS = "versions";

    /** The need of a workload that writes nil, which the store must do by deleting the key. */
    String DELETE = "delete";

    Profile profile();

    default String name() {
        return profile().name();
    }

    /** Name of the model that checks its histories. */
    default String model() {
        return profile().judge().name();
    }

    /**
     * The kinds of operations that it uses, such as "read". Each must succeed at least once, or the
     * run has too little evidence.
     */
    List<String> functions();

    /**
     * Returns all that a client must serve: the {@link #functions}, and perhaps {@link #VERSIONS}.
     */
    default List<String> needs() {
        return Stream.concat(functions().stream(), profile().data().needs().stream()).toList();
    }

    /**
     * Returns what to do now. {@code nowNanos} counts from the workload's start.
     *
     * @param freeProcesses processes without an operation in progress, ascending, may be empty
     */
    Next next(long nowNanos, List<Long> freeProcesses);

    /**
     * Asks the workload to stop sending compare-and-sets, because the system has none. A workload
     * that cannot test anything without them ignores this. {@link #functions} shows the result.
     */
    default void dropCas() {}

    /**
     * Asks a workload that has only compare-and-sets to give each key its first value with a write,
     * because the system cannot compare a missing key. These few writes are not among the {@link
     * #functions}: in an outage, a key gets many of them in vain.
     */
    default void writeFirstValues() {}

    /**
     * Returns a write beside those of {@link #next}, or null if the workload has no plain writes.
     *
     * @param isLasting whether it gets a key of its own, so that no later write can hide its loss
     */
    default @Nullable Operation extraWrite(boolean isLasting) {
        return null;
    }

    /** Reports the completion of an operation, so that later operations can depend on it. */
    void completed(HistoryEvent completion);

    /**
     * Returns the operations of the final phase, after all faults are healed. In most workloads,
     * they read every key.
     */
    List<Operation> finalOperations();

    /**
     * Returns the operations that must follow after a final operation has succeeded, for example to
     * take the next element of a queue.
     */
    default List<Operation> finalContinuation(HistoryEvent completion) {
        return List.of();
    }

    /** Whether this workload only replays the few operations that remain after a run was shrunk. */
    default boolean isShrunk() {
        return false;
    }

    /** The answer of {@link #next}. */
    sealed interface Next {
        /** The given process, which is free, must start this operation now. */
        record Do(long process, Operation operation) implements Next {}

        /**
         * Wait until {@code nanos} or until another process becomes free, whichever comes first.
         */
        record WaitUntil(long nanos) implements Next {}
    }
}
