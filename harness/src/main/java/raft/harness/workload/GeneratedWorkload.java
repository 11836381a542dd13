package raft.harness.workload;

import raft.checker.history.HistoryEvent;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A workload whose operations come from a {@link Generator}. */
final class GeneratedWorkload implements Workload {
    private final Profile profile;
    private final List<String> functions;
    private final int concurrency;
    private final Generator generator;
    private final Supplier<List<Operation>> finalOperations;
    private final Function<HistoryEvent, List<Operation>> finalContinuation;

    /**
     * @param finalOperations called once, when the final phase begins
     * @param finalContinuation receives each successful operation of the final phase and returns
     *     the operations that must follow
     */
    GeneratedWorkload(
            Profile profile,
            List<String> functions,
            int concurrency,
            Generator generator,
            Supplier<List<Operation>> finalOperations,
            Function<HistoryEvent, List<Operation>> finalContinuation) {
        this.profile = profile;
        this.functions = functions;
        this.concurrency = concurrency;
        this.generator = generator;
        this.finalOperations = finalOperations;
        this.finalContinuation = finalContinuation;
    }

    @Override
    public Profile profile() {
        return profile;
    }

    @Override
    public List<String> functions() {
        return functions;
    }

    @Override
    public Next next(long nowNanos, List<Long> freeProcesses) {
        Generator.Context context = new Generator.Context(nowNanos, freeProcesses, concurrency);
        return switch (generator.next(context)) {
            case Generator.Step.Do(long process, Operation operation) ->
                    new Next.Do(process, operation);
            case Generator.Step.Wait(long untilNanos) -> new Next.WaitUntil(untilNanos);
            case Generator.Step.Exhausted() -> new Next.WaitUntil(Long.MAX_VALUE);
        };
    }

    @Override
    public void completed(HistoryEvent completion) {
        generator.completed(completion);
    }

    @Override
    public List<Operation> finalOperations() {
        return finalOperations.get();
    }

    @Override
    public List<Operation> finalContinuation(HistoryEvent completion) {
        return finalContinuation.apply(completion);
    }
}
