package raft.harness.plan.coverage;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;

import raft.harness.faults.CoverageGoal;
import raft.harness.faults.GoalCounts;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Counts which situations the runs have reached. Not thread-safe.
 *
 * <p>Each delivered message belongs to a cell. A cell combines the receiver's role, the kind of
 * message, and one value each of {@link Term}, {@link Logs} and {@link DiskState}. Rare situations
 * ({@link Sometimes}) are counted separately.
 *
 * <p>Some cells can never be reached. For example, a leader never receives AppendEntries of its own
 * term. So the number of reached cells is only useful for comparisons, for example between two sets
 * of faults. To find gaps, use {@link #never}.
 */
public final class Coverage {
    /** What a goal needs if no change of the user's project or options can reach it. */
    public static final String OTHER_NODES = "another kind of nodes";

    /** How the message's term compares with the receiver's. */
    public enum Term {
        EARLIER,
        SAME,
        LATER
    }

    /** How the receiver's log compares with the sender's at that moment. */
    public enum Logs {
        EQUAL,
        BEHIND,
        AHEAD,
        DIVERGED,
        /** The sender is down now. */
        UNKNOWN
    }

    /** What the receiver's disk does. */
    public enum DiskState {
        IDLE,
        SYNCING,
        SYNCING_AND_MORE_WAITING
    }

    private static final int INNER =
            Term.values().length * Logs.values().length * DiskState.values().length;

    private final List<String> roles;
    private final List<String> messages;
    private final long[] cells;
    private final GoalCounts goals = new GoalCounts();

    /** See {@link raft.harness.cluster.MessageProgress#constellations}. */
    private final Set<String> constellations = new HashSet<>();

    /** For each goal that more runs would not reach, what it needs. */
    private final Map<CoverageGoal, String> remedies = new EnumMap<>(CoverageGoal.class);

    /** For each kind of operation of the workloads, whether one succeeded. */
    private final Map<String, Boolean> operations = new TreeMap<>();

    private final long[] sometimes = new long[Sometimes.values().length];
    private final Multiset<FaultOrCheckExemption> exemptions =
            EnumMultiset.create(FaultOrCheckExemption.class);

    /** Creates the coverage of a user's nodes, which has no cells. */
    public Coverage() {
        this(List.of(), List.of());
    }

    /**
     * @param roles names of the roles
     * @param messages names of the kinds of message
     */
    public Coverage(List<String> roles, List<String> messages) {
        this.roles = List.copyOf(roles);
        this.messages = List.copyOf(messages);
        this.cells = new long[roles.size() * messages.size() * INNER];
    }

    /** Reads a coverage from JSON in the format of {@link #document}. */
    public static Coverage of(JsonNode document) {
        Coverage coverage =
                new Coverage(names(document.path("roles")), names(document.path("messages")));
        for (Sometimes situation : Sometimes.values()) {
            coverage.sometimes[situation.ordinal()] =
                    document.path("sometimes").path(situation.words()).asLong(0);
        }
        for (FaultOrCheckExemption exemption : FaultOrCheckExemption.values()) {
            coverage.exemptions.add(
                    exemption, document.path("exemptions").path(exemption.label()).asInt(0));
        }
        Map<String, Long> counts = new HashMap<>();
        // Earlier releases have only this list.
        names(document.path("hard")).forEach(label -> counts.put(label, 1L));
        document.path("situations")
                .forEachEntry((label, count) -> counts.put(label, count.asLong()));
        coverage.goals.addAll(GoalCounts.of(counts));
        coverage.advise(goal -> document.path("needs").path(goal.label()).asString(""));
        document.path("operations")
                .forEachEntry((kind, succeeded) -> coverage.tried(kind, succeeded.asBoolean()));
        for (int i = 0; i < coverage.cells.length; i++) {
            coverage.cells[i] = document.path("cells").path(coverage.cellName(i)).asLong(0);
        }
        return coverage;
    }

    private static List<String> names(JsonNode array) {
        return array.valueStream().map(JsonNode::asString).toList();
    }

    /**
     * Counts a delivered message. Role and message are indexes into the lists of the constructor.
     */
    public void delivered(int role, int message, Term term, Logs logs, DiskState disk) {
        int outer = role * messages.size() + message;
        int inner =
                (term.ordinal() * Logs.values().length + logs.ordinal()) * DiskState.values().length
                        + disk.ordinal();
        cells[outer * INNER + inner]++;
    }

    /** Counts a situation. */
    public void reached(Sometimes situation) {
        sometimes[situation.ordinal()]++;
    }

    public void reached(Set<String> states) {
        constellations.addAll(states);
    }

    public void used(FaultOrCheckExemption exemption) {
        exemptions.add(exemption);
    }

    /** Returns how often each exemption was used, by its label. */
    public Map<String, Integer> exemptions() {
        Map<String, Integer> counts = new LinkedHashMap<>();
        for (FaultOrCheckExemption exemption : FaultOrCheckExemption.values()) {
            counts.put(exemption.label(), exemptions.count(exemption));
        }
        return counts;
    }

    public int constellationCount() {
        return constellations.size();
    }

    /**
     * @param needs returns what a missing goal needs, or "" if more runs may reach it
     */
    public void advise(Function<CoverageGoal, String> needs) {
        for (CoverageGoal goal : CoverageGoal.values()) {
            remedies.put(goal, goals.count(goal) > 0 ? "" : needs.apply(goal));
        }
    }

    public String remedy(CoverageGoal goal) {
        return remedies.getOrDefault(goal, "");
    }

    public boolean isOfOwnNode() {
        return cells.length > 0;
    }

    /** Notes whether a kind of operation succeeded in a run. */
    public void tried(String kind, boolean succeeded) {
        operations.merge(kind, succeeded, Boolean::logicalOr);
    }

    /** Returns the kinds of operation that succeeded in no run, so that nothing tested them. */
    public List<String> neverSucceeded() {
        return operations.entrySet().stream()
                .filter(kind -> !kind.getValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    public GoalCounts goals() {
        return goals;
    }

    /** Adds the coverage of another run. It must have the same roles and messages. */
    public void add(Coverage other) {
        if (!roles.equals(other.roles) || !messages.equals(other.messages)) {
            throw new IllegalArgumentException(
                    "the two coverages have different roles or messages");
        }
        goals.addAll(other.goals);
        exemptions.addAll(other.exemptions);
        constellations.addAll(other.constellations);
        other.remedies.forEach(
                (goal, need) -> remedies.merge(goal, need, (own, _) -> need.isEmpty() ? "" : own));
        other.operations.forEach(this::tried);
        for (int i = 0; i < cells.length; i++) {
            cells[i] += other.cells[i];
        }
        for (int i = 0; i < sometimes.length; i++) {
            sometimes[i] += other.sometimes[i];
        }
    }

    /** Returns an empty coverage with the same roles and messages. */
    public Coverage empty() {
        return new Coverage(roles, messages);
    }

    public int cellCount() {
        return cells.length;
    }

    public int reachedCellCount() {
        int count = 0;
        for (long cell : cells) {
            count += cell > 0 ? 1 : 0;
        }
        return count;
    }

    /** Returns how often a situation occurred. */
    public long count(Sometimes situation) {
        return sometimes[situation.ordinal()];
    }

    /** Returns the situations that never occurred. */
    public List<Sometimes> never() {
        List<Sometimes> never = new ArrayList<>();
        for (Sometimes situation : Sometimes.values()) {
            if (count(situation) == 0) {
                never.add(situation);
            }
        }
        return never;
    }

    /** Returns two lines: how many cells and how many rare situations were reached. */
    public List<String> counts() {
        List<Sometimes> never = never();
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(
                        Locale.ROOT,
                        "coverage: %d of %d combinations of role, message, term, logs and disk",
                        reachedCellCount(),
                        cellCount()));
        lines.add(
                String.format(
                        Locale.ROOT,
                        "rare situations: %d of %d came up",
                        sometimes.length - never.size(),
                        sometimes.length));
        return lines;
    }

    /**
     * Returns the content of coverage.json: the situations with their counts, and the reached cells
     * by name.
     */
    public Map<String, Object> document() {
        Map<String, Object> situations = new LinkedHashMap<>();
        for (Sometimes situation : Sometimes.values()) {
            situations.put(situation.words(), count(situation));
        }
        Map<String, Object> reached = new LinkedHashMap<>();
        for (int i = 0; i < cells.length; i++) {
            if (cells[i] > 0) {
                reached.put(cellName(i), cells[i]);
            }
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("roles", roles);
        document.put("messages", messages);
        document.put("sometimes", situations);
        if (isOfOwnNode()) {
            document.put("exemptions", exemptions());
        } else {
            Map<String, String> needs = new LinkedHashMap<>();
            remedies.forEach((goal, need) -> needs.put(goal.label(), need));
            needs.values().removeIf(String::isEmpty);
            document.put("hard", goals.reached().stream().map(CoverageGoal::label).toList());
            document.put("situations", goals.byLabel());
            document.put("needs", needs);
        }
        if (!operations.isEmpty()) {
            document.put("operations", operations);
        }
        document.put("cellCount", cellCount());
        document.put("reachedCellCount", reachedCellCount());
        document.put("cells", reached);
        return document;
    }

    private String cellName(int cell) {
        int disks = DiskState.values().length;
        int logs = Logs.values().length;
        int inner = cell % INNER;
        int outer = cell / INNER;
        return String.join(
                        " ",
                        roles.get(outer / messages.size()),
                        messages.get(outer % messages.size()),
                        "term-" + Term.values()[inner / (disks * logs)].name(),
                        "logs-" + Logs.values()[inner / disks % logs].name(),
                        "disk-" + DiskState.values()[inner % disks].name())
                .toLowerCase(Locale.ROOT);
    }
}
