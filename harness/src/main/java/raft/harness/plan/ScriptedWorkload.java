package raft.harness.plan;

import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.workload.Operation;
import raft.harness.workload.Retry;
import raft.harness.workload.Workload;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs operations from a list, so that {@link Minimiser} can remove some of them.
 *
 * <p>Operations start in order, each at its time. If an operation's process is busy, all later
 * operations wait too. If a process is replaced after an unknown outcome, its successor runs the
 * remaining operations.
 */
final class ScriptedWorkload implements Workload {
    private static final Value NO_VERSION = Value.of(Value.NIL, Value.NIL);

    /** The original workload. It defines the model and whether clients retry. */
    private final Workload original;

    private final List<Scenario.Step> script;
    private final ArrayDeque<Scenario.Step> todo;
    private final int concurrency;

    ScriptedWorkload(Workload original, List<Scenario.Step> script, int concurrency) {
        this.original = original;
        this.script = script;
        this.todo = new ArrayDeque<>(script);
        this.concurrency = concurrency;
    }

    @Override
    public String name() {
        return original.name();
    }

    @Override
    public String model() {
        return original.model();
    }

    @Override
    public List<String> functions() {
        return script.stream().map(Scenario.Step::f).distinct().toList();
    }

    @Override
    public Next next(long nowNanos, List<Long> freeProcesses) {
        Scenario.Step step = todo.peekFirst();
        if (step == null) {
            return new Next.WaitUntil(Long.MAX_VALUE);
        }
        if (step.nanos() > nowNanos) {
            return new Next.WaitUntil(step.nanos());
        }
        for (long process : freeProcesses) {
            if (process % concurrency == step.process() % concurrency) {
                todo.removeFirst();
                return new Next.Do(process, new Operation(step.f(), step.key(), step.value()));
            }
        }
        return new Next.WaitUntil(Long.MAX_VALUE);
    }

    @Override
    public void completed(HistoryEvent completion) {}

    @Override
    public List<Operation> finalOperations() {
        LinkedHashSet<Value> keys = new LinkedHashSet<>();
        if (functions().contains(TxnStep.FUNCTION)) {
            script.forEach(step -> TxnStep.of(step.value()).forEach(one -> keys.add(one.key())));
            return Operation.transactionsThatRead(keys);
        }
        script.forEach(step -> keys.add(step.key()));
        return switch (model()) {
            case "queue" -> ofAll(keys, "dequeue", Value.NIL);
            case "versioned-register" -> ofAll(keys, "read", NO_VERSION);
            // A lock stays held if its client has died, so a final acquire might never succeed.
            case "lock" -> List.of();
            default -> ofAll(keys, "read", Value.NIL);
        };
    }

    private static List<Operation> ofAll(Set<Value> keys, String f, Value value) {
        return keys.stream().map(key -> new Operation(f, key, value)).toList();
    }

    @Override
    public Operation finalAgain(Operation tried) {
        return original.finalAgain(tried);
    }

    @Override
    public List<Operation> finalContinuation(HistoryEvent completion) {
        return original.finalContinuation(completion);
    }

    @Override
    public boolean finalPhaseAsksEveryNode() {
        return original.finalPhaseAsksEveryNode();
    }

    @Override
    public boolean isShrunk() {
        return true;
    }

    @Override
    public Retry retry() {
        return original.retry();
    }
}
