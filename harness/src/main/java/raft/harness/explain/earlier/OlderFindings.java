package raft.harness.explain.earlier;

import raft.harness.judge.Rules;
import raft.harness.support.files.ShellWords;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;

/**
 * Converts the failures that a search of an earlier release has saved. Such a search has no
 * findings.jsonl.
 */
public final class OlderFindings {
    private OlderFindings() {}

    /**
     * Returns the failures in real time as lines of findings.jsonl. Each names its run as the last
     * argument of the command that explains it.
     */
    public static List<JsonNode> ofFailures(List<JsonNode> failures) {
        List<JsonNode> findings = new ArrayList<>();
        for (JsonNode failure : failures) {
            String explain = failure.path("explain").asString("");
            if (failure.path("simulation").asString("").equals("none")
                    && !explain.isBlank()
                    && failure instanceof ObjectNode line) {
                findings.add(
                        line.put("run", ShellWords.split(explain).getLast())
                                .put("words", line.path("what").asString("")));
            }
        }
        return findings;
    }

    /**
     * Version 0.1.0 put the finder before the name of a rule, and named no rule for the checker.
     */
    public static void correctRule(ObjectNode failure) {
        if (!failure.has("schema") && !failure.has("explain")) {
            String finder = failure.path("finder").asString("");
            String rule = failure.path("rule").asString("");
            if (rule.startsWith(finder + " ") || rule.equals(finder)) {
                failure.put(
                        "rule",
                        finder.equals("checker")
                                ? Rules.LINEARIZABILITY.name()
                                : rule.substring(finder.length()).strip());
            }
        }
    }
}
