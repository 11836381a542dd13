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
record Invariant(Rule rule, List<Aspect> needs) {
    static final List<Invariant> ALL =
            List.of(
                    of(Rules.ONE_LEADER, Aspect.LEADERS, Aspect.MEMORY),
                    of(Rules.ONE_VOTE, Aspect.VOTES),
                    of(Rules.TERMS, Aspect.VOTES),
                    of(Rules.ELECTION, Aspect.VOTES, Aspect.COMPLETE, Aspect.MEMBERS),
                    of(
                            Rules.ACKNOWLEDGED_ARE_KEPT,
                            Aspect.LOGS,
                            Aspect.COMPLETE,
                            Aspect.TRACEABLE_LOGS),
                    of(
                            Rules.LOG_MATCHING,
                            Aspect.LOGS,
                            Aspect.COMPLETE,
                            Aspect.ENTRY_TERMS,
                            Aspect.TRACEABLE_LOGS),
                    of(
                            Rules.UP_TO_DATE,
                            Aspect.CANDIDATES,
                            Aspect.LOGS,
                            Aspect.COMPLETE,
                            Aspect.TRACEABLE_LOGS),
                    of(
                            Rules.COMMITTED_ON_MAJORITY,
                            Aspect.COMMITS,
                            Aspect.COMPLETE,
                            Aspect.MEMBERS),
                    of(
                            Rules.COMMIT_RULE,
                            Aspect.COMMITS,
                            Aspect.ENTRY_TERMS,
                            Aspect.COMPLETE,
                            Aspect.MEMBERS),
                    of(
                            Rules.LEADER_COMPLETENESS,
                            Aspect.COMMITS,
                            Aspect.MEMORY,
                            Aspect.ENTRY_TERMS),
                    of(
                            Rules.STATE_MACHINE_SAFETY,
                            Aspect.COMMITS,
                            Aspect.MEMORY,
                            Aspect.ENTRY_TERMS));

    private static final Map<Rule, Invariant> BY_RULE =
            ALL.stream().collect(Collectors.toMap(Invariant::rule, Function.identity()));

    private static Invariant of(Rule rule, Aspect... needs) {
        return new Invariant(rule, List.of(needs));
    }

    static List<Aspect> needsOf(Rule rule) {
        return Objects.requireNonNull(BY_RULE.get(rule)).needs;
    }

    String group() {
        return needs.getFirst().words;
    }
}
