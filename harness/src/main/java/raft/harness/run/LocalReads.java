package raft.harness.run;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads one key in the own copy of each node. Such a read may be old, so it is in no history. */
final class LocalReads {
    /** No client of a workload gets such a number. */
    private static final long FIRST_PROCESS = 1L << 40;

    private final Run run;
    private final SortedMap<String, Value> found = new TreeMap<>();
    private int openCount;

    LocalReads(Run run) {
        this.run = run;
    }

    boolean areOffered() {
        Offer offer = run.cluster.clientSide().offer();
        return offer != null && offer.has(Offer.LOCAL_READ);
    }

    /** Call it only if no read {@link #isOpen}. */
    void begin(Value key, List<String> nodes) {
        found.clear();
        for (String node : nodes) {
            run.cluster.invoke(
                    new Invocation(
                            FIRST_PROCESS + openCount++,
                            node,
                            Offer.LOCAL_READ,
                            key,
                            Value.NIL,
                            run.options.operationTimeoutNanos()));
        }
    }

    /** Returns false if the operation is another one. */
    boolean take(Completion.Operation ended) {
        if (!ended.invocation().f().equals(Offer.LOCAL_READ)) {
            return false;
        }
        openCount--;
        if (ended.type() == HistoryEvent.Type.OK) {
            found.put(ended.invocation().node(), ended.value());
        }
        return true;
    }

    boolean isOpen() {
        return openCount > 0;
    }

    /** Returns the values of the nodes that have answered. */
    SortedMap<String, Value> found() {
        return new TreeMap<>(found);
    }
}
