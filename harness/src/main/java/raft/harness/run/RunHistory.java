package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.harness.cluster.ClientSide;
import raft.harness.explain.report.FaultFile;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.faults.ActiveFault;
import raft.harness.judge.StaleReads;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Writes the history of a test, with its faults and raw answers, and checks it while it grows. */
final class RunHistory implements Interpreter.EventLog {
    private final RunContext context;
    private final ClientSide clients;
    private final boolean hasClientProgram;
    private final HistoryWriter history;
    private final RawStoreAnswers answers;
    private final Consumer<HistoryEvent> liveCheck;

    /** Null unless fresh reads are waived. */
    private final @Nullable StaleReads reads;

    RunHistory(
            RunContext context,
            ClientSide clients,
            HistoryWriter history,
            RawStoreAnswers answers,
            boolean waivesFreshReads,
            Consumer<HistoryEvent> liveCheck) {
        this.context = context;
        this.clients = clients;
        this.hasClientProgram = clients.offer() != null;
        this.history = history;
        this.answers = answers;
        this.liveCheck = liveCheck;
        this.reads = waivesFreshReads ? new StaleReads() : null;
    }

    @Override
    public void injects(ActiveFault fault) throws IOException {
        FaultFile.append(context.path(), fault);
    }

    @Override
    public void append(HistoryEvent received) throws IOException {
        HistoryEvent event = hasClientProgram ? masked(received) : received;
        String raw =
                event.type() == HistoryEvent.Type.INVOKE
                        ? null
                        : clients.takeRawAnswer(event.process());
        if (raw != null) {
            answers.add(event, raw);
        }
        write(reads == null ? List.of(event) : reads.next(event));
    }

    /** Writes the events that it has held back. */
    void finish() throws IOException {
        write(reads == null ? List.of() : reads.rest());
    }

    /**
     * A client program gets only numbers to write, so a text is as wrong with a mask as without.
     */
    private HistoryEvent masked(HistoryEvent event) {
        return event.f().equals("read") && event.value() instanceof Value.Text(String text)
                ? event.as(event.f(), event.key(), Value.of(context.control().secrets().mask(text)))
                : event;
    }

    private void write(List<HistoryEvent> events) throws IOException {
        for (HistoryEvent event : events) {
            history.append(event);
            context.control().events().accept(event);
            liveCheck.accept(event);
        }
    }
}
