package raft.shell.watch;

import raft.harness.cluster.LogLine;
import raft.harness.cluster.LogWindow;
import raft.shell.view.Paint;
import raft.shell.watch.Snapshot.Node;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Draws the newest part of each log as a bar, for example {@code 1█████2███░░}.
 *
 * <p>A column shows the same index in all bars, so differences are easy to see. Each term's part of
 * a bar begins with the term's number. Entries after the commit index are shaded.
 *
 * @param first the first index in the bars
 * @param entries entries per cell (one character of a bar), if the logs are long
 * @param cells cells per entry, if the logs are short
 */
record LogBar(long first, long last, int entries, int cells, int width) {
    private static final int CELLS_MAX = 4;

    /** Chooses the range and scale so that the bars show where the logs begin to differ. */
    static LogBar of(List<Node> nodes, int room) {
        int width = Math.max(1, room);
        List<LogWindow> logs =
                nodes.stream().map(Node::log).filter(log -> !log.entries().isEmpty()).toList();
        if (logs.isEmpty()) {
            return new LogBar(1, 0, 1, 1, width);
        }
        long last = logs.stream().mapToLong(LogBar::last).max().orElse(0);
        long oldest =
                logs.stream().mapToLong(log -> log.entries().getFirst().index()).min().orElse(1);
        long first = Math.max(oldest, Math.min(last - width + 1, difference(logs) - width / 8));
        long span = last - first + 1;
        int entries = Math.toIntExact(Math.ceilDiv(span, width));
        int cells = Math.clamp(width / span, 1, CELLS_MAX);
        return new LogBar(first, last, entries, cells, width);
    }

    private static long last(LogWindow log) {
        return log.entries().getLast().index();
    }

    /** Returns the first index at which a log ends or two logs have different terms. */
    private static long difference(List<LogWindow> logs) {
        Map<Long, Long> terms = new HashMap<>();
        long first = logs.stream().mapToLong(LogBar::last).min().orElse(0);
        for (LogWindow log : logs) {
            for (LogLine entry : log.entries()) {
                Long other = terms.putIfAbsent(entry.index(), entry.term());
                if (other != null && other != entry.term()) {
                    first = Math.min(first, entry.index());
                }
            }
        }
        return first;
    }

    /** Returns the indexes that the bars show. */
    String range() {
        return last == 0 ? "" : first + " to " + last;
    }

    String line(LogWindow log, Paint paint) {
        if (log.entries().isEmpty()) {
            return last == 0 ? "" : paint.dim("ends before " + first);
        }
        StringBuilder line = new StringBuilder();
        long before = 0;
        String label = "";
        long firstKnown = log.entries().getFirst().index();
        long lastKnown = log.entries().getLast().index();
        for (int cell = 0; cell < width; cell++) {
            long from = first + (long) (cell / cells) * entries;
            long index = Math.min(from + entries - 1, lastKnown);
            if (from > lastKnown) {
                break;
            }
            if (index < firstKnown) {
                line.append(paint.dim("·"));
                continue;
            }
            LogLine entry = log.entries().get((int) (index - firstKnown));
            if (entry.term() != before) {
                before = entry.term();
                label = Long.toString(before);
            }
            boolean committed = index <= log.commitIndex();
            if (label.isEmpty()) {
                line.append(paint.term(before, committed ? "█" : "░", false));
            } else {
                line.append(paint.term(before, label.substring(0, 1), committed));
                label = label.substring(1);
            }
        }
        return line.isEmpty() ? paint.dim("ends before " + first) : line.toString();
    }
}
