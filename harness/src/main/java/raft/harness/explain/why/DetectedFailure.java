package raft.harness.explain.why;

import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Map;

/**
 * A failure that a check has detected: operations that contradict each other, or a broken
 * invariant.
 *
 * @param rule the broken rule, or {@link Rules#NONE} if the checker rejects the history
 * @param finding what happened. Lines after the first quote messages, or explain a cycle
 * @param node the node that gave the wrong answer or broke the rule, or "" if it is unknown
 * @param fromNanos when the failure began, measured from the start of the run. For a broken rule,
 *     it equals {@code toNanos}, unless the rule is about the whole run
 * @param proof the numbers of the messages that show it
 */
public record DetectedFailure(
        Rule rule, String finding, String node, long fromNanos, long toNanos, List<Long> proof) {
    private static final Map<Rule, String> HEADLINES =
            Map.of(
                    Rules.CRASH,
                    "A node crashed",
                    Rules.AVAILABILITY,
                    "Too few requests were served",
                    Rules.MAX_OUTAGE,
                    "A healthy majority served no write for too long",
                    Rules.CHANGES_TAKE_EFFECT,
                    "A change of members had no effect",
                    Rules.LOG_LINE,
                    "A node logged a failure",
                    Rules.PROGRAM,
                    "The program broke an invariant");

    /**
     * @param promise what a valid history is, for example "linearizable"
     */
    public String headline(String promise) {
        return isOfHistory()
                ? "The history is not " + promise + ": the system under test is wrong"
                : HEADLINES.getOrDefault(rule, "An invariant is broken: " + rule);
    }

    /** Returns the finding, with what the rule requires behind its first line. */
    public String words() {
        String claim = firstLine();
        return Rules.speaksForItself(rule)
                ? finding
                : claim + ". " + rule.requirement() + finding.substring(claim.length());
    }

    /** Whether this failure happened at a moment, and is not a sum over the whole run. */
    public boolean hasMoment() {
        return !rule.equals(Rules.AVAILABILITY);
    }

    boolean isOfHistory() {
        return rule.equals(Rules.NONE);
    }

    /**
     * An outage that ends with its fault needs no wrong step, and an ignored change stops no
     * client.
     */
    boolean isStall() {
        return rule.isLiveness()
                && !rule.equals(Rules.MAX_OUTAGE)
                && !rule.equals(Rules.CHANGES_TAKE_EFFECT);
    }

    boolean isOfProcess() {
        return List.of(Rules.CRASH, Rules.PROGRAM, Rules.LOG_LINE).contains(rule);
    }

    /** The server leaves such a delivery out, so it is the cause of no other failure. */
    boolean isOfDelivery() {
        return rule.equals(Rules.DELIVERY);
    }

    /** Returns whether a node broke one of the rules that make Raft safe. */
    boolean isOfRaft() {
        return !rule.isLiveness() && !Rules.speaksForItself(rule);
    }

    /** Returns what happened, as a sentence without the quoted messages. */
    public String claim() {
        return SentenceFormat.sentence(isOfHistory() ? finding : firstLine());
    }

    private String firstLine() {
        return finding.lines().findFirst().orElse("");
    }
}
