package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.workload.Generator.Context;
import raft.harness.workload.Generator.Step;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Combinators for generators, as in Jepsen. A combinator owns the generators that it is given; no
 * other code may call them.
 */
public final class Generators {
    private static final Step EXHAUSTED = new Step.Exhausted();
    private static final Step WAIT_FOR_A_PROCESS = new Step.Wait(Long.MAX_VALUE);

    /**
     * If operations start late because all processes were busy, {@link #stagger} makes up for at
     * most this much of the delay. Without a limit, a burst of operations would follow each fault.
     */
    private static final long CATCH_UP_NANOS = 20_000_000;

    private Generators() {}

    /** Creates an operation for a process. */
    @FunctionalInterface
    public interface Draw {
        /** Returns null if this process has nothing to do at the moment. */
        @Nullable Operation forProcess(long process);
    }

    /** Returns an endless sequence of operations. Each is run by a random free process. */
    public static Generator operations(SplittableRandom random, Draw draw) {
        return context -> {
            List<Long> left = new ArrayList<>(context.freeProcesses());
            while (!left.isEmpty()) {
                long process = left.remove(random.nextInt(left.size()));
                Operation operation = draw.forProcess(process);
                if (operation != null) {
                    return new Step.Do(process, operation);
                }
            }
            return WAIT_FOR_A_PROCESS;
        };
    }

    /** Separates the starts of operations by a random time between 0 and 2 × {@code meanNanos}. */
    public static Generator stagger(long meanNanos, SplittableRandom random, Generator generator) {
        return new Generator() {
            private long nextStartNanos;

            @Override
            public Step next(Context context) {
                long now = context.nowNanos();
                if (now < nextStartNanos) {
                    return new Step.Wait(nextStartNanos);
                }
                Step step = generator.next(context);
                if (step instanceof Step.Do) {
                    nextStartNanos =
                            Math.max(nextStartNanos, now - CATCH_UP_NANOS)
                                    + (long) (random.nextDouble() * 2 * meanNanos);
                }
                return step;
            }

            @Override
            public void completed(HistoryEvent completion) {
                generator.completed(completion);
            }
        };
    }

    /**
     * Reserves the first {@code threadCount} client threads for {@code reserved}; all others run
     * {@code rest}. Each step asks the two generators in random order, so neither starves. The one
     * with more free processes is more likely to go first.
     */
    public static Generator reserve(
            int threadCount, SplittableRandom random, Generator reserved, Generator rest) {
        return new Generator() {
            @Override
            public Step next(Context context) {
                Context ours = context.where(p -> context.thread(p) < threadCount);
                Context theirs = context.where(p -> context.thread(p) >= threadCount);
                int free = context.freeProcesses().size();
                boolean oursFirst = free == 0 || random.nextInt(free) < ours.freeProcesses().size();
                Step first = oursFirst ? reserved.next(ours) : rest.next(theirs);
                if (first instanceof Step.Do) {
                    return first;
                }
                Step second = oursFirst ? rest.next(theirs) : reserved.next(ours);
                return second instanceof Step.Do
                        ? second
                        : new Soonest().add(first).add(second).step();
            }

            @Override
            public void completed(HistoryEvent completion) {
                reserved.completed(completion);
                rest.completed(completion);
            }
        };
    }

    /**
     * Runs a generator for {@code workNanos}, starts nothing for {@code restNanos}, and repeats.
     */
    public static Generator bursts(long workNanos, long restNanos, Generator generator) {
        return new Generator() {
            @Override
            public Step next(Context context) {
                long cycleNanos = workNanos + restNanos;
                long at = context.nowNanos() % cycleNanos;
                return at < workNanos
                        ? generator.next(context)
                        : new Step.Wait(context.nowNanos() - at + cycleNanos);
            }

            @Override
            public void completed(HistoryEvent completion) {
                generator.completed(completion);
            }
        };
    }

    /** Combines the answers of several generators if none of them has an operation now. */
    private static final class Soonest {
        private boolean waits;
        private long untilNanos = Long.MAX_VALUE;

        Soonest add(Step step) {
            if (step instanceof Step.Wait(long until)) {
                waits = true;
                untilNanos = Math.min(untilNanos, until);
            }
            return this;
        }

        Step step() {
            return waits ? new Step.Wait(untilNanos) : EXHAUSTED;
        }
    }
}
