package raft.harness.workload;

import raft.checker.history.HistoryEvent;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * A source of operations. {@link Generators} combines such sources. A generator reads no clock, so
 * the same calls always give the same operations. Each {@link Step.Do} is returned only once, so
 * the caller must run its operation.
 */
public interface Generator {
    /** Returns what to do now. */
    Step next(Context context);

    /** Called when an operation completes, even if another generator created it. */
    default void completed(HistoryEvent completion) {}

    /**
     * The current time and the processes that can start an operation.
     *
     * @param nowNanos time since the workload's start
     * @param freeProcesses processes without an operation in progress, ascending, may be empty
     * @param concurrency number of client threads; after an unknown outcome, the thread of process
     *     p continues as process p + concurrency
     */
    record Context(long nowNanos, List<Long> freeProcesses, int concurrency) {
        /** Returns this context with only some of the processes. */
        Context where(LongPredicate process) {
            List<Long> chosen = new ArrayList<>(freeProcesses.size());
            for (Long free : freeProcesses) {
                if (process.test(free)) {
                    chosen.add(free);
                }
            }
            return new Context(nowNanos, chosen, concurrency);
        }

        /**
         * Returns the thread of a process, from 0 to concurrency - 1. The process that injects
         * faults has a negative number, which is returned unchanged.
         */
        long thread(long process) {
            return process < 0 ? process : process % concurrency;
        }
    }

    /** The answer of a generator. */
    sealed interface Step {
        /** The given process, which is free, must start this operation now. */
        record Do(long process, Operation operation) implements Step {}

        /**
         * Wait until {@code untilNanos} or until another process becomes free, whichever comes
         * first. Long.MAX_VALUE means: wait until another process becomes free.
         */
        record Wait(long untilNanos) implements Step {}

        /** There will be no more operations. */
        record Exhausted() implements Step {}
    }
}
