package raft.shell.history;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.report.FaultImpact;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * One kind of fault in two runs.
 *
 * @param left null if that run has no such fault
 */
record FaultComparison(@Nullable FaultImpact left, @Nullable FaultImpact right) {
    private static final String ROW = "%-25s %5s %10s %10s %12s %13s";

    static Map<String, FaultComparison> byKind(
            Map<String, FaultImpact> left, Map<String, FaultImpact> right) {
        TreeSet<String> kinds = new TreeSet<>(left.keySet());
        kinds.addAll(right.keySet());
        Map<String, FaultComparison> all = new LinkedHashMap<>();
        kinds.forEach(kind -> all.put(kind, new FaultComparison(left.get(kind), right.get(kind))));
        // It is the baseline, so it comes last.
        all.put(FaultImpact.NO_FAULT, all.remove(FaultImpact.NO_FAULT));
        return all;
    }

    /** Returns a table in which each cell is "left/right". */
    static List<String> table(Map<String, FaultComparison> kinds) {
        List<String> lines = new ArrayList<>();
        lines.add(
                ROW.formatted(
                        "by fault, first/second",
                        "times",
                        "outage s",
                        "recovery s",
                        "p50 ms",
                        "p99 ms"));
        kinds.forEach((kind, both) -> lines.add(both.row(kind)));
        return lines;
    }

    private String row(String kind) {
        return ROW.formatted(
                "  " + ListCommand.cut(kind, 23),
                cell(one -> one.count() == 0 ? "-" : Integer.toString(one.count())),
                cell(one -> number(one.outageMillis() / 1e3)),
                cell(one -> number(one.recoveryMillis() / 1e3)),
                cell(one -> number(one.p50Millis())),
                cell(one -> number(one.p99Millis())));
    }

    private String cell(Function<FaultImpact, String> figure) {
        return (left == null ? "-" : figure.apply(left))
                + "/"
                + (right == null ? "-" : figure.apply(right));
    }

    private static String number(double value) {
        return value < 0 ? "-" : String.format(Locale.ROOT, value < 100 ? "%.1f" : "%.0f", value);
    }
}
