package raft.harness.explain.report;

import raft.checker.history.RunTime;
import raft.harness.explain.report.Results.FaultResult;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The faults of a run as a table for the terminal. Of writes and reads, it shows the worse. */
final class FaultOutcomeTable {
    /** More faults get one row for each kind. The report lists them all. */
    private static final int ROWS_MAX = 20;

    private static final String FAULT = "  %-25s %7s %7s  %-8s %-8s %7s %8s";
    private static final String KIND = "  %-25s %7s %7s %7s %15s";
    private static final String YES = "yes";

    private FaultOutcomeTable() {}

    static List<String> lines(List<FaultResult> faults) {
        return faults.size() <= ROWS_MAX ? eachFault(faults) : eachKind(faults);
    }

    private static List<String> eachFault(List<FaultResult> faults) {
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(
                        FAULT, "fault", "from", "to", "proven", "healed", "outage", "recovery"));
        for (FaultResult fault : faults) {
            lines.add(
                    String.format(
                            FAULT,
                            fault.kind(),
                            moment(fault.askedMillis()),
                            moment(fault.healAskedMillis()),
                            proven(fault.injected()),
                            proven(fault.healed()),
                            TerminalSummary.seconds(fault.worst().longestUnavailableMillis()),
                            TerminalSummary.seconds(fault.worst().recoveryMillis())));
            lines.addAll(firstDoubt(List.of(fault)));
        }
        return lines;
    }

    private static List<String> eachKind(List<FaultResult> faults) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(KIND, "fault", "times", "proven", "healed", "longest outage"));
        Map<String, List<FaultResult>> kinds =
                faults.stream()
                        .collect(
                                Collectors.groupingBy(
                                        FaultResult::kind, TreeMap::new, Collectors.toList()));
        kinds.forEach((kind, all) -> {
            long outage =
                    all.stream()
                            .mapToLong(fault -> fault.worst().longestUnavailableMillis())
                            .max()
                            .orElse(-1);
            lines.add(
                    String.format(
                            KIND,
                            kind,
                            all.size(),
                            provenCount(all, FaultResult::injected),
                            provenCount(all, FaultResult::healed),
                            TerminalSummary.seconds(outage)));
            lines.addAll(firstDoubt(all));
        });
        return lines;
    }

    private static String moment(long millis) {
        return millis < 0 ? "-" : RunTime.tenths(millis * 1_000_000);
    }

    private static long provenCount(
            List<FaultResult> faults, Function<FaultResult, String> status) {
        return faults.stream().filter(fault -> proven(status.apply(fault)).equals(YES)).count();
    }

    /** Returns a line that says why one of these faults is not proven, or no line. */
    private static List<String> firstDoubt(List<FaultResult> faults) {
        return faults.stream()
                .filter(fault ->
                        !proven(fault.injected()).equals(YES) && !fault.injectEvidence().isEmpty())
                .map(fault -> "    " + fault.injectEvidence().getLast())
                .limit(1)
                .toList();
    }

    private static String proven(String status) {
        return switch (status) {
            case "installed" -> YES;
            case "indeterminate" -> "unproven";
            case "never" -> "-"; // The run ended first.
            default -> status;
        };
    }
}
