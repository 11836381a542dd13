package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Value;
import raft.harness.explain.report.NodeLogLines;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code history show}: a history's events, page by page, or an overview. */
@Command(
        name = "show",
        mixinStandardHelpOptions = true,
        description = "Show a run's events, its statistics or a timeline",
        footer = {
            "Examples:",
            "  ./raft history show latest --key 3 --since 9s",
            "  ./raft history show --stats",
            "  ./raft history show --timeline --since 9s --until 9.2s"
        })
final class ShowCommand implements Callable<Integer> {
    /** {@code --around} shows this much time before and after its event. */
    private static final long AROUND_NANOS = 50_000_000;

    @Parameters(
            paramLabel = "RUN",
            defaultValue = "latest",
            description = "a recorded run (default: latest)")
    private String run = "latest";

    @Option(
            names = "--stats",
            description = "show statistics of the whole run: outcomes, latencies, errors, faults")
    private boolean stats;

    @Option(names = "--timeline", description = "draw faults and the operations of each client")
    private boolean timeline;

    @Option(
            names = "--operations",
            description = "one line per operation, with its result and duration")
    private boolean operations;

    @Option(names = "--logs", description = "include the nodes' text output")
    private boolean logs;

    @Option(
            names = "--count",
            defaultValue = "40",
            paramLabel = "N",
            description = "events per page, 0 for all (default: 40)")
    private int count;

    @Option(
            names = "--page",
            defaultValue = "1",
            paramLabel = "N",
            description = "page number; -1 is the last page (default: 1)")
    private int page;

    @Mixin private FilterOptions filter = new FilterOptions();

    @Option(
            names = "--around",
            paramLabel = "EVENT",
            description = "only events within 50 ms of the event with this number")
    private @Nullable Integer around;

    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException {
        if (page == 0 || count < 0) {
            throw histories.usage(
                    "--page starts at 1 (-1 is the last page); --count must not be negative");
        }
        if (stats && timeline) {
            throw histories.usage("choose --stats or --timeline, not both");
        }
        try (HistoryIndex history = histories.open(run)) {
            if (stats) {
                new StatisticsView(histories).show(history);
            } else if (timeline) {
                new TimelineView(histories, run).show(history, wanted(history));
            } else {
                events(history, wanted(history));
            }
        }
        return 0;
    }

    private HistoryIndex.Filter wanted(HistoryIndex history) {
        HistoryIndex.Filter asked = filter.filter(histories);
        if (around == null) {
            return asked;
        }
        if (around < 0 || around >= history.size()) {
            throw histories.usage("events are numbered 0 to " + (history.size() - 1));
        }
        long nanos = history.timeNanos(around);
        return new HistoryIndex.Filter(
                asked.key(),
                asked.process(),
                asked.value(),
                Math.max(0, nanos - AROUND_NANOS),
                nanos + AROUND_NANOS,
                asked.type(),
                asked.function(),
                asked.error(),
                asked.node());
    }

    private void events(HistoryIndex history, HistoryIndex.Filter asked) {
        int[] found = found(history, asked);
        long from = 0;
        long to = found.length;
        if (count > 0) {
            long pages = (found.length + (long) count - 1) / count;
            long number = page < 0 ? Math.max(1, pages + 1 + page) : page;
            if (number > Math.max(1, pages)) {
                throw histories.usage("the last page is " + Math.max(1, pages));
            }
            from = (number - 1) * count;
            to = Math.min(from + count, found.length);
        }
        PrintWriter out = histories.out();
        // Show the nodes' output up to the time of the next page's first event.
        ArrayDeque<NodeLogLines.Line> lines =
                new ArrayDeque<>(
                        logs && !histories.json() && to > from
                                ? histories.logs(
                                        run,
                                        from == 0
                                                ? asked.fromNanos()
                                                : history.timeNanos(found[(int) from]),
                                        to == found.length
                                                ? asked.toNanos()
                                                : history.timeNanos(found[(int) to]))
                                : List.of());
        for (long i = from; i < to; i++) {
            long timeNanos = history.timeNanos(found[(int) i]);
            while (!lines.isEmpty() && lines.getFirst().timeNanos() <= timeNanos) {
                histories.print(lines.removeFirst());
            }
            print(out, history, found[(int) i]);
        }
        lines.forEach(histories::print);
        if (!histories.json() && to - from < found.length) {
            out.printf(
                    Locale.ROOT,
                    "showing %d to %d of %d; %s--count 0 shows all%n",
                    from + 1,
                    to,
                    found.length,
                    to < found.length
                            ? "--page " + (from / count + 2) + " shows the next page, "
                            : "");
        } else if (!histories.json() && found.length == 0) {
            out.println("no event matches");
        }
    }

    private int[] found(HistoryIndex history, HistoryIndex.Filter asked) {
        var numbers = java.util.stream.IntStream.builder();
        history.find(
                asked,
                number -> {
                    if (!operations) {
                        numbers.add(number);
                    } else if (history.isOperation(number)) {
                        numbers.add(number);
                    } else if (history.process(number) >= 0 && history.partner(number) >= 0) {
                        // The filter matched a completion. List its invocation instead.
                        numbers.add(history.partner(number));
                    }
                    return true;
                });
        return operations
                ? numbers.build().sorted().distinct().toArray()
                : numbers.build().toArray();
    }

    private void print(PrintWriter out, HistoryIndex history, int number) {
        HistoryEvent event = history.event(number);
        if (operations) {
            int partner = history.partner(number);
            HistoryEvent ended = partner < 0 ? null : history.event(partner);
            if (!histories.json()) {
                out.println(
                        ListCommand.cut(
                                operation(event, ended, history.hasTimes()), histories.width()));
                return;
            }
            out.println(
                    "{\"invoke\":"
                            + HistoryWriter.line(event)
                            + (ended == null
                                    ? ",\"completion\":null}"
                                    : ",\"completion\":" + HistoryWriter.line(ended) + "}"));
        } else if (histories.json()) {
            out.println(HistoryWriter.line(event));
        } else {
            out.println(ListCommand.cut(event(event, history.hasTimes()), histories.width()));
        }
    }

    /** Formats an event more compactly than {@code EventLine}, so that its error text fits. */
    private static String event(HistoryEvent event, boolean withTime) {
        boolean faults = event.process() == HistoryEvent.NEMESIS;
        return String.format(
                        Locale.ROOT,
                        "%7d%s %7s %-6s %-7s%s%s%s%s",
                        event.index(),
                        time(event, withTime),
                        faults ? "nemesis" : Long.toString(event.process()),
                        event.type().name().toLowerCase(Locale.ROOT),
                        event.f(),
                        event.key() instanceof Value.Nil
                                ? ""
                                : " " + Value.plain(event.key()) + ":",
                        event.type() == HistoryEvent.Type.INVOKE
                                        && event.value() instanceof Value.Nil
                                ? ""
                                : " " + event.shownValue(),
                        event.node() == null ? "" : " at " + event.node(),
                        event.error() == null ? "" : " (" + event.error() + ")")
                .stripTrailing();
    }

    private static String operation(
            HistoryEvent asked, @Nullable HistoryEvent ended, boolean withTime) {
        String outcome = ended == null ? "open" : ended.type().name().toLowerCase(Locale.ROOT);
        HistoryEvent learnt = ended != null && ended.type() == HistoryEvent.Type.OK ? ended : null;
        HistoryEvent shown = learnt == null ? asked : learnt;
        return String.format(
                        Locale.ROOT,
                        "%7d%s %9s %7d %-6s %-7s%s%s%s%s",
                        asked.index(),
                        time(asked, withTime),
                        ended == null || !withTime
                                ? "-"
                                : String.format(
                                        Locale.ROOT,
                                        "%.1f ms",
                                        (ended.timeNanos() - asked.timeNanos()) / 1e6),
                        asked.process(),
                        outcome,
                        asked.f(),
                        asked.key() instanceof Value.Nil
                                ? ""
                                : " " + Value.plain(asked.key()) + ":",
                        shown.value() instanceof Value.Nil && learnt == null
                                ? ""
                                : " " + shown.shownValue(),
                        ended == null || ended.node() == null ? "" : " at " + ended.node(),
                        ended == null || ended.error() == null ? "" : " (" + ended.error() + ")")
                .stripTrailing();
    }

    private static String time(HistoryEvent event, boolean isKnown) {
        return isKnown ? String.format(Locale.ROOT, " %10.3f s", event.timeNanos() / 1e9) : "";
    }
}
