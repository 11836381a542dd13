package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.protocol.StatusProbe;
import raft.harness.cluster.NodeStatus;
import raft.harness.cluster.Timeline;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.faults.ImpossibleRequestException;
import raft.harness.system.Operator;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Changes the members and the leader of real nodes through their {@link Operator}, and proves each
 * change. Call this class from one {@link Lane}.
 */
final class Operations {
    private static final long EFFECT_NANOS = 15_000_000_000L;
    private static final long PAUSE_NANOS = 100_000_000;
    private static final long STATUS_MILLIS = 1_000;

    /**
     * A store may confirm a change before its commit, and then lose it with a leader; but not so
     * often.
     */
    private static final int IGNORED_REQUESTS_MIN = 10;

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
    private final Eavesdropper eavesdropper;
    private final Returns returns;
    private final Timeline timeline;
    private final List<String> founders;

    /** The removed nodes, by fault. */
    private final Map<Long, Absence> absences = new ConcurrentSkipListMap<>();

    /** The nodes that {@link #add} has added, by fault. */
    private final Map<Long, String> additions = new TreeMap<>();

    /** The changes of members that were asked for, and may have no answer yet. */
    private final List<CompletableFuture<Void>> openChanges = new ArrayList<>();

    private List<String> members = List.of();
    private String problem = "";

    /** What it means that the last {@link #repeat} has failed. */
    private Status failure = Status.INDETERMINATE;

    /** The proofs for members that returned only at a {@link #retry}, by fault. */
    private final Map<Long, FaultOutcome> lateReturns = new HashMap<>();

    private final AtomicBoolean isRetryQueued = new AtomicBoolean();
    private int turn;

    /** How often the store has confirmed the present change. */
    private int confirmedCount;

    /**
     * @param founders the initial members
     */
    Operations(
            Supplier<Operator> operator,
            List<String> founders,
            StatusProbe statuses,
            Eavesdropper eavesdropper,
            Returns returns) {
        this.founders = founders;
        this.operator = operator;
        this.statuses = statuses;
        this.eavesdropper = eavesdropper;
        this.returns = returns;
        this.timeline = statuses.timeline();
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
                ? Findings.of(failure, to + " does not lead" + problem)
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
                String obstacle = whyNotRemoved(away -> away.node.equals(node));
                if (!obstacle.isEmpty()) {
                    return Findings.of(Status.SKIPPED, obstacle);
                }
                absences.put(fault, new Absence(fault, node, false));
                openChanges.add(send(request));
            }
            case ADD -> {
                Absence away = absenceOf(node);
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
                work, task -> timeline.startThread("admin-request", task));
    }

    /** It has a thread of its own, so that other requests can come meanwhile. */
    CompletableFuture<FaultOutcome> maintain(String node) {
        Supplier<FaultOutcome> work =
                () -> {
                    try {
                        operator.get().maintain(node);
                        return Findings.of(
                                Status.INSTALLED,
                                "the client has confirmed the maintenance of " + node);
                    } catch (ImpossibleRequestException e) {
                        return Findings.of(Status.SKIPPED, String.valueOf(e.getMessage()));
                    } catch (IOException e) {
                        return Findings.of(Status.INDETERMINATE, String.valueOf(e.getMessage()));
                    }
                };
        return CompletableFuture.supplyAsync(
                work, task -> timeline.startThread("admin-request", task));
    }

    private @Nullable Absence absenceOf(String node) {
        return absences.values().stream()
                .filter(away -> away.node.equals(node))
                .findFirst()
                .orElse(null);
    }

    private String whyNotRemoved(Predicate<Absence> isInTheWay) {
        return absences.values().stream()
                .filter(away -> away.isOverdue || isInTheWay.test(away))
                .map(away -> away.node + " is still removed")
                .findFirst()
                .orElse("");
    }

    FaultOutcome remove(long fault, String node) {
        // Another fault, or the user of the shell, may have added a removed node again.
        String obstacle =
                whyNotRemoved(
                        away -> away.node.equals(node) && (!away.isAwaited || away.isPrepared));
        if (!obstacle.isEmpty()) {
            return Findings.of(Status.SKIPPED, obstacle);
        }
        // A node that answers may not know yet that this member has returned.
        boolean mustBeMember = founders.contains(node) && absenceOf(node) == null;
        if (!repeat(node, via -> isMember(via, node) || !mustBeMember, true)
                || !members.contains(node)) {
            return Findings.of(Status.SKIPPED, node + " is not known to be a member" + problem);
        }
        String reason = operator.get().whyItMustStay(node, members);
        if (!reason.isEmpty()) {
            return Findings.of(Status.SKIPPED, reason);
        }
        FaultOutcome outcome = takeOut(node);
        // A removal that was not seen may still happen.
        if (outcome.status() != Status.SKIPPED) {
            absences.put(fault, new Absence(fault, node, true));
        }
        return outcome;
    }

    /** Adds a spare node, or a member that another fault has removed. */
    FaultOutcome add(long fault, String node) {
        if (!readMembers(node)) {
            return unknownMembers();
        }
        if (members.contains(node)) {
            return Findings.of(Status.SKIPPED, node + " is already one of the members " + members);
        }
        FaultOutcome outcome = putIn(node);
        if (outcome.status() != Status.SKIPPED) {
            additions.put(fault, node);
        }
        return outcome;
    }

    /** Removes the node that this fault added, unless it would be a member without the fault. */
    FaultOutcome undoAddition(long fault) {
        String node = additions.get(fault);
        if (node == null) {
            return Findings.of(Status.SKIPPED, "this fault added no member");
        }
        if (founders.contains(node) && absenceOf(node) == null) {
            return Findings.of(Status.INSTALLED, node + " stays, because its removal is healed");
        }
        return readMembers(node) ? takeOut(node) : unknownMembers();
    }

    private FaultOutcome takeOut(String node) {
        return change(
                node,
                via -> {
                    if (isMember(via, node)) {
                        operator.get().remove(via, node);
                        confirmedCount++;
                    }
                    return !isMember(via, node);
                });
    }

    private FaultOutcome putIn(String node) {
        FaultOutcome added =
                change(
                        node,
                        via -> {
                            if (!isMember(via, node)) {
                                operator.get().add(via, node);
                                confirmedCount++;
                            }
                            return isMember(via, node);
                        });
        // A node that may have ended is started only after this.
        return added.status() != Status.INSTALLED
                        || returnsAnew()
                        || repeat("", via -> hasHeard(via, node))
                ? added
                : Findings.of(
                        Status.INDETERMINATE,
                        node + " does not know that it is one of the members " + members);
    }

    /** If the nodes report their voters, a new member must report itself as one. */
    private boolean hasHeard(String via, String node) {
        return statuses.askNow(via, STATUS_MILLIS).voters().isEmpty()
                || statuses.askNow(node, STATUS_MILLIS).voters().contains(node);
    }

    private FaultOutcome change(String node, Attempt attempt) {
        List<String> before = members;
        confirmedCount = 0;
        boolean isDone = repeat(node, attempt, true);
        return new FaultOutcome(
                isDone ? Status.INSTALLED : failure,
                List.of(
                        "the members are "
                                + members
                                + ", previously "
                                + before
                                + (isDone ? "" : problem)),
                !isDone && confirmedCount >= IGNORED_REQUESTS_MIN);
    }

    /** Returns whether {@link #members} is current, before a change that concerns this node. */
    private boolean readMembers(String node) {
        return repeat(node, via -> isMember(via, node) || !members.isEmpty(), true);
    }

    private FaultOutcome unknownMembers() {
        return Findings.of(failure, "the members are unknown" + problem);
    }

    /**
     * Adds the node that this fault removed. If the outcome is not {@code INSTALLED}, the caller
     * may try again.
     */
    FaultOutcome restore(long fault) {
        Absence away = absences.get(fault);
        if (away == null) {
            return lateReturns.getOrDefault(
                    fault, Findings.of(Status.SKIPPED, "this fault removed no member"));
        }
        openChanges.forEach(timeline::join);
        openChanges.clear();
        FaultOutcome outcome = bringBack(away);
        away.isOverdue = outcome.status() != Status.INSTALLED;
        if (!away.isOverdue) {
            absences.remove(fault);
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
                    lane.submit(() -> {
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
        if (!away.isPrepared && !readMembers(node)) {
            return unknownMembers();
        }
        if (away.isPrepared || members.contains(node)) {
            return Findings.of(Status.INSTALLED, "the members are " + members);
        }
        Operator store = operator.get();
        FaultOutcome outcome =
                store.rejoinsEmpty() ? returns.empty(away.fault, node) : restart(away);
        if (outcome.status() == Status.INSTALLED
                && store.rejoinsEmpty()
                && store.rejoinsRunning()) {
            outcome = returns.start(away.fault, node);
        }
        away.isPrepared = outcome.status() == Status.INSTALLED;
        return outcome;
    }

    private FaultOutcome bringBack(Absence away) {
        FaultOutcome outcome = prepare(away);
        if (outcome.status() == Status.INSTALLED && away.isPrepared) {
            outcome = putIn(away.node);
        }
        return outcome.status() == Status.INSTALLED
                ? Findings.all(List.of(outcome, restart(away)))
                : outcome;
    }

    /** Returns whether a removed node may need a new process before it can be a member again. */
    private boolean returnsAnew() {
        return operator.get().mayEndWhenRemoved() || operator.get().rejoinsEmpty();
    }

    /** A node that had no reason to end stays down, so that its crash shows. */
    private FaultOutcome restart(Absence away) {
        return returnsAnew() ? returns.start(away.fault, away.node) : Findings.of(Status.INSTALLED);
    }

    /**
     * Restores the initial members; the next call tries again what has failed. A removal that was
     * only asked for may not be committed, so it is left out if that could cost the node its
     * process.
     */
    void restoreAll() {
        absences.values().removeIf(away -> !founders.contains(away.node));
        additions.values().removeIf(founders::contains);
        for (Absence away : absences.values()) {
            if (away.isAwaited || !returnsAnew()) {
                var _ = restore(away.fault);
            }
        }
        for (String spare : new TreeSet<>(additions.values())) {
            if (takeOut(spare).status() == Status.INSTALLED) {
                additions.values().removeIf(spare::equals);
            }
        }
    }

    private boolean isMember(String via, String node) throws IOException {
        members = operator.get().members(via).stream().sorted().toList();
        return members.contains(node);
    }

    private boolean isLeader(String node) {
        NodeStatus asked = statuses.askNow(node, STATUS_MILLIS);
        return (eavesdropper.showsRoles() ? eavesdropper.status(asked) : asked).isLeader();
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
        long deadline = timeline.nanoTime() + EFFECT_NANOS;
        problem = "";
        failure = Status.INDETERMINATE;
        int attemptCount = 0;
        while (timeline.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted()) {
            boolean isItsTurn = mayLead && attemptCount++ % 2 == 1;
            List<NodeStatus> up =
                    timeline.join(statuses.statuses(STATUS_MILLIS)).stream()
                            .filter(NodeStatus::reachable)
                            .filter(status ->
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
            } catch (ImpossibleRequestException e) {
                problem = "; " + e.getMessage();
                failure = Status.SKIPPED;
                return false;
            } catch (IOException e) {
                problem = "; the last error: " + e.getMessage();
            }
            timeline.pause(PAUSE_NANOS / 1_000_000);
        }
        return false;
    }
}
