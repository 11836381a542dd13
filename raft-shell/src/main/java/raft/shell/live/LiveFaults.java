package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.Completion;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The faults of a cluster that a user drives: which ones are active, and which outcomes a command
 * waits for. Any thread may call {@link #inForce} and {@link #command}; the rest is for the {@link
 * OwnerThread}.
 */
final class LiveFaults {
    private final Map<Long, ActiveFault> known = new HashMap<>();
    private final Map<Long, String> commands = new ConcurrentHashMap<>();
    private final Map<Long, FaultInForce> active = new TreeMap<>();
    private final Map<Long, CompletableFuture<FaultOutcome>> awaited = new HashMap<>();
    private final Set<Long> healing = new HashSet<>();
    private final Map<Long, FaultOutcome> healed = new HashMap<>();
    private volatile List<FaultInForce> inForce = List.of();
    private long nextId = 1;

    List<FaultInForce> inForce() {
        return inForce;
    }

    /** Returns null unless the user has typed this fault. */
    @Nullable String command(long id) {
        return commands.get(id);
    }

    String words(ActiveFault fault) {
        return commands.getOrDefault(fault.id(), fault.kind());
    }

    /** Gives a fault that the user typed its number. */
    ActiveFault create(String command, String kind, FaultAction action) {
        ActiveFault fault = new ActiveFault(nextId, kind, action);
        learn(fault, command);
        return fault;
    }

    /**
     * Remembers a fault, which may come from the past of a simulated run.
     *
     * @param command the command that injected it; "" if it comes from a plan
     */
    void learn(ActiveFault fault, String command) {
        known.put(fault.id(), fault);
        nextId = Math.max(nextId, fault.id() + 1);
        if (!command.isEmpty()) {
            commands.put(fault.id(), command);
        }
    }

    @Nullable ActiveFault withId(long id) {
        return known.get(id);
    }

    boolean isActive(ActiveFault fault) {
        return active.containsKey(fault.id());
    }

    void healAsked(ActiveFault fault) {
        healing.add(fault.id());
    }

    /** Returns whether the fault's end was requested, and has no outcome yet. */
    boolean isHealing(ActiveFault fault) {
        return healing.contains(fault.id());
    }

    /** Returns the evidence that a fault is gone, or null if it was not healed. */
    @Nullable FaultOutcome healOutcome(ActiveFault fault) {
        return healed.get(fault.id());
    }

    /** Completes {@code answer} when the fault is next injected or healed. */
    void await(ActiveFault fault, CompletableFuture<FaultOutcome> answer) {
        awaited.put(fault.id(), answer);
    }

    void changed(ActiveFault fault, Completion.FaultChange change) {
        if (!change.injected()) {
            healing.remove(fault.id());
            healed.put(fault.id(), change.outcome());
            active.remove(fault.id());
            inForce = List.copyOf(active.values());
        } else if (lasts(fault) && change.outcome().status() != FaultOutcome.Status.SKIPPED) {
            add(new FaultInForce(words(fault), fault, change.outcome()));
        }
        CompletableFuture<FaultOutcome> waiting = awaited.remove(fault.id());
        if (waiting != null) {
            waiting.complete(change.outcome());
        }
    }

    private static boolean lasts(ActiveFault fault) {
        return !isInstant(fault.action()) && !fault.isPermanent();
    }

    /** Returns whether a fault leaves nothing to heal. */
    static boolean isInstant(FaultAction action) {
        return action instanceof FaultAction.RaftCommand
                || action instanceof FaultAction.ClockReset;
    }

    private void add(FaultInForce fault) {
        active.put(fault.fault().id(), fault);
        inForce = List.copyOf(active.values());
    }

    void clearActive() {
        active.clear();
        healing.clear();
        healed.clear();
        inForce = List.of();
    }

    boolean isAwaited(ActiveFault fault) {
        return awaited.containsKey(fault.id());
    }

    boolean isAwaited() {
        return !awaited.isEmpty();
    }

    void failAwaited(RuntimeException problem) {
        awaited.values().forEach(waiting -> waiting.completeExceptionally(problem));
        awaited.clear();
    }
}
