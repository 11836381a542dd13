package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultAction.AdminRequest.Change;
import raft.harness.faults.FaultOutcome;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Judges the changes of members and of the leader that a run has asked its store for. Beside
 * another fault any of them may fail, so only a failure on a healthy cluster counts.
 */
public final class MemberChanges {

    private record Attempt(Change change, FaultOutcome outcome, boolean wasHealthy) {

        boolean hasSucceeded() {
            return outcome.status() == FaultOutcome.Status.INSTALLED;
        }

        boolean counts() {
            return hasSucceeded()
                    || (wasHealthy && outcome.status() == FaultOutcome.Status.INDETERMINATE);
        }
    }

    private final RunRecord record;
    private final List<Attempt> attempts = new ArrayList<>();

    public MemberChanges(RunRecord record) {
        this.record = record;
        for (RunRecord.FaultRecord fault : record.faults()) {
            switch (fault.resolved.action()) {
                case FaultAction.AddVoter _ -> {
                    addInjection(fault, Change.ADD);
                    addHeal(fault, Change.REMOVE);
                }
                case FaultAction.RemoveVoter _ -> {
                    addInjection(fault, Change.REMOVE);
                    addHeal(fault, Change.ADD);
                }
                case FaultAction.TransferLeadership _ -> addInjection(fault, Change.TRANSFER);
                case FaultAction other when !other.nodesThatLeave().isEmpty() -> {
                    // Its heal also succeeds if the node has never left.
                    if (fault.wasLeftInForce()) {
                        addHeal(fault, Change.ADD);
                    }
                }
                default -> {}
            }
        }
    }

    private void addInjection(RunRecord.FaultRecord fault, Change change) {
        add(fault, change, fault.injected, fault.askedNanos, fault.installedNanos);
    }

    private void addHeal(RunRecord.FaultRecord fault, Change change) {
        if (fault.wasInstalled()) {
            add(fault, change, fault.healed, fault.healAskedNanos, fault.healedNanos);
        }
    }

    private void add(
            RunRecord.FaultRecord fault,
            Change change,
            @Nullable FaultOutcome outcome,
            long fromNanos,
            long toNanos) {
        if (outcome != null) {
            boolean wasHealthy =
                    outcome.status() == FaultOutcome.Status.INDETERMINATE
                            && toNanos >= fromNanos
                            && record.hasWrittenAfter(fromNanos)
                            && record.faults().stream()
                                    .filter(other -> !other.equals(fault))
                                    .noneMatch(other -> mayDisturb(other, fromNanos, toNanos));
            attempts.add(new Attempt(change, outcome, wasHealthy));
        }
    }

    private static boolean mayDisturb(RunRecord.FaultRecord fault, long fromNanos, long toNanos) {
        boolean lasts =
                fault.mayLast()
                        || fault.healedNanos > fromNanos
                        || fault.resolved.action() instanceof FaultAction.LogDamage;
        return lasts && !fault.wasSkipped() && fault.askedNanos < toNanos;
    }

    /** Returns a violation if the store has kept confirming a change that never took effect. */
    List<Judgment> ignored() {
        return attempts.stream()
                .filter(one -> one.wasHealthy && one.outcome.wasIgnored())
                .limit(1)
                .map(one ->
                        Judgment.violation(
                                Rules.CHANGES_TAKE_EFFECT,
                                "The store has confirmed %s again and again, on a healthy cluster, but %s."
                                        .formatted(request(one.change), evidence(one))))
                .toList();
    }

    /**
     * Returns a gate for each kind of change that has succeeded, or has failed on a healthy
     * cluster.
     */
    public List<Gate> gates() {
        Map<Change, Attempt> best = new EnumMap<>(Change.class);
        attempts.stream()
                .filter(Attempt::counts)
                .forEach(one ->
                        best.merge(
                                one.change,
                                one,
                                (first, next) -> first.hasSucceeded() ? first : next));
        return best.values().stream().map(MemberChanges::gate).toList();
    }

    /** Returns whether a gate is one of {@link #gates}. */
    public static boolean isGate(String name) {
        return Stream.of(Change.values()).map(MemberChanges::gateName).anyMatch(name::equals);
    }

    private static Gate gate(Attempt best) {
        String request = request(best.change);
        return new Gate(
                gateName(best.change),
                best.hasSucceeded(),
                best.hasSucceeded()
                        ? request + " succeeded"
                        : "%s never succeeded, even on a healthy cluster: %s; mend it, or remove it from the client"
                                .formatted(request, evidence(best)));
    }

    private static String gateName(Change change) {
        return request(change) + "-succeeded";
    }

    private static String evidence(Attempt attempt) {
        return String.join("; ", attempt.outcome.evidence());
    }

    /** Returns the name of the client's function. */
    private static String request(Change change) {
        return switch (change) {
            case ADD -> "add_member";
            case REMOVE -> "remove_member";
            case TRANSFER -> "transfer_leader";
        };
    }
}
