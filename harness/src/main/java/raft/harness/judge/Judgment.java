package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.checker.Verdict;
import raft.harness.cluster.NodeCrash;
import raft.harness.cluster.Transition;

import java.util.Comparator;
import java.util.List;

/**
 * What one judge says about a run. The checker is a judge, and so are the rules of Raft, the
 * comparison of final states, the checks for enough evidence ({@link Gate}) and the harness itself.
 *
 * @param rule the rule that was broken or could not be judged
 * @param words what happened, as text for the user; "" if valid
 * @param millis when it happened, on the clock of {@link Transition#millis}; -1 if unknown
 * @param checked the checker's own verdict, if the checker is the judge
 * @param finding the words without their heading, which names the rule and perhaps the time
 * @param node the node that broke the rule; "" if the judge does not say
 * @param nodes the nodes that it is about, with or without blame; an explanation begins at the
 *     first
 * @param proof the messages that show it, by their {@link raft.harness.cluster.RaftFields#number}
 * @param trace what a node printed when it crashed, from the start of its stack trace; otherwise ""
 */
public record Judgment(
        Outcome outcome,
        Rule rule,
        String words,
        long millis,
        @Nullable Verdict checked,
        String finding,
        String node,
        List<String> nodes,
        List<Long> proof,
        String trace) {
    public static final Judgment VALID = new Judgment(Outcome.VALID, Rules.NONE, "");

    public Judgment(Outcome outcome, Rule rule, String words) {
        this(outcome, rule, words, null);
    }

    private Judgment(Outcome outcome, Rule rule, String words, @Nullable Verdict checked) {
        this(outcome, rule, words, -1, checked, words, "", List.of(), List.of(), "");
    }

    public static Judgment violation(Rule rule, String words) {
        return new Judgment(Outcome.VIOLATION, rule, words);
    }

    /** Returns a copy of this judgment with {@link #millis} set. */
    public Judgment at(long newMillis) {
        return new Judgment(
                outcome, rule, words, newMillis, checked, finding, node, nodes, proof, trace);
    }

    /** Returns a copy of this judgment with {@link #node} set. */
    public Judgment by(String culprit) {
        return new Judgment(
                outcome,
                rule,
                words,
                millis,
                checked,
                finding,
                culprit,
                culprit.isEmpty() ? nodes : List.of(culprit),
                proof,
                trace);
    }

    /** Returns a copy of this judgment with {@link #nodes} set. */
    public Judgment about(List<String> involved) {
        return new Judgment(
                outcome, rule, words, millis, checked, finding, node, involved, proof, trace);
    }

    /** Returns a copy of this judgment with {@link #proof} set. */
    public Judgment shownBy(List<Long> messages) {
        return new Judgment(
                outcome, rule, words, millis, checked, finding, node, nodes, messages, trace);
    }

    /** Returns a copy of this judgment with {@link #trace} set. */
    public Judgment withTrace(String printed) {
        return new Judgment(
                outcome, rule, words, millis, checked, finding, node, nodes, proof, printed);
    }

    /** Returns a copy of this judgment whose words begin with the name of the rule. */
    public Judgment named() {
        return headed(rule.name());
    }

    /** Returns a copy of this judgment whose words begin with a heading and a colon. */
    public Judgment headed(String heading) {
        return new Judgment(
                outcome,
                rule,
                heading + ": " + words,
                millis,
                checked,
                finding,
                node,
                nodes,
                proof,
                trace);
    }

    /** Returns this judgment, but with a violation turned into an error of the lab. */
    Judgment excused() {
        return isViolation()
                ? new Judgment(
                        Outcome.ERROR,
                        rule,
                        words,
                        millis,
                        checked,
                        finding,
                        node,
                        nodes,
                        proof,
                        trace)
                : this;
    }

    /** Reports that the harness or its environment failed. */
    public static Judgment error(String words) {
        return new Judgment(Outcome.ERROR, Rules.HARNESS, words);
    }

    public static Judgment of(NodeCrash crash) {
        return violation(Rules.CRASH, crash.words()).by(crash.node());
    }

    /** Translates the checker's verdict on the history. */
    public static Judgment of(Verdict verdict) {
        return switch (verdict) {
            case Verdict.Valid _ -> new Judgment(Outcome.VALID, Rules.NONE, "", verdict);
            case Verdict.Violation violation ->
                    new Judgment(
                            Outcome.VIOLATION,
                            violation.explanation().anomaly() == null
                                    ? Rules.LINEARIZABILITY
                                    : Rules.ISOLATION,
                            violation.explanation().summary(),
                            verdict);
            case Verdict.Unknown unknown ->
                    new Judgment(Outcome.UNKNOWN, Rules.LINEARIZABILITY, unknown.reason(), verdict);
        };
    }

    /** Returns the verdict on a run: the worst of all judgments, or VALID if there are none. */
    public static Judgment merge(List<Judgment> all) {
        return worstFirst(all).stream()
                .filter(one -> one.outcome != Outcome.VALID)
                .findFirst()
                .orElse(VALID);
    }

    /** Sorts judgments, worst first. Those with the same outcome keep their order. */
    public static List<Judgment> worstFirst(List<Judgment> all) {
        return all.stream().sorted(Comparator.comparing(Judgment::outcome).reversed()).toList();
    }

    public boolean isViolation() {
        return outcome == Outcome.VIOLATION;
    }
}
