package raft.harness.earlier;

import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts a results.json of version 0.1.0, which has its broken rules only as sentences. */
public final class OlderResults {
    /** The simulator's sentence: the time, the event, the rule, and what happened. */
    private static final Pattern SIMULATED =
            Pattern.compile("([0-9]{1,9}\\.[0-9]+) s, event [0-9]+: (.+?): .*", Pattern.DOTALL);

    private OlderResults() {}

    /** Adds the field {@code brokenRules} if it is missing. */
    public static void upgrade(ObjectNode results) {
        if (results.has("brokenRules")
                || !results.path("verdict").asString("").equals(Outcome.VIOLATION.label())) {
            return;
        }
        ArrayNode rules = results.putArray("brokenRules");
        for (JsonNode reason : results.path("reasons")) {
            // Other sentences name no rule, and may also be errors of the lab. They stay reasons.
            Matcher simulated = SIMULATED.matcher(reason.asString(""));
            if (simulated.matches()) {
                String rule = simulated.group(2);
                rules.addObject()
                        .put("rule", rule.endsWith("stopped by a bug") ? Rules.CRASH.name() : rule)
                        .put("millis", (long) (Double.parseDouble(simulated.group(1)) * 1000))
                        .put("words", simulated.group());
            }
        }
    }
}
