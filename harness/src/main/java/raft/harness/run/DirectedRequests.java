package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.faults.ClientPattern;
import raft.harness.faults.PlannedFault;
import raft.harness.workload.DataType;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The requests that faults add to a workload of registers; see {@link ClientPattern}. A stale read
 * is often possible for a few milliseconds only, which random requests rarely hit.
 */
final class DirectedRequests {
    private static final int BURST_CLIENTS = 6;
    private static final int BURST_PER_ELECTION = 40;
    private static final int AUDITED_KEYS = 24;

    /** A probe is repeated until it succeeds, for at most this many elections. */
    private static final int PROBE_ELECTIONS = 2;

    /** The pause after a failure is this part of an election. */
    private static final int PAUSES_PER_ELECTION = 10;

    enum Purpose {
        PROBE_READ,
        PROBE_WRITE,
        READ_BACK,
        BURST
    }

    record Request(Purpose purpose, Operation operation, String node, long timeoutNanos) {}

    private final Run run;
    private final Workload workload;
    private final Supplier<List<Value>> writtenKeys;
    private final Map<Long, ClientPattern> patterns = new HashMap<>();
    private final Map<Long, Request> underWay = new HashMap<>();
    private final Deque<Request> reads = new ArrayDeque<>();

    private @Nullable Value oldestKey;
    private @Nullable Value newestKey;
    private long probedTerm;
    private long probeEndNanos;
    private boolean isResting;
    private boolean wantsRead;
    private boolean wantsWrite;
    private long nextReadNanos;
    private long nextWriteNanos;
    private long nextBurstNanos;
    private long burstLatencyNanos;
    private int turn;

    DirectedRequests(Run run, Workload workload, Supplier<List<Value>> writtenKeys) {
        this.writtenKeys = writtenKeys;
        this.run = run;
        this.workload = workload;
    }

    void faultAsked(PlannedFault fault) {
        if (fault.clients() != ClientPattern.USUAL
                && workload.profile().data() == DataType.REGISTER
                && !workload.isShrunk()) {
            patterns.put(fault.id(), fault.clients());
            isResting |= fault.clients() == ClientPattern.REST;
            probedTerm = run.state.leaderTerm();
        }
    }

    void faultChanged(PlannedFault fault, boolean hasStarted) {
        if (probes(fault)) {
            beginProbe();
            // A write in flight may keep the leader from confirming the reads.
            nextWriteNanos = wantsRead ? run.now() + pauseNanos() : 0;
        }
        if (hasStarted && patterns.get(fault.id()) == ClientPattern.AUDIT) {
            audit();
        }
        if (!hasStarted) {
            patterns.remove(fault.id());
        }
    }

    private void audit() {
        String leader = run.state.leader();
        List<Value> keys = writtenKeys.get();
        int step = Math.ceilDiv(keys.size(), AUDITED_KEYS);
        for (int i = keys.size() - 1; leader != null && i >= 0; i -= step) {
            read(Purpose.READ_BACK, keys.get(i), leader);
        }
    }

    /** Returns whether no client may send a request; see {@link ClientPattern#REST}. */
    boolean isResting() {
        return isResting;
    }

    void endRest() {
        isResting = false;
    }

    boolean probes(PlannedFault fault) {
        return isProbe(patterns.get(fault.id()));
    }

    private static boolean isProbe(@Nullable ClientPattern pattern) {
        return pattern == ClientPattern.PROBE || pattern == ClientPattern.READ_BACK;
    }

    private void beginProbe() {
        probedTerm = Math.max(probedTerm, run.state.leaderTerm());
        probeEndNanos = run.now() + PROBE_ELECTIONS * electionNanos();
        wantsRead = !patterns.containsValue(ClientPattern.READ_BACK);
        wantsWrite = true;
        nextReadNanos = 0;
        nextWriteNanos = 0;
    }

    private boolean isProbing() {
        return run.now() < probeEndNanos;
    }

    private long electionNanos() {
        return run.electionMillis() * 1_000_000;
    }

    /** Nodes that compute in no time would take thousands of writes in each election. */
    private long burstGapNanos() {
        return isScheduled() ? electionNanos() / BURST_PER_ELECTION : 0;
    }

    private long pauseNanos() {
        return electionNanos() / PAUSES_PER_ELECTION;
    }

    /** Returns what this free process must send now, or null. */
    @Nullable Request next(long process) {
        if (patterns.isEmpty() && !isProbing() && reads.isEmpty()) {
            return null;
        }
        if (run.state.leaderTerm() > probedTerm
                && (isProbing()
                        || patterns.values().stream().anyMatch(DirectedRequests::isProbe))) {
            beginProbe();
        }
        if (isProbing() && wantsRead && reads.isEmpty() && run.now() >= nextReadNanos) {
            nextReadNanos = run.now() + pauseNanos();
            run.cluster.nodes().stream()
                    .filter(node -> count(Purpose.PROBE_READ, node) == 0)
                    .forEach(node -> read(Purpose.PROBE_READ, newestKey, node));
        }
        Request next = reads.isEmpty() ? nextWrite() : reads.removeFirst();
        if (next != null) {
            underWay.put(process, next);
        }
        return next;
    }

    private void read(Purpose purpose, @Nullable Value key, String node) {
        if (key != null) {
            reads.add(
                    new Request(
                            purpose,
                            new Operation("read", key, Value.NIL),
                            node,
                            run.options.operationTimeoutNanos()));
        }
    }

    private @Nullable Request nextWrite() {
        List<String> nodes = run.cluster.nodes();
        String node = run.state.seesTerms() ? run.state.leader() : nodes.get(turn % nodes.size());
        if (node == null || run.now() < nextWriteNanos) {
            return null;
        }
        long timeoutNanos = run.options.operationTimeoutNanos();
        if (isProbing() && wantsWrite && count(Purpose.PROBE_WRITE, node) == 0) {
            return write(Purpose.PROBE_WRITE, node, timeoutNanos);
        }
        if (patterns.containsValue(ClientPattern.BURST)
                && count(Purpose.BURST, node) < BURST_CLIENTS
                && run.now() >= nextBurstNanos) {
            // Spread the writes, so that every round of a slow cluster has some.
            nextBurstNanos =
                    run.now()
                            + Math.clamp(
                                    burstLatencyNanos / BURST_CLIENTS,
                                    burstGapNanos(),
                                    2 * pauseNanos());
            return write(
                    Purpose.BURST,
                    node,
                    run.state.away().contains(node) ? hastyNanos() : timeoutNanos);
        }
        return null;
    }

    /** A leader that is cut off cannot answer. Hasty clients give it a long stale tail. */
    private long hastyNanos() {
        return isScheduled() ? 2 * burstGapNanos() : 2 * pauseNanos();
    }

    /**
     * Returns the timeout for the workload's own requests, which would block the few client
     * programs of such a leader.
     */
    long usualTimeoutNanos() {
        boolean fillsTail =
                isScheduled()
                        && patterns.containsValue(ClientPattern.BURST)
                        && run.state.away().contains(run.state.leader());
        return fillsTail ? hastyNanos() : run.options.operationTimeoutNanos();
    }

    private boolean isScheduled() {
        return run.traits.usesScheduler();
    }

    private @Nullable Request write(Purpose purpose, String node, long timeoutNanos) {
        Operation write = workload.extraWrite(purpose == Purpose.PROBE_WRITE);
        if (write == null) {
            return null;
        }
        run.cluster.clientSide().leads(node);
        return new Request(purpose, write, node, timeoutNanos);
    }

    private long count(Purpose purpose, String node) {
        return underWay.values().stream()
                .filter(one -> one.purpose == purpose && one.node.equals(node))
                .count();
    }

    /** Returns when a pause ends, or {@code Long.MAX_VALUE}. */
    long wakeNanos() {
        return Math.min(
                unlessPast(nextReadNanos),
                Math.min(unlessPast(nextWriteNanos), unlessPast(nextBurstNanos)));
    }

    private long unlessPast(long nanos) {
        return nanos > run.now() ? nanos : Long.MAX_VALUE;
    }

    /** Takes the end of any operation. */
    void completed(HistoryEvent event, HistoryEvent invocation, boolean isRead) {
        boolean isOk = event.type() == HistoryEvent.Type.OK;
        if (isOk && !isRead) {
            burstLatencyNanos = event.timeNanos() - invocation.timeNanos();
            newestKey = event.key();
            oldestKey = Objects.requireNonNullElse(oldestKey, event.key());
        }
        Request own = underWay.remove(event.process());
        if (own == null) {
            return;
        }
        boolean isOfLeader = !run.state.seesTerms() || own.node.equals(run.state.leader());
        if (isRead) {
            wantsRead &= !(isOk && isOfLeader && own.purpose == Purpose.PROBE_READ);
        } else if (isOk && own.purpose == Purpose.PROBE_WRITE) {
            wantsWrite &= !isOfLeader;
            run.cluster.nodes().forEach(node -> read(Purpose.READ_BACK, event.key(), node));
            read(Purpose.READ_BACK, oldestKey, own.node);
            // Read again when the write has settled.
            wantsRead = true;
            nextReadNanos = run.now() + 2 * pauseNanos();
        } else if (!isOk && isOfLeader) {
            turn++;
            nextWriteNanos = run.now() + pauseNanos() / 2;
        }
    }
}
