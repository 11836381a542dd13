package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryWriter;
import raft.harness.cluster.Chronicle;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;
import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultOutcome;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Records the history of a cluster that a user drives, in memory and in the run's folder.
 *
 * <p>As in a test, an invocation is recorded before the request is sent, and a completion after the
 * answer has arrived. If the file cannot be written, the user is told once and the session
 * continues. Only the cluster's owner thread may use a recorder.
 */
final class Recorder {
    private final Path file;
    private final HistoryHeader header;
    private final Consumer<String> complain;
    private final List<HistoryEvent> events = new ArrayList<>();
    private final Set<Long> open = new TreeSet<>();
    private Chronicle chronicle = new Chronicle();
    private @Nullable HistoryWriter writer;

    Recorder(Path file, HistoryHeader header, Consumer<String> complain) {
        this.file = file;
        this.header = header;
        this.complain = complain;
        restart();
    }

    /** Starts an empty history. Called again when a simulated cluster goes back in time. */
    void restart() {
        close();
        events.clear();
        open.clear();
        chronicle = new Chronicle();
        try {
            writer = new HistoryWriter(file, header);
        } catch (IOException e) {
            writer = null;
            complain.accept("the history cannot be recorded: " + e.getMessage());
        }
    }

    void invoked(Invocation asked, long nowNanos) {
        open.add(asked.process());
        write(chronicle.invoked(asked, nowNanos));
    }

    /** Records a completion. Returns null if the operation did not start in this history. */
    @Nullable HistoryEvent completed(Completion.Operation ended, long nowNanos) {
        return open.remove(ended.invocation().process())
                ? write(chronicle.ended(ended, nowNanos))
                : null;
    }

    void faultAsked(ActiveFault fault, boolean inject, long nowNanos) {
        write(chronicle.faultAsked(fault, inject, nowNanos));
    }

    void faultChanged(ActiveFault fault, boolean inject, FaultOutcome outcome, long nowNanos) {
        write(chronicle.faultChanged(fault, inject, outcome, nowNanos));
    }

    private HistoryEvent write(HistoryEvent event) {
        events.add(event);
        HistoryWriter out = writer;
        if (out != null) {
            try {
                out.append(event);
            } catch (IOException e) {
                complain.accept("the history can no longer be recorded: " + e.getMessage());
                close();
            }
        }
        return event;
    }

    Path file() {
        return file;
    }

    HistoryHeader header() {
        return header;
    }

    List<HistoryEvent> events() {
        return List.copyOf(events);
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
