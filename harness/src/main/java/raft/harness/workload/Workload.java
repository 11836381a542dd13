package raft.harness.workload;

import raft.checker.history.HistoryEvent;

import java.util.List;

/**
 * Decides which operations the clients run. A workload depends only on its seed and on the
 * arguments of its methods. The same calls always give the same operations. A workload is not
 * thread-safe.
 */
public interface Workload {
    /** Name on the command line and in the headers of histories. */
    String name();

    /** Name of the model that checks its histories. */
    String model();

    /**
     * The kinds of operations that it uses, such as "read". Each must succeed at least once, or the
     * run has too little evidence.
     */
    List<String> functions();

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

    /**
     * Returns the operation to try next if the final operation {@code tried} ended with an unknown
     * outcome.
     */
    default Operation finalAgain(Operation tried) {
        return tried;
    }

    /** Whether each final operation runs once on every node, and not only once in total. */
    default boolean finalPhaseAsksEveryNode() {
        return false;
    }

    /** Whether this workload only replays the few operations that remain after a run was shrunk. */
    default boolean isShrunk() {
        return false;
    }

    /** How clients handle operations whose outcome is unknown. */
    default Retry retry() {
        return Retry.NEVER;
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
