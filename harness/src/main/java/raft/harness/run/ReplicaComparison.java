package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;
import raft.harness.judge.Copies;
import raft.harness.judge.ExcusedNodes;
import raft.harness.judge.FinalStates;
import raft.harness.judge.RunRecord;
import raft.harness.workload.DataType;
import raft.harness.workload.Operation;
import raft.harness.workload.Workload;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Demands that the members of a cluster without faults come to hold the same data.
 *
 * <p>They must do so without a further write only if the present leader has committed one. A new
 * leader need not know what is committed before that.
 */
final class ReplicaComparison {
    /** A node whose local reads fail for this many elections is left out. */
    private static final int SILENT_ELECTIONS = 3;

    private static final int LOOKS_PER_ELECTION = 4;

    /** Members that make progress get this many times as long as others. */
    private static final int PATIENCES_MAX = 10;

    private final Run run;
    private final EventLoop loop;
    private final Clients clients;
    private final Workload workload;
    private final BooleanSupplier stopRequested;
    private final List<String> members = new ArrayList<>();

    ReplicaComparison(
            Run run,
            EventLoop loop,
            Clients clients,
            Workload workload,
            BooleanSupplier stopRequested) {
        this.run = run;
        this.loop = loop;
        this.clients = clients;
        this.workload = workload;
        this.stopRequested = stopRequested;
    }

    /**
     * Compares the newest keys, and records a difference that lasts. Call it while no fault is
     * active.
     */
    void compare(int keyCountMax) throws InterruptedException {
        if (!clients.localReads.areOffered()
                || workload.profile().data() != DataType.REGISTER
                || run.record.faults().stream().anyMatch(RunRecord.FaultRecord::wasLeftInForce)) {
            return;
        }
        members.clear();
        members.addAll(clients.serving());
        members.removeAll(ExcusedNodes.of(run.record));
        List<Value> keys =
                clients.finalWrites().keys().reversed().stream().limit(keyCountMax).toList();
        String leader = run.state.provenLeader();
        Copies unequal = firstUnequal(keys, leader == null ? electionNanos() : run.stallNanos());
        if (unequal == null) {
            return;
        }
        boolean wasOwed =
                leader != null
                        && leader.equals(run.state.provenLeader())
                        && unequal.values().containsKey(leader)
                        && !mayBeRepairing();
        Operation write = write();
        if (write == null) {
            return;
        }
        Copies lagging = firstUnequal(List.of(write.key()), run.stallNanos());
        Copies diverged = lagging == null ? firstUnequal(keys, run.stallNanos()) : null;
        if (stopRequested.getAsBoolean()) {
            return;
        }
        if (diverged != null) {
            run.record.compared(FinalStates.diverged(diverged));
        } else if (lagging != null && !mayBeRepairing()) {
            run.record.compared(FinalStates.lagging(lagging, write.value(), run.stallNanos()));
        } else if (lagging == null
                && leader != null
                && wasOwed
                && members.containsAll(unequal.values().keySet())) {
            run.record.compared(FinalStates.awaitingWrite(unequal, leader, run.stallNanos()));
        }
    }

    private boolean mayBeRepairing() {
        return run.cluster.messages().mayRightlyStall() || run.cluster.messages().hasNonVoters();
    }

    private long electionNanos() {
        return run.electionMillis() * 1_000_000;
    }

    /** Returns copies that have stayed unequal for this time, or null. */
    private @Nullable Copies firstUnequal(List<Value> keys, long patienceNanos)
            throws InterruptedException {
        for (Value key : keys) {
            Copies copies = settled(key, patienceNanos);
            if (!copies.areEqual()) {
                return copies;
            }
        }
        return null;
    }

    private Copies settled(Value key, long patienceNanos) throws InterruptedException {
        long beginNanos = run.now();
        long changeNanos = beginNanos;
        Copies copies = read(key);
        while (!stopRequested.getAsBoolean()) {
            boolean isComplete = copies.values().size() == members.size();
            boolean isOver =
                    copies.areEqual()
                            ? isComplete
                                    || run.now() - beginNanos >= SILENT_ELECTIONS * electionNanos()
                            : run.now() - changeNanos >= patienceNanos
                                    || run.now() - beginNanos >= PATIENCES_MAX * patienceNanos;
            if (isOver) {
                break;
            }
            pause(electionNanos() / LOOKS_PER_ELECTION);
            Copies next = read(key);
            changeNanos = next.equals(copies) ? changeNanos : run.now();
            copies = next;
        }
        members.retainAll(copies.values().keySet());
        return copies;
    }

    private Copies read(Value key) throws InterruptedException {
        if (!stopRequested.getAsBoolean()) {
            clients.localReads.begin(key, members);
        }
        while (clients.localReads.isOpen() && !stopRequested.getAsBoolean()) {
            loop.take(loop.look(0));
        }
        return new Copies(key, clients.localReads.found());
    }

    /** Writes a new key. Returns null if that fails, which other judges notice. */
    private @Nullable Operation write() throws InterruptedException {
        long deadlineNanos = run.now() + run.stallNanos();
        List<String> nodes = clients.serving();
        for (int turn = 0; run.now() < deadlineNanos && !stopRequested.getAsBoolean(); turn++) {
            Operation write = workload.extraWrite(true);
            if (write == null) {
                return null;
            }
            if (!clients.free().isEmpty() && succeeds(write, nodes.get(turn % nodes.size()))) {
                return write;
            }
            pause(FinalRound.PAUSE_NANOS);
        }
        return null;
    }

    private boolean succeeds(Operation write, String node) throws InterruptedException {
        long process = clients.free().getFirst();
        clients.invoke(process, write, node);
        while (!stopRequested.getAsBoolean()) {
            HistoryEvent ended = loop.take(loop.look(0));
            if (ended != null && ended.process() == process) {
                return ended.type() == HistoryEvent.Type.OK;
            }
        }
        return false;
    }

    /** Lets time pass in which no client sends a request. */
    void pause(long nanos) throws InterruptedException {
        long endNanos = run.now() + nanos;
        while (run.now() < endNanos && !stopRequested.getAsBoolean()) {
            loop.take(Math.min(endNanos, loop.look(0)));
        }
    }
}
