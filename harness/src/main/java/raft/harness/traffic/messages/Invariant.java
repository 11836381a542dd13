package raft.harness.traffic.messages;

import raft.harness.judge.Rule;
import raft.harness.judge.Rules;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * An invariant of Raft that the lab can check from the messages between nodes.
 *
 * @param needs what the lab must understand to check it; the first one names its group
 */
record Invariant(Rule rule, List<RulePrerequisite> needs) {
    static final List<Invariant> ALL =
            List.of(
                    of(Rules.ONE_LEADER, RulePrerequisite.LEADERS, RulePrerequisite.MEMORY),
                    of(Rules.ONE_VOTE, RulePrerequisite.VOTES),
                    of(Rules.TERMS, RulePrerequisite.VOTES),
                    of(
                            Rules.ELECTION,
                            RulePrerequisite.VOTES,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.MEMBERS),
                    of(
                            Rules.ACKNOWLEDGED_ARE_KEPT,
                            RulePrerequisite.LOGS,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.TRACEABLE_LOGS),
                    of(
                            Rules.LOG_MATCHING,
                            RulePrerequisite.LOGS,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.ENTRY_TERMS,
                            RulePrerequisite.TRACEABLE_LOGS),
                    of(
                            Rules.UP_TO_DATE,
                            RulePrerequisite.CANDIDATES,
                            RulePrerequisite.LOGS,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.TRACEABLE_LOGS),
                    of(
                            Rules.COMMITTED_ON_MAJORITY,
                            RulePrerequisite.COMMITS,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.MEMBERS),
                    of(
                            Rules.COMMIT_RULE,
                            RulePrerequisite.COMMITS,
                            RulePrerequisite.ENTRY_TERMS,
                            RulePrerequisite.COMPLETE,
                            RulePrerequisite.MEMBERS),
                    of(
                            Rules.LEADER_COMPLETENESS,
                            RulePrerequisite.COMMITS,
                            RulePrerequisite.MEMORY,
                            RulePrerequisite.ENTRY_TERMS),
                    of(
                            Rules.STATE_MACHINE_SAFETY,
                            RulePrerequisite.COMMITS,
                            RulePrerequisite.MEMORY,
                            RulePrerequisite.ENTRY_TERMS));

    private static final Map<Rule, Invariant> BY_RULE =
            ALL.stream().collect(Collectors.toMap(Invariant::rule, Function.identity()));

    private static Invariant of(Rule rule, RulePrerequisite... needs) {
        return new Invariant(rule, List.of(needs));
    }

    static List<RulePrerequisite> needsOf(Rule rule) {
        return Objects.requireNonNull(BY_RULE.get(rule)).needs;
    }

    String group() {
        return needs.getFirst().words;
    }
}
