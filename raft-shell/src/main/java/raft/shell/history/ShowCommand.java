package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryWriter;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.NodeLogLines;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code history show}: a history's events, page by page, or an overview. */
@Command(
        name = "show",
        mixinStandardHelpOptions = true,
        description = "Show a run's events, its statistics or a timeline",
        footer = {
            FilterOptions.HELP,
            "Examples:",
            "  ./raft history show --filter 'client:3 key:5 time:20s..25s'",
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
        if (stats && filter.selectsOperations()) {
            throw histories.usage(
                    "--stats is about the whole run; leave out --filter and --client");
        }
        operations |= filter.hasFilter();
        try (HistoryIndex history = histories.open(run)) {
            if (stats) {
                new StatisticsView(histories).show(history);
                return 0;
            }
            ClientNames clients = histories.clients(run, history);
            HistoryIndex.Filter asked = wanted(history);
            BitSet matching = filter.matching(history, clients, asked, histories);
            if (filter.hasFilter() && !matching.isEmpty()) {
                // A picture and the logs should not cover the rest of the run.
                long from = history.timeNanos(matching.nextSetBit(0));
                asked = between(asked, from, history.timeNanos(matching.length() - 1) + 1);
            }
            if (timeline) {

                new TimelineView(histories, run)
                        .show(history, clients, matching, asked.fromNanos(), asked.toNanos());
            } else {
                list(history, clients, found(history, matching), asked);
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
        return between(asked, Math.max(0, nanos - AROUND_NANOS), nanos + AROUND_NANOS);
    }

    private static HistoryIndex.Filter between(
            HistoryIndex.Filter asked, long fromNanos, long toNanos) {
        return new HistoryIndex.Filter(
                asked.key(),
                asked.process(),
                asked.value(),
                fromNanos,
                toNanos,
                asked.type(),
                asked.function(),
                asked.error(),
                asked.node());
    }

    private void list(
            HistoryIndex history, ClientNames clients, int[] found, HistoryIndex.Filter asked) {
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
        var format = new EventLines(history, clients);
        if (filter.hasFilter() && !histories.json() && to > from) {
            out.println(format.operationTitles());
        }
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
            out.println(line(history, format, found[(int) i]));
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
            out.println(filter.hasFilter() ? "no operation matches" : "no event matches");
            filter.hints(history, clients).forEach(hint -> out.println("  " + hint));
        }
    }

    /** Returns the events to list. An operation is listed as its invocation. */
    private int[] found(HistoryIndex history, BitSet matching) {
        if (!operations) {
            return matching.stream().toArray();
        }
        var invocations = new BitSet();
        matching.stream()
                .map(number -> history.isOperation(number) ? number : history.partner(number))
                .filter(number -> number >= 0)
                .forEach(invocations::set);
        return invocations.stream().toArray();
    }

    private String line(HistoryIndex history, EventLines format, int number) {
        if (histories.json()) {
            return operations
                    ? format.operationAsJson(number)
                    : HistoryWriter.line(history.event(number));
        }
        return ListCommand.cut(
                operations ? format.operation(number) : format.event(number), histories.width());
    }
}
