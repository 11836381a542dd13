package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.workload.DataType;
import raft.harness.workload.Operation;
import raft.harness.workload.Profile;
import raft.harness.workload.Workload;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * The workload of a run with many episodes. Each episode has its own rate. It begins by reading the
 * registers that the last one has written, so a lost write shows long before the final reads.
 */
final class EpisodeWorkload implements Workload {
    /** A healed cluster gets requests this much faster until one has found the leader. */
    private static final int RECOVERY_FACTOR = 4;

    private final Workload inner;
    private final double innerRate;
    private final SequencedSet<Value> written = new LinkedHashSet<>();
    private final SequencedSet<Value> unchecked = new LinkedHashSet<>();

    /** The inner workload has a fixed rate, so its time passes faster or slower by this factor. */
    private double factor = 1;

    private double rate;
    private boolean isRecovering;

    // When the factor last changed, on both clocks.
    private long changeNanos;
    private long innerChangeNanos;

    EpisodeWorkload(Workload inner, double innerRate) {
        this.inner = inner;
        this.innerRate = innerRate;
        this.rate = innerRate;
    }

    /**
     * @param newRate 0 to let the clients rest
     */
    void beginEpisode(double newRate, long nowNanos) {
        rate = newRate;
        adjust(nowNanos);
        unchecked.addAll(written);
        written.clear();
    }

    /** Takes whether all faults are healed, and the next episode waits for a write. */
    void setRecovering(boolean waits, long nowNanos) {
        if (waits != isRecovering) {
            isRecovering = waits;
            adjust(nowNanos);
        }
    }

    private void adjust(long nowNanos) {
        innerChangeNanos = innerNanos(nowNanos);
        changeNanos = nowNanos;
        factor = (isRecovering ? RECOVERY_FACTOR : 1) * rate / innerRate;
    }

    private long innerNanos(long nowNanos) {
        return innerChangeNanos + (long) ((nowNanos - changeNanos) * factor);
    }

    @Override
    public Next next(long nowNanos, List<Long> freeProcesses) {
        if (factor == 0) {
            return new Next.WaitUntil(Long.MAX_VALUE);
        }
        if (!unchecked.isEmpty() && !freeProcesses.isEmpty()) {
            return new Next.Do(
                    freeProcesses.getLast(),
                    new Operation("read", unchecked.removeFirst(), Value.NIL));
        }
        Next next = inner.next(innerNanos(nowNanos), freeProcesses);
        return next instanceof Next.WaitUntil(long nanos)
                ? new Next.WaitUntil((long) (changeNanos + 1 + (nanos - innerChangeNanos) / factor))
                : next;
    }

    @Override
    public void completed(HistoryEvent completion) {
        if (profile().data() == DataType.REGISTER
                && completion.type() == HistoryEvent.Type.OK
                && !completion.f().equals("read")) {
            written.add(completion.key());
        }
        inner.completed(completion);
    }

    @Override
    public @Nullable Operation extraWrite(boolean isLasting) {
        return inner.extraWrite(isLasting);
    }

    @Override
    public Profile profile() {
        return inner.profile();
    }

    @Override
    public List<String> functions() {
        return inner.functions();
    }

    @Override
    public void dropCas() {
        inner.dropCas();
    }

    @Override
    public void writeFirstValues() {
        inner.writeFirstValues();
    }

    @Override
    public List<Operation> finalOperations() {
        return inner.finalOperations();
    }

    @Override
    public List<Operation> finalContinuation(HistoryEvent completion) {
        return inner.finalContinuation(completion);
    }
}
