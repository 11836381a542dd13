package raft.harness.judge;

/**
 * How far the messages between nodes have tested one rule.
 *
 * @param rule the name of the {@link Rule}
 * @param group the user's word for related rules, for example "votes"
 * @param cases how often the rule was applied to messages that could have broken it
 * @param whyOff why the rule was off, perhaps with a remedy; "" if it was on until the end. A rule
 *     that has cases was on at first
 */
public record RuleCoverage(String rule, String group, long cases, String whyOff) {}
