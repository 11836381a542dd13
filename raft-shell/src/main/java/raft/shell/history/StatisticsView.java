package raft.shell.history;

import raft.checker.history.HistoryIndex;
import raft.checker.history.RunTime;
import raft.harness.explain.report.Statistics;
import raft.harness.explain.why.FaultSpan;

import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Prints the statistics of a history: outcomes, latencies, errors, outages and faults. */
final class StatisticsView {
    private final Histories histories;

    StatisticsView(Histories histories) {
        this.histories = histories;
    }

    void show(HistoryIndex history) {
        Statistics statistics = Statistics.of(history);
        List<FaultSpan> faults = FaultSpan.of(history);
        if (!histories.json()) {
            print(history, statistics, faults);
            return;
        }
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("header", history.header());
        object.put("events", history.size());
        object.put("statistics", statistics);
        object.put("faults", faults);
        histories.out().println(JsonMapper.shared().writeValueAsString(object));
    }

    private void print(HistoryIndex history, Statistics statistics, List<FaultSpan> faults) {
        PrintWriter out = histories.out();
        int width = histories.width();
        out.printf(
                Locale.ROOT,
                "%d operations by %d processes on %d keys%s%n"
                        + "%.0f %% of operations overlapped another%n",
                statistics.operations(),
                statistics.processCount(),
                statistics.keyCount(),
                history.hasTimes() ? pace(statistics) : ", without times",
                100 * statistics.overlappedShare());
        if (!history.header().model().isEmpty()) {
            out.println("model " + history.header().model() + ", seed " + history.header().seed());
        }
        out.println();
        out.println("operation    invoked        ok    failed   unknown      open (never ended)");
        statistics
                .functions()
                .forEach((f, c) ->
                        out.printf(
                                Locale.ROOT,
                                "%-10s %9d %9d %9d %9d %9d%n",
                                ListCommand.cut(f, 10),
                                c.invoked(),
                                c.ok(),
                                c.failed(),
                                c.unknown(),
                                c.open()));
        if (history.hasTimes()) {
            printLatencies(out, statistics);
        }
        if (!statistics.errors().isEmpty()) {
            out.println();
            out.println("errors");
            statistics.errors().entrySet().stream()
                    .limit(10)
                    .forEach(e ->
                            out.println(
                                    ListCommand.cut(
                                            String.format(
                                                    Locale.ROOT,
                                                    "%9d  %s",
                                                    e.getValue(),
                                                    e.getKey()),
                                            width)));
        }
        if (history.hasTimes()) {
            printGapsAndFaults(out, statistics, faults, history.endNanos());
        }
    }

    private static String pace(Statistics statistics) {
        return String.format(
                Locale.ROOT,
                " in %.1f s, %.0f per second",
                statistics.seconds(),
                statistics.seconds() > 0 ? statistics.operations() / statistics.seconds() : 0);
    }

    private static void printLatencies(PrintWriter out, Statistics statistics) {
        out.println();
        out.println("latency, ms               count       p50       p90       p99       max");
        for (Statistics.Latency l : statistics.latencies()) {
            out.printf(
                    Locale.ROOT,
                    "%-10s %-8s %11d %9.2f %9.2f %9.2f %9.2f%n",
                    ListCommand.cut(l.f(), 10),
                    l.outcome(),
                    l.count(),
                    l.p50(),
                    l.p90(),
                    l.p99(),
                    l.max());
        }
    }

    private static void printGapsAndFaults(
            PrintWriter out, Statistics statistics, List<FaultSpan> faults, long endNanos) {
        if (!statistics.gaps().isEmpty()) {
            out.println();
            out.println("longest outages: requests, but no success");
            statistics.gaps().stream()
                    .limit(5)
                    .forEach(gap ->
                            out.printf(
                                    Locale.ROOT,
                                    "%9.1f s  from %s to %s%n",
                                    gap.millis() / 1e3,
                                    RunTime.tenths(gap.fromMillis() * 1_000_000),
                                    RunTime.tenths(gap.toMillis() * 1_000_000)));
        }
        if (!faults.isEmpty()) {
            out.println();
            out.println("fault                              from        to  proven");
            for (FaultSpan fault : faults) {
                out.printf(
                        Locale.ROOT,
                        "%-30s %8s  %8s  %s%n",
                        ListCommand.cut(fault.name(), 30),
                        RunTime.tenths(fault.askedNanos()),
                        fault.hasEnded() ? RunTime.tenths(fault.endNanos(endNanos)) : "-",
                        fault.isProven()
                                ? "yes, at " + RunTime.tenths(fault.installedNanos())
                                : fault.status());
            }
        }
    }
}
