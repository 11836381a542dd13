package raft.harness.plan;

import raft.checker.history.HistoryEvent;
import raft.harness.workload.Operation;
import raft.harness.workload.Profile;
import raft.harness.workload.Workload;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Runs operations from a list, so that {@link Shrinker} can remove some of them.
 *
 * <p>Operations start in order, each at its time. If an operation's process is busy, all later
 * operations wait too. If a process is replaced after an unknown outcome, its successor runs the
 * remaining operations.
 */
final class ScriptedWorkload implements Workload {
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
    public Profile profile() {
        return original.profile();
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
                return new Next.Do(process, operation(step));
            }
        }
        return new Next.WaitUntil(Long.MAX_VALUE);
    }

    @Override
    public void completed(HistoryEvent completion) {}

    @Override
    public List<Operation> finalOperations() {
        return profile()
                .data()
                .readsAfter(script.stream().map(ScriptedWorkload::operation).toList());
    }

    private static Operation operation(Scenario.Step step) {
        return new Operation(step.f(), step.key(), step.value());
    }

    @Override
    public List<Operation> finalContinuation(HistoryEvent completion) {
        return original.finalContinuation(completion);
    }

    @Override
    public boolean isShrunk() {
        return true;
    }
}
