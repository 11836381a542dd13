package raft.harness.explain.earlier;

import raft.harness.judge.Outcome;
import raft.harness.judge.Rules;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts an older results.json, which has some facts only in its sentences. */
public final class OlderResults {
    /** The simulator's sentence: the time, the event, the rule, and what happened. */
    private static final Pattern SIMULATED =
            Pattern.compile("([0-9]{1,9}\\.[0-9]+) s, event [0-9]+: (.+?): .*", Pattern.DOTALL);

    /** A line of a counterexample, which begins with the index of its event. */
    private static final Pattern EVENT = Pattern.compile("\\s*(\\d{1,18})\\s.*");

    private OlderResults() {}

    /**
     * Adds the fields that are missing.
     *
     * @param history its header names the nodes
     */
    public static void upgrade(ObjectNode results, Path history) {
        addBrokenRules(results);
        renameOptions(results);
        correctUnfinishedCheck(results);
        for (JsonNode broken : results.path("brokenRules")) {
            if (broken instanceof ObjectNode rule && !rule.has("finding")) {
                rule.put("finding", finding(rule));
            }
            if (broken instanceof ObjectNode rule && !rule.has("nodes")) {
                String node = rule.path("node").asString("");
                List<String> nodes =
                        node.isEmpty()
                                ? named(rule.path("finding").asString(""), history)
                                : List.of(node);
                nodes.forEach(rule.putArray("nodes")::add);
            }
        }
        if (results.has("counterexample") && !results.has("counterexampleEvents")) {
            addEvents(results);
        }
    }

    /** The command that version 0.1.0 has saved is the only way to repeat its run. */
    private static void renameOptions(ObjectNode results) {
        String repeat = results.path("repeat").asString("");
        if (repeat.contains(" --operation-timeout ")) {
            results.put(
                    "repeat",
                    repeat.replace(" --operation-timeout ", " --timeout ")
                            .replace(" --time ", " --time-limit ")
                            .replace(" --plant ", " --bug "));
        }
    }

    /** Up to version 0.5.0, a check of transactions that ran out of time counted as valid. */
    private static void correctUnfinishedCheck(ObjectNode results) {
        if (results.remove("incomplete") != null) {
            results.put("verdict", Outcome.UNKNOWN.label());
        }
    }

    /** Returns the nodes that a sentence names. */
    private static List<String> named(String words, Path history) {
        try (BufferedReader lines = Files.newBufferedReader(history)) {
            JsonNode header =
                    JsonMapper.shared().readTree(Objects.requireNonNullElse(lines.readLine(), ""));
            List<String> members =
                    header.path("nodes").valueStream().map(node -> node.asString("")).toList();
            return Stream.of(words.split("[^\\w-]+")).filter(members::contains).distinct().toList();
        } catch (IOException | JacksonException e) {
            return List.of(); // Such a run cannot be explained anyway.
        }
    }

    /** Returns the words after the name of the rule. */
    private static String finding(JsonNode broken) {
        String heading = broken.path("rule").asString("") + ": ";
        String words = broken.path("words").asString("");
        int at = words.indexOf(heading);
        return at < 0 ? words : words.substring(at + heading.length());
    }

    private static void addEvents(ObjectNode results) {
        ArrayNode events = results.putArray("counterexampleEvents");
        for (JsonNode line : results.path("counterexample")) {
            Matcher event = EVENT.matcher(line.asString(""));
            if (event.matches()) {
                events.add(Long.parseLong(event.group(1)));
            }
        }
    }

    /** Version 0.1.0 has its broken rules only among the reasons. */
    private static void addBrokenRules(ObjectNode results) {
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
