package raft.harness.explain.why;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.RangeSet;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;

import org.jspecify.annotations.Nullable;

import raft.harness.explain.why.Diagnosis.Difference;
import raft.harness.explain.why.RecordedFacts.Printed;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the output of a stuck cluster with that of its healthy periods. It finds the lines that
 * are new, and those that have stopped. Lines that differ only in numbers count as equal.
 */
final class StallOutputDiff {
    private static final int NEW_MAX = 2;
    private static final int REPEATS_MIN = 3;

    private final IndexedEvidence evidence;
    private final StallPeriod stall;
    private final Multiset<String> usual = HashMultiset.create();

    /**
     * The lines of each node that is present or leaving, by their {@link
     * NodeOutputExcerpts#template}.
     */
    private final Table<String, String, List<Printed>> lines = TreeBasedTable.create();

    StallOutputDiff(IndexedEvidence evidence, StallPeriod stall) {
        this.evidence = evidence;
        this.stall = stall;
        // A part of the output shows neither what is new nor how often it came.
        boolean isComplete = evidence.facts().coverage().hasAllOutput();
        for (Printed line :
                NodeOutputExcerpts.plain(
                        evidence.facts(), one -> isComplete && one.nanos() <= stall.endNanos)) {
            String template = NodeOutputExcerpts.template(line.text());
            if (evidence.healthy().contains(line.nanos())) {
                usual.add(template);
            }
            if (stall.present.contains(line.node()) || stall.leaving.contains(line.node())) {
                lines.row(line.node()).computeIfAbsent(template, _ -> new ArrayList<>()).add(line);
            }
        }
    }

    /** Returns each new line with its repetitions during the stall. */
    private Stream<List<Printed>> repeated() {
        return lines.values().stream()
                .filter(all -> !usual.contains(NodeOutputExcerpts.template(all.getLast().text())))
                .map(all ->
                        all.stream()
                                .filter(line -> line.nanos() > stall.clients.sinceNanos)
                                .toList())
                .filter(same ->
                        same.size() >= REPEATS_MIN
                                && same.getLast().nanos() > stall.fromNanos
                                && !isAboutFault(same.getLast()));
    }

    /** Every node complains about a peer that a fault keeps away. */
    private boolean isAboutFault(Printed line) {
        return stall.present.size() < evidence.facts().nodes().size()
                && NodeOutputExcerpts.isOfNetwork(line.text());
    }

    /** Returns whether a node repeats an error when these messages reach it. */
    boolean complainsAt(String node, List<SentMessage> messages) {
        return repeated()
                .anyMatch(same ->
                        same.getLast().node().equals(node)
                                && NodeOutputExcerpts.isAlarming(same.getLast().text())
                                && accompanies(same, messages));
    }

    private static boolean accompanies(List<Printed> same, List<SentMessage> messages) {
        String node = same.getLast().node();
        RangeSet<Long> near = NodeOutputExcerpts.momentsOf(node, messages);
        return 4 * same.stream().filter(line -> near.contains(line.nanos())).count()
                >= 3L * same.size();
    }

    /**
     * Returns the new lines, best first: errors, those of the step's node, and those that come with
     * its exchange.
     */
    List<List<Printed>> telling(@Nullable SuspectNodeAction step) {
        List<SentMessage> exchange =
                stall.flows.stream()
                        .filter(flow ->
                                step != null
                                        && !evidence.healthy().hasType(flow.last().label())
                                        && step.messages().stream().anyMatch(flow.all()::contains))
                        .flatMap(flow -> flow.all().stream())
                        .toList();
        ListMultimap<Integer, List<Printed>> byWeight =
                MultimapBuilder.treeKeys(Comparator.<Integer>reverseOrder())
                        .arrayListValues()
                        .build();
        // Of two equal lines, the rarer one does not come in each round.
        for (List<Printed> same :
                repeated().sorted(Comparator.comparingInt(same -> -same.size())).toList()) {
            Printed last = same.getLast();
            int weight =
                    (NodeOutputExcerpts.isAlarming(last.text()) ? 2 : 0)
                            + (accompanies(same, exchange) ? 3 : 0);
            if (weight > 0 || isOfStallOnly(last)) {
                byWeight.put(
                        weight + (step != null && step.node().equals(last.node()) ? 2 : 0), same);
            }
        }
        if (byWeight.isEmpty() && step != null) {
            return lastComplaint(step.node());
        }
        Set<String> templates = new HashSet<>();
        return byWeight.values().stream()
                .filter(same -> templates.add(NodeOutputExcerpts.template(same.getLast().text())))
                .limit(NEW_MAX)
                .toList();
    }

    /** A node that gives up often says so only once, after the last write. */
    private List<List<Printed>> lastComplaint(String node) {
        long writtenNanos =
                evidence.facts().writeNanos(0, stall.clients.sinceNanos).max().orElse(0);
        return lines.row(node).values().stream()
                .filter(same ->
                        same.getFirst().nanos() > writtenNanos
                                && !usual.contains(
                                        NodeOutputExcerpts.template(same.getLast().text())))
                .filter(same ->
                        NodeOutputExcerpts.isAlarming(same.getLast().text())
                                && !NodeOutputExcerpts.isOfNetwork(same.getLast().text()))
                .max(Comparator.comparingLong(same -> same.getLast().nanos()))
                .stream()
                .toList();
    }

    /** The healthy periods may be too short for a line that a timer prints. */
    private boolean isOfStallOnly(Printed line) {
        return lines.column(NodeOutputExcerpts.template(line.text())).values().stream()
                .noneMatch(same ->
                        evidence.facts()
                                .tookWrite(
                                        same.getFirst().nanos() + NodeOutputExcerpts.AFTER_NANOS,
                                        stall.clients.sinceNanos));
    }

    Stream<Difference> differences(@Nullable SuspectNodeAction step) {
        Stream<Difference> fresh =
                telling(step).stream()
                        .map(same ->
                                new Difference(
                                        same.getLast().node(),
                                        "",
                                        same.getLast().text(),
                                        same.size(),
                                        same.getFirst().nanos() / 1e9));
        Stream<Difference> stopped =
                Multisets.copyHighestCountFirst(usual).elementSet().stream()
                        .filter(template -> usual.count(template) >= StallPeriod.REPEATS_MIN)
                        .flatMap(template ->
                                lines.column(template).values().stream()
                                        .map(List::getLast)
                                        .max(Comparator.comparingLong(Printed::nanos))
                                        .stream())
                        .filter(last -> last.nanos() <= stall.fromNanos)
                        .limit(1)
                        .map(last ->
                                new Difference(
                                        last.node(), "", last.text(), 0, last.nanos() / 1e9));
        return Stream.concat(fresh, stopped);
    }
}
