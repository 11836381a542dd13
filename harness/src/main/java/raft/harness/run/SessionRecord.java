package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Exit;
import raft.harness.cluster.Invocation;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultKind;
import raft.harness.faults.PlannedFault;
import raft.harness.judge.Gate;
import raft.harness.judge.Judgment;
import raft.harness.judge.Overheard;
import raft.harness.judge.RunRecord;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a session of the shell has seen besides its history. {@link SessionResults} judges it.
 *
 * <p>Unlike a test, a session has no plan and no final phase. It may end at any moment, with active
 * faults and open requests. Not thread-safe.
 */
public final class SessionRecord {
    /** How long the end of a session waits for a node that does not answer. */
    private static final long LAST_QUESTION_MILLIS = 400;

    private final RunRecord record = new RunRecord();
    private final List<String> nodes;
    private final Map<Long, HistoryEvent> openByProcess = new HashMap<>();
    private final Set<Long> faultIds = new HashSet<>();
    private final Set<Long> typedFaultIds = new HashSet<>();
    private long idleSinceNanos;

    final List<Judgment> findings = new ArrayList<>();
    final List<Gate> gates = new ArrayList<>();
    final List<String> warnings = new ArrayList<>();
    List<Exit> exits = List.of();
    Overheard.@Nullable Reading messages;
    String version = "";

    /** When the history began, on the clock of {@link Cluster#utcMillis}. */
    long startMillis;

    public SessionRecord(List<String> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /** Returns the part that a test has too. */
    public RunRecord run() {
        return record;
    }

    // ---- While the session lasts ----

    public void invoked(Invocation asked, HistoryEvent event) {
        endIdleTime(event.timeNanos());
        openByProcess.put(asked.process(), event);
        record.invoked(asked);
    }

    /** Returns whether a process waits for an answer. */
    public boolean isOpen(long process) {
        return openByProcess.containsKey(process);
    }

    public void completed(Invocation asked, HistoryEvent event) {
        HistoryEvent invocation = openByProcess.remove(asked.process());
        if (invocation != null) {
            record.completed(event, invocation, asked.isRead());
            idleSinceNanos = event.timeNanos();
        }
    }

    private void endIdleTime(long nanos) {
        if (openByProcess.isEmpty()) {
            record.idle(idleSinceNanos, nanos);
        }
    }

    /**
     * @param isTyped false for a fault from the plan of a loaded run
     */
    public void injectionAsked(ActiveFault fault, boolean isTyped, long nanos) {
        faultIds.add(fault.id());
        if (isTyped) {
            typedFaultIds.add(fault.id());
        }
        RunRecord.LeaderChange newest = newestLeader();
        String leader = newest == null ? null : newest.leader();
        record.faultAsked(asPlanned(fault, nanos), fault, leader, term(), false, false, nanos);
    }

    /** Returns a plan's entry with the same kind of action. The results name the fault itself. */
    private PlannedFault asPlanned(ActiveFault fault, long nanos) {
        long millis = nanos / 1_000_000;
        FaultKind kind =
                Stream.of(FaultKind.values())
                        .filter(one -> one.label().equals(fault.kind()))
                        .findFirst()
                        .orElseGet(() -> FaultKind.firstWith(fault.action()));
        return new PlannedFault(fault.id(), kind, millis, Long.MAX_VALUE, nodes);
    }

    public void healAsked(ActiveFault fault, long nanos) {
        if (faultIds.contains(fault.id())) {
            record.healAsked(fault.id(), term(), nanos);
        }
    }

    public void faultChanged(Completion.FaultChange change, long nanos) {
        if (faultIds.contains(change.faultId())) {
            record.faultChanged(change, nanos);
        }
    }

    /** Returns whether the user injected this fault. */
    public boolean isTyped(ActiveFault fault) {
        return typedFaultIds.contains(fault.id());
    }

    private RunRecord.@Nullable LeaderChange newestLeader() {
        List<RunRecord.LeaderChange> changes = record.leaderChanges();
        return changes.isEmpty() ? null : changes.getLast();
    }

    private long term() {
        RunRecord.LeaderChange newest = newestLeader();
        return newest == null ? 0 : newest.term();
    }

    // ---- At its end ----

    /**
     * Takes what the cluster knows, before it is closed. Heals nothing, because that may take
     * minutes.
     *
     * @param witness null if the nodes were not watched
     */
    public void end(Cluster cluster, @Nullable Witness witness) {
        long nanos = cluster.nowNanos();
        endIdleTime(nanos);
        record.ended(nanos);
        startMillis = cluster.utcMillis() - nanos / 1_000_000;
        version = cluster.traits().version();
        if (witness != null) {
            findings.addAll(witness.findings(record, LAST_QUESTION_MILLIS));
            messages = witness.reading();
        }
        exits = cluster.exits();
        warnings.addAll(cluster.report().warnings());
    }

    /** Adds a broken rule, or an error of the lab. */
    public void add(Judgment finding) {
        findings.add(finding);
    }

    /** Adds a condition for enough evidence. */
    public void add(Gate gate) {
        gates.add(gate);
    }

    public void warn(String sentence) {
        warnings.add(sentence);
    }
}
