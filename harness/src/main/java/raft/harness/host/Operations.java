package raft.harness.host;

import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.protocol.StatusProbe;
import raft.harness.system.Operator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Changes the members and the leader of another store through its {@link Operator}, and proves each
 * change. Call this class from one {@link Lane}.
 */
final class Operations {
    private static final long EFFECT_NANOS = 15_000_000_000L;
    private static final long PAUSE_NANOS = 100_000_000;
    private static final long STATUS_MILLIS = 1_000;

    /** What the lab does to the process of a node that returns. */
    interface Returns {
        /** Ends the node and deletes its files. */
        FaultOutcome empty(long fault, String node);

        /** Starts the node unless it runs. */
        FaultOutcome start(long fault, String node);
    }

    private static final class Absence {
        final long fault;
        final String node;
        final boolean isAwaited;

        /** Whether the node is ready to be added. */
        boolean isPrepared;

        /** Whether it should be back, but adding it has failed. */
        volatile boolean isOverdue;

        Absence(long fault, String node, boolean isAwaited) {
            this.fault = fault;
            this.node = node;
            this.isAwaited = isAwaited;
        }
    }

    private interface Attempt {
        /**
         * @param via the leader, or else any node that answers
         */
        boolean succeeds(String via) throws IOException;
    }

    private final Supplier<Operator> operator;
    private final StatusProbe statuses;
    private final Returns returns;
    private final Map<String, Absence> absences = new ConcurrentSkipListMap<>();

    /** The changes of members that were asked for, and may have no answer yet. */
    private final List<CompletableFuture<Void>> openChanges = new ArrayList<>();

    private List<String> members = List.of();
    private String problem = "";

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

    /** Sends a request, and does not wait for its answer. */
    FaultOutcome ask(long fault, FaultAction.AdminRequest request) {
        String node = request.node();
        switch (request.change()) {
            case TRANSFER -> {
                var _ = send(request);
            }
            case REMOVE -> {
                String obstacle = whyNotRemoved(node);
                if (!obstacle.isEmpty()) {
                    return Findings.of(Status.SKIPPED, obstacle);
                }
                absences.put(node, new Absence(fault, node, false));
                openChanges.add(send(request));
            }
            case ADD -> {
                Absence away = absences.get(node);
                if (away == null || !away.isAwaited) {
                    return Findings.of(Status.SKIPPED, node + " is not known to be removed");
                }
                FaultOutcome prepared = prepare(away);
                if (prepared.status() != Status.INSTALLED) {
                    return prepared;
                }
                openChanges.add(send(request));
            }
        }
        return Findings.of(Status.INSTALLED, "the client was told to " + request);
    }

    private CompletableFuture<Void> send(FaultAction.AdminRequest request) {
        Runnable work =
                () -> {
                    try {
                        switch (request.change()) {
                            case REMOVE -> operator.get().remove(request.via(), request.node());
                            case ADD -> operator.get().add(request.via(), request.node());
                            case TRANSFER -> operator.get().transfer(request.via(), request.node());
                        }
                    } catch (IOException e) {
                        // An interrupted change often fails. The heal asks who the members are.
                    }
                };
        return CompletableFuture.runAsync(
                work, Thread.ofPlatform().daemon().name("admin-request")::start);
    }

    private String whyNotRemoved(String node) {
        return absences.values().stream()
                .filter(away -> away.isOverdue || away.node.equals(node))
                .map(away -> away.node + " is still removed")
                .findFirst()
                .orElse("");
    }

    FaultOutcome remove(long fault, String node) {
        String obstacle = whyNotRemoved(node);
        if (!obstacle.isEmpty()) {
            return Findings.of(Status.SKIPPED, obstacle);
        }
        if (!repeat(node, via -> isMember(via, node), true)) {
            return Findings.of(Status.SKIPPED, node + " is not known to be a member" + problem);
        }
        List<String> before = members;
        if (before.size() < 2) {
            return Findings.of(Status.SKIPPED, node + " is the last member");
        }
        absences.put(node, new Absence(fault, node, true));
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

        return Findings.of(
                gone ? Status.INSTALLED : Status.INDETERMINATE,
                "the members are " + members + ", previously " + before + (gone ? "" : problem));
    }

    /**
     * Adds the node that this fault removed. If the outcome is not {@code INSTALLED}, the caller
     * may try again.
     */
    FaultOutcome restore(long fault) {
        Absence away =
                absences.values().stream()
                        .filter(one -> one.fault == fault)
                        .findFirst()
                        .orElse(null);
        if (away == null) {
            return lateReturns.getOrDefault(
                    fault, Findings.of(Status.SKIPPED, "this fault removed no member"));
        }
        openChanges.forEach(CompletableFuture::join);
        openChanges.clear();
        FaultOutcome outcome = bringBack(away);
        away.isOverdue = outcome.status() != Status.INSTALLED;
        if (!away.isOverdue) {
            absences.remove(away.node);
        }
        return outcome;
    }

    /**
     * Tries again to add an overdue member, because the fault that was in the way may have ended.
     * Otherwise the member would stay away until the end, and later faults might aim at it. Any
     * thread may call this.
     */
    void retryOn(Lane lane) {
        if (absences.values().stream().anyMatch(away -> away.isOverdue)
                && isRetryQueued.compareAndSet(false, true)) {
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
        for (Absence away : absences.values()) {
            if (away.isOverdue && away.isAwaited) {
                lateReturns.put(away.fault, restore(away.fault));
            }
        }
    }

    /** A node loses its files only if the present leader says that it is no member. */
    private FaultOutcome prepare(Absence away) {
        String node = away.node;
        if (!away.isPrepared
                && !repeat(node, via -> isMember(via, node) || !members.isEmpty(), true)) {
            return Findings.of(Status.INDETERMINATE, "the members are unknown" + problem);
        }
        if (away.isPrepared || members.contains(node)) {
            return Findings.of(Status.INSTALLED, "the members are " + members);
        }
        Operator store = operator.get();
        FaultOutcome outcome =
                store.rejoinsEmpty()
                        ? returns.empty(away.fault, node)
                        : returns.start(away.fault, node);
        if (outcome.status() == Status.INSTALLED
                && store.rejoinsEmpty()
                && store.rejoinsRunning()) {
            outcome = returns.start(away.fault, node);
        }
        away.isPrepared = outcome.status() == Status.INSTALLED;
        return outcome;
    }

    private FaultOutcome bringBack(Absence away) {
        String node = away.node;
        FaultOutcome prepared = prepare(away);
        if (prepared.status() != Status.INSTALLED) {
            return prepared;
        }
        boolean added =
                !away.isPrepared
                        || repeat(
                                node,
                                via -> {
                                    if (!isMember(via, node)) {
                                        operator.get().add(via, node);
                                    }
                                    return isMember(via, node);
                                },
                                true);
        if (!added) {
            return Findings.of(Status.INDETERMINATE, "the members are " + members + problem);
        }
        return Findings.all(
                List.of(
                        Findings.of(Status.INSTALLED, "the members are " + members),
                        returns.start(away.fault, node)));
    }

    /** Leaves out the removals that were only asked for, because they may not be committed. */
    void restoreAll() {
        for (Absence away : absences.values()) {
            if (away.isAwaited) {
                var _ = restore(away.fault);
            }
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
