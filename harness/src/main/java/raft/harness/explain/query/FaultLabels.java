package raft.harness.explain.query;

import raft.harness.explain.why.FaultSpan;
import raft.harness.faults.FaultKind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The words that select a fault in a filter. If "partition-halves #5" is a run's second partition,
 * they include "any", "partition", "partition-halves", "partition:2", "5" and "#5".
 */
public final class FaultLabels {
    private FaultLabels() {}

    /** Returns the labels of each fault, in lower case. A skipped fault has only its number. */
    public static List<List<String>> of(List<FaultSpan> faults) {
        Map<String, Integer> counts = new HashMap<>();
        List<List<String>> all = new ArrayList<>();
        for (FaultSpan fault : faults) {
            String number = fault.name().substring(fault.kind().length()).strip();
            List<String> labels = new ArrayList<>();
            if (!fault.isSkipped()) {
                labels.add("any");
                for (String kind : kinds(fault)) {
                    labels.add(kind);
                    labels.add(kind + ":" + counts.merge(kind, 1, Integer::sum));
                }
            }
            if (!number.isEmpty()) {
                labels.add(number);
                labels.add(number.substring(1));
                kinds(fault).forEach(kind -> labels.add(kind + number));
            }
            all.add(labels);
        }
        return all;
    }

    /** Returns the fault's family, the first word of its kind, and its kind. */
    private static Set<String> kinds(FaultSpan fault) {
        String kind = fault.kind().toLowerCase(Locale.ROOT);
        Set<String> kinds = new LinkedHashSet<>();
        Stream.of(FaultKind.values())
                .filter(known -> known.label().equals(kind))
                .forEach(known -> kinds.add(known.family().label()));
        // Jepsen calls a partition "start-partition".
        kinds.add(kind.replaceFirst("^start-", "").replaceFirst("-.*", ""));
        kinds.add(kind);
        return kinds;
    }
}
