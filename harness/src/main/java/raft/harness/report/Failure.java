package raft.harness.report;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryIndex;
import raft.checker.history.Value;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultWords;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The moment at which a run went wrong: operations that contradict each other, or a broken rule.
 *
 * @param rule the broken rule, or {@link Rules#NONE} if the checker rejects the history
 * @param words what happened, in full sentences
 * @param node the node that gave the wrong answer or broke the rule, or "" if it is unknown
 * @param fromNanos when the failure began, measured from the start of the run. For a broken rule,
 *     it equals {@code toNanos}, unless the rule is about the whole run
 */
public record Failure(Rule rule, String words, String node, long fromNanos, long toNanos) {
    private static final Map<Rule, String> HEADLINES =
            Map.of(
                    Rules.CRASH,
                    "A node crashed",
                    Rules.AVAILABILITY,
                    "Too few requests were served",
                    Rules.LOG_LINE,
                    "A node logged a failure",
                    Rules.PROGRAM,
                    "The program broke a rule");

    /** Returns the headline of any failure of this run. */
    public String headline(RunFiles run) {
        return rule.equals(Rules.NONE)
                ? "The history is not " + run.promise() + ": the system under test is wrong"
                : headline();
    }

    /** Returns the headline of a broken rule. */
    public String headline() {
        return HEADLINES.getOrDefault(rule, "A rule is broken: " + rule);
    }

    /**
     * Returns the failures of a run, the most important one first.
     *
     * @param why the operations that contradict each other, or null
     */
    public static List<Failure> of(
            RunFiles run, HistoryIndex history, @Nullable Counterexample why) {
        List<Failure> found = new ArrayList<>();
        // A broken rule without a recorded time is placed at the end of the history.
        long endNanos = history.size() == 0 ? 0 : history.timeNanos(history.size() - 1);
        if (why != null) {
            found.add(
                    new Failure(
                            Rules.NONE, why.summary(), why.node(), why.fromNanos(), why.toNanos()));
        }
        for (JsonNode broken : run.results().path("brokenRules")) {
            Rule rule = Rules.named(broken.path("rule").asString(""));
            String finding = broken.path("finding").asString("");
            long millis = broken.path("millis").asLong(-1);
            long nanos = millis < 0 ? endNanos : millis * 1_000_000;
            found.add(
                    new Failure(
                            rule,
                            withRequirement(finding, rule),
                            firstNamed(history.header().nodes(), finding),
                            rule.equals(Rules.AVAILABILITY) ? 0 : nanos,
                            nanos));
        }
        return found;
    }

    /** Returns whether a reason in results.json describes this failure. */
    boolean covers(String reason) {
        return withRequirement(reason, rule).endsWith(words);
    }

    /** Adds what a rule requires to the first line of a finding. Later lines quote messages. */
    private static String withRequirement(String finding, Rule rule) {
        int end = finding.indexOf('\n') < 0 ? finding.length() : finding.indexOf('\n');
        return Rules.speaksForItself(rule)
                ? finding
                : finding.substring(0, end) + ". " + rule.requirement() + finding.substring(end);
    }

    private static String firstNamed(List<String> nodes, String words) {
        return Stream.of(words.split("[^\\w-]+")).filter(nodes::contains).findFirst().orElse("");
    }

    /**
     * What the cluster was doing at the time of the failure.
     *
     * @param situation the role of {@link Failure#node} and the fault that affected it; "" if both
     *     are unknown
     * @param surroundings the leaders and the active faults, one sentence each
     */
    public record Context(String situation, List<String> surroundings) {}

    public Context context(RunFiles run, HistoryIndex history) {
        return context(run, NodeLane.read(run.folder(), toNanos / 1000, problem -> {}), history);
    }

    /** Whether this failure happened at a moment, and is not a sum over the whole run. */
    public boolean hasMoment() {
        return !rule.equals(Rules.AVAILABILITY);
    }

    Context context(RunFiles run, List<NodeLane> nodes, HistoryIndex history) {
        if (!hasMoment()) {
            return new Context("", List.of());
        }
        List<FaultSpan> faults = FaultSpan.of(history);
        List<String> surroundings =
                new ArrayList<>(Leadership.between(nodes, fromNanos / 1000, toNanos / 1000));
        surroundings.addAll(activeFaults(run, faults, history));
        if (rule.isLiveness()) {
            surroundings.addAll(run.texts("stuckNodes"));
        }
        return new Context(
                node.isEmpty() ? "" : Situation.of(nodes, faults, node, toNanos), surroundings);
    }

    /**
     * Returns the last messages between nodes before this failure, one line each. The list is empty
     * if messages were not recorded.
     */
    public List<String> lastMessages(RunFiles run, HistoryIndex history) {
        List<String> nodes = history.header().nodes();
        // The time of a broken rule is rounded down to milliseconds. Add one millisecond to include
        // the message that broke the rule.
        long micros = toNanos / 1000 + 1000;
        NodeMessages messages =
                NodeMessages.read(run.folder(), nodes, history, micros, problem -> {});
        List<String> lines = new ArrayList<>(messages.last(nodes, node, micros));
        if (!lines.isEmpty() && messages.aheadMicros() < NodeMessages.UTC_MICROS_MIN) {
            lines.add(
                    String.format(
                            Locale.ROOT,
                            "All messages are in %s. Its times are %d ms later than those above.",
                            NodeMessages.FILE,
                            messages.aheadMicros() / 1000));
        }
        return lines;
    }

    private List<String> activeFaults(RunFiles run, List<FaultSpan> faults, HistoryIndex history) {
        List<String> words = new ArrayList<>();
        Set<String> withoutLeader = withoutLeader(run);
        FaultSpan lastEvent = null;
        for (FaultSpan fault : faults) {
            // A fault counts from the moment it was requested, because it can have an effect before
            // it is proven.
            if (fault.askedNanos() > toNanos || fault.status().equals("skipped")) {
                continue;
            }
            if (fault.isSingleEvent()) {
                lastEvent = fault;
            } else if (!fault.isHealedAt(fromNanos) || !fault.healed()) {
                words.add(
                        sentences(
                                fault,
                                fault.missedLeader() || withoutLeader.contains(fault.name())));
            }
        }
        if (lastEvent != null) {
            words.add(
                    "The last event of the nemesis was "
                            + lastEvent.kind()
                            + (lastEvent.evidence().isEmpty()
                                    ? ""
                                    : " ("
                                            + Value.shortened(
                                                    String.join(", ", lastEvent.evidence()))
                                            + ")")
                            + ".");
        }
        // Another tool may have injected faults without recording them.
        String none =
                history.header().nodes().isEmpty()
                        ? "The history records no fault up to then."
                        : "No fault was active.";
        return words.isEmpty() ? List.of(none) : words;
    }

    private String sentences(FaultSpan fault, boolean withoutLeader) {
        boolean healing = fault.healAskedNanos() >= 0 && fault.healAskedNanos() <= toNanos;
        String from = seconds(fault.askedNanos());
        String period =
                healing
                        ? (fault.tookEffect(toNanos)
                                        ? "was active"
                                        : "was requested, but not proven,")
                                + " from "
                                + from
                                + " to "
                                + seconds(fault.healAskedNanos())
                        : (fault.tookEffect(toNanos)
                                        ? "had been active since "
                                        : "had been requested, but not proven, since ")
                                + from;
        return fault.kind()
                + " "
                + period
                + ": "
                + FaultWords.action(fault.effect())
                + "."
                + (withoutLeader ? " No leader was known, so the fault hit a random node." : "")
                + (healing && !(fault.healed() && fault.isHealedAt(toNanos + 1))
                        ? " Its end was not proven by then."
                        : "");
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.3f s", nanos / 1e9);
    }

    /** Returns the faults that were meant for the leader, but began while no leader was known. */
    private static Set<String> withoutLeader(RunFiles run) {
        Set<String> names = new HashSet<>();
        for (JsonNode fault : run.results().path("faults")) {
            String kind = fault.path("kind").asString("");
            boolean forLeader =
                    FaultKind.forLeader().stream().anyMatch(one -> one.label().equals(kind));
            if (forLeader && fault.path("leaderBefore").isNull()) {
                names.add(kind + " #" + fault.path("id").asLong(0));
            }
        }
        return names;
    }
}
