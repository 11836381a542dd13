package raft.shell.history;

import raft.checker.history.HistoryIndex;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.NodeLogLines;
import raft.harness.explain.report.PerfettoExport;
import raft.harness.explain.report.TextTimeline;
import raft.harness.explain.why.FaultSpan;

import tools.jackson.databind.json.JsonMapper;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Part of a history drawn in the terminal: faults, and the operations of each client. */
final class TimelineView {
    private static final int LOG_LINES_MAX = 20;

    private final Histories histories;
    private final String run;

    /**
     * @param run the run's name as the user typed it; used to find the nodes' logs
     */
    TimelineView(Histories histories, String run) {
        this.histories = histories;
        this.run = run;
    }

    /**
     * @param matching the events to draw
     * @param fromNanos where the picture begins
     */
    void show(
            HistoryIndex history,
            ClientNames clients,
            BitSet matching,
            long fromNanos,
            long toNanos) {
        if (history.size() == 0) {
            histories.out().println("this history has no events");
            return;
        }
        long end = Math.min(toNanos, history.endNanos() + 1);
        if (histories.json()) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("fromNanos", fromNanos);
            object.put("toNanos", end);
            object.put("faults", FaultSpan.of(history));
            object.put("events", matching.cardinality());
            histories.out().println(JsonMapper.shared().writeValueAsString(object));
            return;
        }
        TextTimeline.draw(
                        history,
                        clients,
                        PerfettoExport.wholeOperations(history, matching),
                        fromNanos,
                        end,
                        histories.width())
                .forEach(histories.out()::println);
        logs(fromNanos, end);
    }

    /** Prints the lines that the nodes logged. If there are many, prints only their count. */
    private void logs(long begin, long end) {
        List<NodeLogLines.Line> lines = histories.logs(run, begin, end);
        if (lines.isEmpty()) {
            return;
        }
        histories.out().println();
        if (lines.size() <= LOG_LINES_MAX) {
            lines.forEach(histories::print);
        } else {
            histories
                    .out()
                    .println(
                            "  the nodes logged "
                                    + lines.size()
                                    + " lines; to see them, use 'history show --logs' or a"
                                    + " shorter time range");
        }
    }
}
