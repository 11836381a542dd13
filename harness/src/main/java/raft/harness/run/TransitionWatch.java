package raft.harness.run;

import raft.harness.cluster.Inspection;
import raft.harness.cluster.LogWindow;
import raft.harness.cluster.Timeline;
import raft.harness.cluster.Transition;
import raft.harness.faults.FaultAction;
import raft.harness.judge.Judgment;
import raft.harness.judge.RaftRules;
import raft.harness.judge.RunRecord;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Collects the state changes (transitions) that nodes report during a run, saves them with {@link
 * TransitionFile}, and checks Raft's rules on them. Nodes that report nothing are not checked.
 */
final class TransitionWatch implements AutoCloseable {
    static final long TIMEOUT_MILLIS = 2_000;

    /** When the nodes' logs are compared, only this many recent entries are used. */
    private static final int LOG_ENTRIES_MAX = 10_000;

    private final Inspection nodes;
    private final TransitionFile file;
    private final LongSupplier utcMillis;
    private final RaftRules rules = new RaftRules();
    private final Map<String, Transition> last = new HashMap<>();
    private long newestCommitIndex;

    /**
     * The start time of the last processed poll of the nodes. The next poll returns only changes
     * that happened later.
     */
    private long takenNanos;

    private long askedNanos;
    private CompletableFuture<List<Transition>> asked =
            CompletableFuture.completedFuture(List.of());

    /**
     * @param utcMillis the cluster's wall clock
     */
    TransitionWatch(Inspection nodes, Path runFolder, LongSupplier utcMillis) throws IOException {
        this.nodes = nodes;
        this.utcMillis = utcMillis;
        this.file = new TransitionFile(runFolder);
    }

    /**
     * Processes the changes that have arrived, and requests the next ones. Never blocks.
     *
     * @param nowNanos time since the workload began
     */
    void look(RunRecord record, long nowNanos) throws IOException {
        if (asked.isDone()) {
            var _ = ask(record, nowNanos, TIMEOUT_MILLIS);
        }
    }

    /**
     * Like {@link #look}, but replaces a request that is still open.
     *
     * @return completes when the next look will find the answers
     */
    CompletableFuture<?> ask(RunRecord record, long nowNanos, long timeoutMillis)
            throws IOException {
        if (asked.isDone()) {
            take(asked.join(), record, nowNanos);
        }
        askedNanos = nowNanos;
        asked = nodes.transitions(Map.copyOf(last), timeoutMillis);
        return asked;
    }

    /**
     * Fetches the remaining changes and the nodes' logs, and returns the broken rules.
     *
     * @param timeoutMillis for each question to the nodes
     */
    List<Judgment> finish(RunRecord record, long timeoutMillis) throws IOException {
        Timeline timeline = nodes.timeline();
        take(
                timeline.join(timeline.orElse(asked, List.of(), timeoutMillis)),
                record,
                record.totalNanos());
        take(timeline.join(nodes.transitions(last, timeoutMillis)), record, record.totalNanos());
        long from = Math.max(1, newestCommitIndex - LOG_ENTRIES_MAX + 1);
        for (LogWindow log : timeline.join(nodes.logs(from, LOG_ENTRIES_MAX, timeoutMillis))) {
            rules.see(log);
        }
        return rules.broken();
    }

    private void take(List<Transition> changes, RunRecord record, long nowNanos)
            throws IOException {
        long nowMillis = utcMillis.getAsLong();
        for (RunRecord.FaultRecord fault : record.faults()) {
            FaultAction action = fault.resolved.action();
            (nodes.isSampled() ? action.nodesThatSeemToForget() : action.nodesThatForget())
                    .forEach(rules::mayForget);
        }
        for (Transition change : changes) {
            rules.see(change);
            last.put(change.node(), change);
            if (change.topic().equals("commit")) {
                newestCommitIndex = Math.max(newestCommitIndex, Long.parseLong(change.value()));
            }
            if (change.topic().equals("role") && change.value().equals("leader")) {
                // A node's time stamps are optional, so clamp the time to the interval in
                // which the election must have happened.
                long nanos = nowNanos - (nowMillis - change.millis()) * 1_000_000;
                record.elected(
                        Math.max(takenNanos, Math.min(nanos, nowNanos)),
                        change.node(),
                        change.term());
            }
            file.write(change);
        }
        file.flush();
        takenNanos = askedNanos;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
