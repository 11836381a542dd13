package raft.harness.host;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.protocol.StatusProbe;
import raft.harness.system.Operator;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Changes the members and the leader of another store through its {@link Operator}, and proves each
 * change. Only one member is away at a time. Call this class from one {@link Lane}.
 */
final class Operations {
    private static final long EFFECT_NANOS = 15_000_000_000L;
    private static final long PAUSE_NANOS = 200_000_000;
    private static final long STATUS_MILLIS = 1_000;

    /** What the lab does to the process of a node that returns. */
    interface Returns {
        /** Ends the node and deletes its files. */
        FaultOutcome empty(long fault, String node);

        /** Starts the node unless it runs. */
        FaultOutcome start(long fault, String node);
    }

    /** How far the absence of a member has come. */
    private enum Stage {
        ASKED,
        REMOVED,
        PREPARED
    }

    private record Absence(long fault, String node, Stage stage) {}

    private interface Attempt {
        /**
         * @param via the leader, or else any node that answers
         */
        boolean succeeds(String via) throws IOException;
    }

    private final Supplier<Operator> operator;
    private final StatusProbe statuses;
    private final Returns returns;
    private @Nullable Absence absence;
    private List<String> members = List.of();
    private String problem = "";

    /** Whether the absent member should be back, but adding it has failed. */
    private volatile boolean isOverdue;

    /** The proofs for members that returned only at a {@link #retry}, by fault. */
    private final Map<Long, FaultOutcome> lateReturns = new HashMap<>();

    private final AtomicBoolean isRetryQueued = new AtomicBoolean();
    private int turn;

    Operations(Supplier<Operator> operator, StatusProbe statuses, Returns returns) {
        this.operator = operator;
        this.statuses = statuses;
        this.returns = returns;
    }

    FaultOutcome transfer(String to) {
        String[] from = {""};
        boolean leads =
                repeat(
                        "",
                        via -> {
                            if (via.equals(to) && isLeader(to)) {
                                return true;
                            }
                            if (isLeader(via)) {
                                from[0] = via;
                                operator.get().transfer(via, to);
                            }
                            return false;
                        });
        return !leads
                ? Findings.of(Status.INDETERMINATE, to + " does not lead" + problem)
                : from[0].isEmpty()
                        ? Findings.of(Status.INDETERMINATE, to + " led before it was asked to")
                        : Findings.of(
                                Status.INSTALLED,
                                from[0] + " was asked to hand over, and " + to + " leads");
    }

    FaultOutcome remove(long fault, String node) {
        if (absence != null) {
            return Findings.of(Status.SKIPPED, absence.node + " is still removed");
        }
        if (!repeat(node, via -> isMember(via, node), true)) {
            return Findings.of(Status.SKIPPED, node + " is not known to be a member" + problem);
        }
        List<String> before = members;
        if (before.size() < 2) {
            return Findings.of(Status.SKIPPED, node + " is the last member");
        }
        absence = new Absence(fault, node, Stage.ASKED);
        boolean gone =
                repeat(
                        node,
                        via -> {
                            if (isMember(via, node)) {
                                operator.get().remove(via, node);
                            }
                            return !isMember(via, node);
                        },
                        true);
        absence = new Absence(fault, node, gone ? Stage.REMOVED : Stage.ASKED);
        return Findings.of(
                gone ? Status.INSTALLED : Status.INDETERMINATE,
                "the members are " + members + ", previously " + before + (gone ? "" : problem));
    }

    /**
     * Adds the node that this fault removed. If the outcome is not {@code INSTALLED}, the caller
     * may try again.
     */
    FaultOutcome restore(long fault) {
        if (absence == null || absence.fault != fault) {
            return lateReturns.getOrDefault(
                    fault, Findings.of(Status.SKIPPED, "this fault removed no member"));
        }
        FaultOutcome outcome = bringBack(absence);
        isOverdue = absence != null;
        return outcome;
    }

    /**
     * Tries again to add an overdue member, because the fault that was in the way may have ended.
     * Otherwise the member would stay away until the end, and later faults might aim at it. Any
     * thread may call this.
     */
    void retryOn(Lane lane) {
        if (isOverdue && isRetryQueued.compareAndSet(false, true)) {
            var _ =
                    lane.submit(
                            () -> {
                                retry();
                                return true;
                            });
        }
    }

    private void retry() {
        isRetryQueued.set(false);
        if (isOverdue && absence != null) {
            long fault = absence.fault;
            lateReturns.put(fault, restore(fault));
        }
    }

    private FaultOutcome bringBack(Absence away) {
        long fault = away.fault;
        String node = away.node;
        if (away.stage == Stage.ASKED
                && !repeat(node, via -> isMember(via, node) || !members.isEmpty())) {
            return Findings.of(Status.INDETERMINATE, "the members are unknown" + problem);
        }
        if (away.stage == Stage.REMOVED || (away.stage == Stage.ASKED && !members.contains(node))) {
            FaultOutcome emptied =
                    operator.get().rejoinsEmpty()
                            ? returns.empty(fault, node)
                            : returns.start(fault, node);
            if (emptied.status() == Status.INSTALLED
                    && operator.get().rejoinsEmpty()
                    && operator.get().rejoinsRunning()) {
                emptied = returns.start(fault, node);
            }
            if (emptied.status() != Status.INSTALLED) {
                return emptied;
            }
            absence = new Absence(fault, node, Stage.PREPARED);
        }
        boolean added =
                repeat(
                        node,
                        via -> {
                            if (!isMember(via, node)) {
                                operator.get().add(via, node);
                            }
                            return isMember(via, node);
                        });
        if (!added) {
            return Findings.of(Status.INDETERMINATE, "the members are " + members + problem);
        }
        FaultOutcome outcome =
                Findings.all(
                        List.of(
                                Findings.of(Status.INSTALLED, "the members are " + members),
                                returns.start(fault, node)));
        absence = outcome.status() == Status.INSTALLED ? null : absence;
        return outcome;
    }

    void restoreAll() {
        if (absence != null) {
            var _ = restore(absence.fault);
        }
    }

    private boolean isMember(String via, String node) throws IOException {
        members = operator.get().members(via).stream().sorted().toList();
        return members.contains(node);
    }

    private boolean isLeader(String node) {
        return statuses.askNow(node, STATUS_MILLIS).isLeader();
    }

    /**
     * Repeats an attempt until it succeeds or the time is up. It never goes through the node {@code
     * except}.
     */
    private boolean repeat(String except, Attempt attempt) {
        return repeat(except, attempt, false);
    }

    /**
     * @param mayLead whether that node gets every other attempt while it leads, because not all
     *     stores pass requests on to their leader
     */
    private boolean repeat(String except, Attempt attempt, boolean mayLead) {
        long deadline = System.nanoTime() + EFFECT_NANOS;
        problem = "";
        int attemptCount = 0;
        while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted()) {
            boolean isItsTurn = mayLead && attemptCount++ % 2 == 1;
            List<NodeStatus> up =
                    statuses.statuses(STATUS_MILLIS).join().stream()
                            .filter(NodeStatus::reachable)
                            .filter(
                                    status ->
                                            !status.node().equals(except)
                                                    || (isItsTurn && status.isLeader()))
                            .toList();
            try {
                if (!up.isEmpty()
                        && attempt.succeeds(
                                up.stream()
                                        .filter(NodeStatus::isLeader)
                                        .max(Comparator.comparingLong(NodeStatus::term))
                                        .orElse(up.get(turn++ % up.size()))
                                        .node())) {
                    return true;
                }
            } catch (IOException e) {
                problem = "; the last error: " + e.getMessage();
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        return false;
    }
}
