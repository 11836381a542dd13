package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.Completion;
import raft.harness.cluster.HistoryEventFactory;
import raft.harness.cluster.Invocation;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultEffect;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.Findings;
import raft.harness.run.SessionRecord;
import raft.harness.virtual.sim.travel.Moment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records the history of a cluster that a user drives, in memory and in the run's folder.
 *
 * <p>As in a test, an invocation is recorded before the request is sent, and a completion after the
 * answer has arrived. If the file cannot be written, the user is told once and the session
 * continues. Any thread may call {@link #faults}; the rest is for the {@link OwnerThread}.
 */
final class Recorder {
    private static final FaultOutcome NOTHING_LEFT =
            Findings.of(FaultOutcome.Status.INSTALLED, "nothing is left to heal");

    private final Path file;
    private final HistoryHeader header;
    private final Consumer<String> complain;
    private final List<HistoryEvent> events = new ArrayList<>();
    private final Map<String, Long> simulatedTerms = new HashMap<>();
    private final Map<String, FaultEffect> effects = new HashMap<>();
    private final Map<String, FaultSpan> spans = Collections.synchronizedMap(new LinkedHashMap<>());
    private SessionRecord record;
    private HistoryEventFactory historyEventFactory = new HistoryEventFactory();
    private @Nullable HistoryWriter writer;

    Recorder(Path file, HistoryHeader header, Consumer<String> complain) {
        this.file = file;
        this.header = header;
        this.complain = complain;
        this.record = new SessionRecord(header.nodes());
        restart();
    }

    /** Starts an empty history. Called again when a simulated cluster goes back in time. */
    void restart() {
        close();
        events.clear();
        spans.clear();
        simulatedTerms.clear();
        record = new SessionRecord(header.nodes());
        historyEventFactory = new HistoryEventFactory();
        try {
            Files.deleteIfExists(file.resolveSibling(SavedRun.FAULTS));
            writer = new HistoryWriter(file, header);
        } catch (IOException e) {
            writer = null;
            complain.accept("the history cannot be recorded: " + e.getMessage());
        }
    }

    void invoked(Invocation asked, long nowNanos) {
        record.invoked(asked, write(historyEventFactory.invoked(asked, nowNanos)));
    }

    /** Records a completion. Returns null if the operation did not start in this history. */
    @Nullable HistoryEvent completed(Completion.Operation ended, long nowNanos) {
        if (!record.isOpen(ended.invocation().process())) {
            return null;
        }
        HistoryEvent event = write(historyEventFactory.ended(ended, nowNanos));
        record.completed(ended.invocation(), event);
        return event;
    }

    /**
     * @param isTyped false for a fault from the plan of a loaded run
     */
    void injectionAsked(ActiveFault fault, boolean isTyped, long nowNanos) {
        if (writer != null) {
            try {
                FaultFile.append(file.resolveSibling(""), fault);
            } catch (IOException e) {
                giveUp(e);
            }
        }
        effects.put(ActiveFault.name(fault.kind(), fault.id()), FaultEffect.of(fault.action()));
        write(historyEventFactory.faultAsked(fault, true, nowNanos));
        record.injectionAsked(fault, isTyped, nowNanos);
    }

    void healAsked(ActiveFault fault, long nowNanos) {
        write(historyEventFactory.faultAsked(fault, false, nowNanos));
        record.healAsked(fault, nowNanos);
    }

    void faultChanged(ActiveFault fault, Completion.FaultChange change, long nowNanos) {
        write(
                historyEventFactory.faultChanged(
                        fault, change.injected(), change.outcome(), nowNanos));
        record.faultChanged(change, nowNanos);
        // The user cannot heal such a fault, so a report would show it as active until the end.
        if (change.injected() && record.isTyped(fault) && LiveFaults.isInstant(fault.action())) {
            healAsked(fault, nowNanos);
            faultChanged(
                    fault, new Completion.FaultChange(fault.id(), false, NOTHING_LEFT), nowNanos);
        }
    }

    /** Notes the elections of a simulated cluster. */
    void changed(Moment moment) {
        for (Moment.Change change : moment.changes()) {
            if (change.field().equals("term")) {
                simulatedTerms.put(change.node(), Long.parseLong(change.after()));
            }
        }
        for (Moment.Change change : moment.changes()) {
            if (change.field().equals("role") && change.after().equals("leader")) {
                long term = simulatedTerms.getOrDefault(change.node(), 0L);
                record.run().elected(moment.occurrence().timeNanos(), change.node(), term);
            }
        }
    }

    private HistoryEvent write(HistoryEvent event) {
        events.add(event);
        if (event.process() == HistoryEvent.NEMESIS) {
            FaultSpan.add(spans, event, effects);
        }
        HistoryWriter out = writer;
        if (out != null) {
            try {
                out.append(event);
            } catch (IOException e) {
                giveUp(e);
            }
        }
        return event;
    }

    private void giveUp(IOException cause) {
        complain.accept("the history can no longer be recorded: " + cause.getMessage());
        close();
    }

    Path file() {
        return file;
    }

    HistoryHeader header() {
        return header;
    }

    History history() {
        return new History(header, List.copyOf(events));
    }

    /** Returns the faults of the history. */
    List<FaultSpan> faults() {
        return List.copyOf(spans.values());
    }

    /** Returns the record of the present history. A {@link #restart} replaces it. */
    SessionRecord record() {
        return record;
    }

    void close() {
        HistoryWriter out = writer;
        writer = null;
        if (out != null) {
            try {
                out.close();
            } catch (IOException e) {
                complain.accept("the history may be incomplete: " + e.getMessage());
            }
        }
    }
}
