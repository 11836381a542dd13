package raft.harness.workload;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;

import java.util.List;

/** Runs another workload in bursts: it works for a while, rests for the same time, and repeats. */
final class BurstyWorkload implements Workload {
    private final Workload workload;
    private final long burstNanos;

    BurstyWorkload(Workload workload, long burstNanos) {
        this.workload = workload;
        this.burstNanos = burstNanos;
    }

    @Override
    public Profile profile() {
        return workload.profile();
    }

    @Override
    public List<String> functions() {
        return workload.functions();
    }

    @Override
    public List<String> needs() {
        return workload.needs();
    }

    @Override
    public @Nullable Operation extraWrite(boolean isLasting) {
        return workload.extraWrite(isLasting);
    }

    @Override
    public Next next(long nowNanos, List<Long> freeProcesses) {
        long at = nowNanos % (2 * burstNanos);
        return at < burstNanos
                ? workload.next(nowNanos, freeProcesses)
                : new Next.WaitUntil(nowNanos - at + 2 * burstNanos);
    }

    @Override
    public void dropCas() {
        workload.dropCas();
    }

    @Override
    public void writeFirstValues() {
        workload.writeFirstValues();
    }

    @Override
    public void completed(HistoryEvent completion) {
        workload.completed(completion);
    }

    @Override
    public List<Operation> finalOperations() {
        return workload.finalOperations();
    }
}
