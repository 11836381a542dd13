package raft.harness.run;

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
    private final Workload inner;
    private final double innerRate;
    private final SequencedSet<Value> written = new LinkedHashSet<>();
    private final SequencedSet<Value> unchecked = new LinkedHashSet<>();

    /** The inner workload has a fixed rate, so its time passes faster or slower by this factor. */
    private double factor = 1;

    private long episodeNanos;
    private long innerEpisodeNanos;

    EpisodeWorkload(Workload inner, double innerRate) {
        this.inner = inner;
        this.innerRate = innerRate;
    }

    /**
     * @param rate 0 to let the clients rest
     */
    void beginEpisode(double rate, long nowNanos) {
        innerEpisodeNanos = innerNanos(nowNanos);
        episodeNanos = nowNanos;
        factor = rate / innerRate;
        unchecked.addAll(written);
        written.clear();
    }

    private long innerNanos(long nowNanos) {
        return innerEpisodeNanos + (long) ((nowNanos - episodeNanos) * factor);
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
                ? new Next.WaitUntil(
                        (long) (episodeNanos + 1 + (nanos - innerEpisodeNanos) / factor))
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
