package raft.harness.workload;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** A workload whose operations come from a {@link Generator}. */
final class GeneratedWorkload implements Workload {
    private final Kind kind;
    private final int concurrency;
    private final Generator generator;
    private final Supplier<List<Operation>> finalOperations;
    private final Function<HistoryEvent, List<Operation>> finalContinuation;

    /**
     * The fixed properties of the workload.
     *
     * @param readByEveryNode whether the operations of the final phase, which check the state at
     *     the end of a run, go to every node
     */
    record Kind(
            String name,
            String model,
            List<String> functions,
            boolean readByEveryNode,
            Retry retry) {}

    /**
     * @param finalOperations called once, when the final phase begins
     * @param finalContinuation receives each successful operation of the final phase and returns
     *     the operations that must follow
     */
    GeneratedWorkload(
            Kind kind,
            int concurrency,
            Generator generator,
            Supplier<List<Operation>> finalOperations,
            Function<HistoryEvent, List<Operation>> finalContinuation) {
        this.kind = kind;
        this.concurrency = concurrency;
        this.generator = generator;
        this.finalOperations = finalOperations;
        this.finalContinuation = finalContinuation;
    }

    @Override
    public String name() {
        return kind.name;
    }

    @Override
    public String model() {
        return kind.model;
    }

    @Override
    public List<String> functions() {
        return kind.functions;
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

    @Override
    public Operation finalAgain(Operation tried) {
        // If the unanswered acquire succeeded, nobody will release that lock. So try a new lock.
        return tried.f().equals("acquire")
                ? new Operation("acquire", Value.of(tried.key() + "-again"), Value.NIL)
                : tried;
    }

    @Override
    public boolean finalPhaseAsksEveryNode() {
        return kind.readByEveryNode;
    }

    @Override
    public Retry retry() {
        return kind.retry;
    }
}
