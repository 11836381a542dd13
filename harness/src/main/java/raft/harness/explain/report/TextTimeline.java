package raft.harness.explain.report;

import raft.checker.history.EtcdTxn;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryIndex;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.txn.Anomaly;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.why.FaultSpan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Draws a time range of a history for a terminal.
 *
 * <p>Faults are drawn as bars. Below them, each client has a row with its operations. If there are
 * too many operations for that, a histogram shows how many operations ended at each time.
 */
public final class TextTimeline {
    static final String LEGEND =
            "  [w 3] succeeded   [w 3! failed   [w 3? unknown, may still happen";

    private static final int LABEL = 17;
    private static final int LANES_MAX = 40;
    private static final String SHADES = "▁▂▃▄▅▆▇█";

    private final HistoryIndex history;
    private final long fromNanos;
    private final long toNanos;
    private final int columns;
    private final List<String> lines = new ArrayList<>();

    private TextTimeline(HistoryIndex history, long fromNanos, long toNanos, int width) {
        this.history = history;
        this.fromNanos = fromNanos;
        this.toNanos = Math.max(toNanos, fromNanos + 1);
        this.columns = Math.max(20, width - LABEL - 1);
    }

    /**
     * Returns the lines of the drawing.
     *
     * @param events numbers of the events to show, in order; must include the completion of each
     *     invocation that has one
     * @param width columns of the terminal
     */
    public static List<String> draw(
            HistoryIndex history,
            ClientNames clients,
            int[] events,
            long fromNanos,
            long toNanos,
            int width) {
        var timeline = new TextTimeline(history, fromNanos, toNanos, width);
        timeline.axis();
        timeline.faults();
        Map<Long, List<Integer>> lanes = new LinkedHashMap<>();
        int operations = 0;
        for (int number : events) {
            if (history.isOperation(number)) {
                operations++;
                long first = clients.clientOf(history.process(number));
                lanes.computeIfAbsent(first, _ -> new ArrayList<>()).add(number);
            }
        }
        boolean oneByOne =
                lanes.size() <= LANES_MAX && operations <= lanes.size() * timeline.columns / 4;
        if (oneByOne) {
            lanes.entrySet().stream()
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(lane ->
                            timeline.lane(
                                    "client " + clients.nameOf(lane.getKey()), lane.getValue()));
            timeline.lines.add("");
            timeline.lines.add(LEGEND);
        } else {
            timeline.density(events);
        }
        return timeline.lines;
    }

    private void axis() {
        char[] row = blank();
        StringBuilder labels = new StringBuilder(" ".repeat(columns));
        // The first and the last label are not centred, so they need half their length more.
        int distance = Math.max(15, time(toNanos).length() * 3 / 2 + 3);
        int marks = Math.max(1, columns / distance);
        for (int i = 0; i <= marks; i++) {
            int at = Math.min(columns - 1, i * (columns - 1) / marks);
            row[at] = '┬';
            String label = time(fromNanos + (toNanos - fromNanos) * i / marks);
            int from = Math.clamp(at - label.length() / 2, 0, columns - label.length());
            labels.replace(from, from + label.length(), label);
        }
        for (int i = 0; i < columns; i++) {
            row[i] = row[i] == ' ' ? '─' : row[i];
        }
        lines.add(label("") + labels);
        lines.add(label("") + new String(row));
    }

    private String time(long nanos) {
        if (!history.hasTimes()) {
            return HistoryEvent.standInIndex(nanos) + " events";
        }
        long span = toNanos - fromNanos;
        return span < 2_000_000_000L
                ? String.format(Locale.ROOT, "%.1f ms", nanos / 1e6)
                : String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }

    private char[] blank() {
        char[] row = new char[columns];
        Arrays.fill(row, ' ');
        return row;
    }

    private int column(long nanos) {
        double share = (double) (nanos - fromNanos) / (toNanos - fromNanos);
        return Math.clamp((long) (share * columns), 0, columns - 1);
    }

    private static String label(String text) {
        String cut = text.length() > LABEL ? text.substring(0, LABEL - 1) + "…" : text;
        return cut + " ".repeat(LABEL - cut.length() + 1);
    }

    private void faults() {
        long end = history.endNanos();
        boolean any = false;
        for (FaultSpan fault : FaultSpan.of(history)) {
            long from = fault.askedNanos();
            long to = fault.endNanos(end);
            if (to < fromNanos || from > toNanos) {
                continue;
            }
            any = true;
            char[] row = blank();
            Arrays.fill(row, column(from), column(to) + 1, '·');
            long proven = fault.unprovenUntil(end);
            if (fault.isProven() && proven <= toNanos) {
                Arrays.fill(row, column(proven), column(to) + 1, '▒');
            }
            lines.add(label(fault.kind()) + new String(row).stripTrailing());
        }
        if (any) {
            lines.add("  ··· requested   ▒▒▒ proven");
            lines.add("");
        }
    }

    private void lane(String name, List<Integer> operations) {
        char[] row = blank();
        for (int number : operations) {
            HistoryEvent asked = history.event(number);
            int partner = history.partner(number);
            HistoryEvent ended = partner < 0 ? null : history.event(partner);
            int from = column(asked.timeNanos());
            int to = ended == null ? columns - 1 : column(ended.timeNanos());
            char close = close(ended);
            for (int i = from; i <= to; i++) {
                row[i] = i == from ? '[' : i == to ? close : '─';
            }
            if (to == from) {
                row[from] = close == ']' ? '|' : close;
            }
            String words = brief(asked, ended);
            if (words.length() <= to - from - 1) {
                int at = from + 1 + (to - from - 1 - words.length()) / 2;
                words.getChars(0, words.length(), row, at);
            }
        }
        lines.add(label(name) + new String(row).stripTrailing());
    }

    static char close(@org.jspecify.annotations.Nullable HistoryEvent ended) {
        if (ended == null || ended.type() == Type.INFO) {
            return '?';
        }
        return ended.type() == Type.OK ? ']' : '!';
    }

    /**
     * Returns an operation in a few characters, for example "w 3=364" (write 364 to key 3) or "c
     * 3=364→373" (compare-and-set). A transaction has only its name.
     */
    static String brief(HistoryEvent asked, @org.jspecify.annotations.Nullable HistoryEvent ended) {
        HistoryEvent learnt = ended != null && ended.type() == Type.OK ? ended : null;
        Value value = (learnt == null ? asked : learnt).value();
        if (asked.f().equals(TxnStep.FUNCTION)) {
            return Anomaly.Party.nameOf((ended == null ? asked : ended).index());
        }
        if (asked.f().equals(EtcdTxn.FUNCTION)) {
            return (learnt == null ? asked : learnt).shownValue();
        }
        String key = asked.key() instanceof Value.Nil ? "" : Value.plain(asked.key()) + "=";
        return asked.f().charAt(0)
                + " "
                + key
                + (value instanceof Value.Nil
                        ? (learnt == null ? "" : "nil")
                        : asked.f().equals("cas") && value instanceof Value.Seq(var pair)
                                ? pair.stream().map(Value::shown).collect(Collectors.joining("→"))
                                : value.toString());
    }

    private void density(int[] events) {
        int[][] counts = new int[4][columns];
        for (int number : events) {
            if (history.process(number) >= 0) {
                counts[history.type(number).ordinal()][column(history.timeNanos(number))]++;
            }
        }
        bars("ok", counts[Type.OK.ordinal()]);
        bars("failed", counts[Type.FAIL.ordinal()]);
        bars("unknown", counts[Type.INFO.ordinal()]);
        lines.add("");
        lines.add(
                String.format(
                        Locale.ROOT,
                        "  each column covers %s; the number on the left is the row's maximum",
                        time((toNanos - fromNanos) / columns)));
        lines.add("  to see operations one by one: --filter, --since, --until or --client");
    }

    private void bars(String name, int[] counts) {
        int most = Arrays.stream(counts).max().orElse(0);
        char[] row = blank();
        for (int i = 0; i < columns; i++) {
            if (counts[i] > 0) {
                int height = (int) ((long) counts[i] * (SHADES.length() - 1) / Math.max(1, most));
                row[i] = SHADES.charAt(height);
            }
        }
        lines.add(
                label(String.format(Locale.ROOT, "%-8s%8d", name, most))
                        + new String(row).stripTrailing());
    }
}
