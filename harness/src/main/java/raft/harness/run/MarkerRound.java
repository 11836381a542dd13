package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.judge.RunRecord;
import raft.harness.judge.StaleReads;
import raft.harness.workload.Operation;

import java.util.ArrayList;
import java.util.List;

/**
 * Writes the marker of {@link StaleReads}, and reads it until nodes show it. One request at a time
 * is under way.
 */
final class MarkerRound implements FinalRound {
    /** After the first node has shown the marker, the others get this many more turns. */
    private static final int TURNS = 3;

    private final List<String> nodes;
    private final List<String> current = new ArrayList<>();
    private boolean isWritten;
    private int attemptCount;
    private int readsLeft;
    private long busyProcess = -1;
    private long pauseUntilNanos;

    MarkerRound(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
        this.readsLeft = TURNS * nodes.size();
    }

    boolean isWritten() {
        return isWritten;
    }

    /** Returns the nodes that have shown the marker. */
    List<String> current() {
        return List.copyOf(current);
    }

    @Override
    public @Nullable Request next(long process, long nowNanos) {
        if (busyProcess >= 0 || nowNanos < pauseUntilNanos) {
            return null;
        }
        busyProcess = process;
        attemptCount++;
        return new Request(
                isWritten
                        ? new Operation("read", StaleReads.MARKER, Value.NIL)
                        : new Operation("write", StaleReads.MARKER, Value.of(attemptCount)),
                nodes.get(attemptCount % nodes.size()));
    }

    @Override
    public boolean ended(HistoryEvent completion) {
        if (completion.process() != busyProcess) {
            return false;
        }
        busyProcess = -1;
        boolean succeeded =
                completion.type() == HistoryEvent.Type.OK
                        && !(completion.value() instanceof Value.Nil);
        String node = completion.node();
        if (succeeded && isWritten && node != null && !current.contains(node)) {
            current.add(node);
        }
        isWritten |= succeeded;
        readsLeft -= current.isEmpty() ? 0 : 1;
        pauseUntilNanos = succeeded ? 0 : completion.timeNanos() + PAUSE_NANOS;
        return succeeded;
    }

    @Override
    public RunRecord.Tally tally() {
        return new RunRecord.Tally(readsLeft <= 0 || current.size() == nodes.size() ? 1 : 0, 1);
    }
}
