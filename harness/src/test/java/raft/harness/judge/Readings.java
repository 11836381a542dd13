package raft.harness.judge;

import java.util.List;

/** Readings of messages for tests. They differ in what they say about the rule of one vote. */
public final class Readings {
    public static final String VOTE = Rules.ONE_VOTE.name();

    private Readings() {}

    public static Overheard.Reading on(long cases, String... unusedNames) {
        return reading(cases, "", List.of(), List.of(unusedNames));
    }

    public static Overheard.Reading off(String why) {
        return reading(0, why, List.of(), List.of());
    }

    public static Overheard.Reading warning(String message) {
        Suspicion warning =
                new Suspicion(
                        VOTE, "n1 voted twice", List.of(message), List.of("'ok' may mean no"));
        return reading(0, "of a warning", List.of(warning), List.of("line 2: term = t"));
    }

    private static Overheard.Reading reading(
            long cases, String whyOff, List<Suspicion> warnings, List<String> unusedNames) {
        List<RuleCoverage> rules =
                List.of(
                        new RuleCoverage(VOTE, "votes", cases, whyOff),
                        new RuleCoverage(Rules.LOG_MATCHING.name(), "logs", 1, ""));
        return Overheard.Reading.of(
                List.of("JSON"),
                10,
                1,
                rules,
                warnings,
                List.of("Indexes start at 0."),
                unusedNames);
    }
}
