package raft.harness.traffic.messages;

import raft.harness.judge.Judgment;
import raft.harness.judge.Rule;
import raft.harness.judge.Suspicion;

import java.util.List;
import java.util.Set;

/**
 * A suspected violation: a rule that the messages break if one {@link Dialect} interprets them
 * correctly.
 *
 * @param proof the messages that show it
 * @param needs what must have been read correctly
 */
record SuspectedViolation(
        Rule rule,
        ObservedNode culprit,
        String words,
        List<Rpc> proof,
        Set<RulePrerequisite> needs) {
    /**
     * Identifies a breach in all readings of a run.
     *
     * @param seenAt the position of the last message of its proof
     */
    record Key(Rule rule, long seenAt) {}

    Key key() {
        return new Key(rule, proof.stream().mapToLong(rpc -> rpc.seenAt).max().orElse(0));
    }

    Judgment violation() {
        return Judgment.violation(
                        rule, words + "\n  " + String.join("\n  ", MessageQuotes.of(proof)))
                .shownBy(proof.stream().map(rpc -> rpc.seenAt).distinct().sorted().toList())
                .at(proof.stream().mapToLong(rpc -> rpc.millis).max().orElse(-1))
                .by(culprit.name)
                .named();
    }

    Suspicion suspicion(List<String> doubts) {
        return new Suspicion(rule.name(), words, MessageQuotes.of(proof), doubts);
    }
}
