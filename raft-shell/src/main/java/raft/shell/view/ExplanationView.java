package raft.shell.view;

import raft.checker.EventLine;
import raft.checker.history.EtcdTxn;
import raft.checker.history.HistoryEvent;
import raft.checker.txn.Anomaly;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.OperationsPicture;
import raft.harness.explain.report.RawStoreAnswers;
import raft.harness.explain.why.Diagnosis;

import java.util.ArrayList;
import java.util.List;

/** Shows all that the lab can say about a failed run: its diagnosis, and the operations. */
public final class ExplanationView {
    private static final int EVENTS_SHOWN = 40;

    private ExplanationView() {}

    /**
     * Returns the short explanation. If a client may be to blame, the store's own answers follow.
     *
     * @param hasHeadline false if the caller has already said what went wrong, and named its rule
     */
    public static List<String> brief(
            DiagnosedRun diagnosedRun, boolean hasHeadline, int width, int linesMax) {
        Diagnosis diagnosis = diagnosedRun.diagnosis();
        Diagnosis.WrongStep step = diagnosis.step();
        boolean mayBeClient =
                step == null
                        || diagnosis.kind() == Diagnosis.Kind.FAILED_WRITE
                        || diagnosis.kind() == Diagnosis.Kind.INVENTED_VALUE;
        List<String> answers =
                mayBeClient && diagnosedRun.example() != null
                        ? RawStoreAnswers.lines(diagnosedRun.example().answers())
                        : List.of();
        boolean namesRule =
                hasHeadline
                        || step == null
                        || !step.rule().equals(diagnosedRun.failures().getFirst().rule().name());
        List<String> lines =
                new ArrayList<>(
                        new DiagnosisView(diagnosis, width)
                                .brief(hasHeadline, namesRule, linesMax - answers.size()));
        lines.addAll(answers);
        return lines;
    }

    /**
     * @param hasHeadline false if the caller has already said what went wrong
     * @param warnings those of the run that may be a clue
     */
    public static List<String> lines(
            DiagnosedRun diagnosedRun, boolean hasHeadline, List<String> warnings, int width) {
        DiagnosisView view = new DiagnosisView(diagnosedRun.diagnosis(), width);
        List<String> lines = new ArrayList<>(view.firstScreen(hasHeadline));
        warnings.forEach(warning -> lines.addAll(TextLines.wrap("", "WARNING: " + warning, width)));
        lines.addAll(view.proof());
        Counterexample example = diagnosedRun.example();
        if (example != null && !example.events().isEmpty()) {
            addOperations(example, width, lines);
        }
        if (!diagnosedRun.proof().isEmpty()) {
            lines.add("");
            lines.addAll(TextLines.wrap("", diagnosedRun.proof(), width));
        }
        lines.addAll(view.details());
        lines.addAll(view.missing());
        return lines;
    }

    private static void addOperations(Counterexample example, int width, List<String> lines) {
        lines.add("");
        lines.add("The operations that matter:");
        lines.addAll(OperationsPicture.draw(example.events(), width));
        lines.add("");
        List<HistoryEvent> events =
                example.anomaly() == null ? example.events() : example.lastEvents();
        for (HistoryEvent event : events.subList(0, Math.min(EVENTS_SHOWN, events.size()))) {
            if (example.anomaly() == null) {
                String line = EventLine.of(event, HistoryEvent.haveTimes(events));
                // The picture has no room for a request to etcd, so its line stays whole.
                boolean isRequest =
                        event.f().equals(EtcdTxn.FUNCTION)
                                && event.type() == HistoryEvent.Type.INVOKE;
                lines.add(isRequest ? line : TextLines.fit(line, width));
            } else {
                lines.addAll(
                        TextLines.wrap(
                                "  ",
                                Anomaly.Party.nameOf(event.index()) + ": " + event.shownValue(),
                                width));
            }
        }
        if (events.size() > EVENTS_SHOWN) {
            lines.add("  … and " + (events.size() - EVENTS_SHOWN) + " more events");
        }
        lines.addAll(RawStoreAnswers.lines(example.answers()));
    }
}
