package raft.harness.run;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Promise;
import raft.harness.judge.Evidence;
import raft.harness.judge.Judgment;
import raft.harness.judge.RunRecord.FaultRecord;
import raft.harness.judge.StaleReads;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * What the nodes of a session do not promise.
 *
 * <p>A test injects only faults that its nodes must survive. A user of the shell can do more, such
 * as restart a program that saves nothing. What goes wrong after that proves no bug.
 *
 * @param repairsLogs whether a node must survive the loss of synced data, which Raft itself does
 *     not require
 */
public record SessionWaivers(Set<Promise> waived, boolean repairsLogs) {
    public static final SessionWaivers NONE = new SessionWaivers(Set.of(), true);

    /**
     * A reason why a part of the evidence cannot accuse the nodes.
     *
     * @param cause completes the sentence "that proves no bug, because …"
     * @param rest returns the evidence without that part
     */
    record Excuse(String cause, UnaryOperator<Evidence> rest) {}

    public SessionWaivers {
        waived = Set.copyOf(waived);
    }

    /**
     * @param otherWriters why clients outside of the history may have changed the data, or ""
     */
    List<Excuse> excuses(SessionRecord session, String otherWriters) {
        List<Excuse> excuses = new ArrayList<>();
        for (FaultRecord fault : session.run().faults()) {
            if (session.isTyped(fault.resolved) && !fault.wasSkipped()) {
                excuses.addAll(excuses(fault));
            }
        }
        if (waived.contains(Promise.FRESH_READS)) {
            excuses.add(new Excuse("fresh reads are waived", SessionWaivers::withoutStaleReads));
        }
        if (!otherWriters.isEmpty()) {
            excuses.add(new Excuse(otherWriters, SessionWaivers::withoutHistory));
        }

        return excuses;
    }

    private List<Excuse> excuses(FaultRecord fault) {
        FaultAction action = fault.resolved.action();
        String name = "fault " + fault.resolved.id();
        if (action instanceof FaultAction.LogDamage && !repairsLogs) {
            return after(fault.askedNanos, name + " destroyed data that a node had synced");
        }
        if (action instanceof FaultAction.Clock && waived.contains(Promise.WRONG_CLOCKS)) {
            return after(fault.askedNanos, name + " changed a clock that the nodes rely on");
        }
        if (action.mayRestart() && waived.contains(Promise.DURABILITY)) {
            String cause = name + " restarted a node that does not guarantee to save its state";
            return after(restartNanos(fault), cause);
        }
        return List.of();
    }

    /** Returns -1 if the node is still down, so that it cannot have shown what it forgot. */
    private static long restartNanos(FaultRecord fault) {
        return switch (fault.resolved.action()) {
            case FaultAction.Kill _, FaultAction.Stop _, FaultAction.LostWrites _ ->
                    fault.healAskedNanos;
            default -> fault.askedNanos;
        };
    }

    private static List<Excuse> after(long nanos, String cause) {
        return nanos < 0 ? List.of() : List.of(new Excuse(cause, all -> upTo(nanos, all)));
    }

    /** Leaves out the findings without a time, and the nodes' output, which has none either. */
    private static Evidence upTo(long nanos, Evidence all) {
        long millis = all.startMillis() + nanos / 1_000_000;
        List<Judgment> earlier =
                all.seenLive().stream()
                        .filter(one -> !one.isViolation() || isBefore(one, millis))
                        .toList();
        History history = all.history();
        if (history != null) {
            List<HistoryEvent> events =
                    history.events().stream().filter(event -> event.timeNanos() <= nanos).toList();
            history = new History(history.header(), events);
        }
        return new Evidence(history, all.record(), earlier, null, all.startMillis());
    }

    private static boolean isBefore(Judgment finding, long millis) {
        return finding.millis() >= 0 && finding.millis() < millis;
    }

    private static Evidence withoutStaleReads(Evidence all) {
        History fresh = all.history() == null ? null : StaleReads.without(all.history());
        return new Evidence(fresh, all.record(), all.seenLive(), all.nodeLogs(), all.startMillis());
    }

    static Evidence withoutHistory(Evidence all) {
        return new Evidence(null, all.record(), all.seenLive(), all.nodeLogs(), all.startMillis());
    }
}
