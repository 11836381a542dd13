package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import raft.harness.explain.why.Diagnosis;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the nodes of a run really did, as they printed it themselves. The sentences of a diagnosis
 * are held against it. Times are seconds.
 */
final class NodeJournals {
    /** Prints each new state of a node, and each message that it sends or handles. */
    private static final String JOURNAL =
"""
import json, os, time
def journal(**facts):
    os.write(2, b"JOURNAL %s\\n" % json.dumps({"utc": time.time(), **facts}).encode())
def state(raft):
    now = dict(role=raft.role, term=raft.term, vote=raft.vote, commit=raft.commit, log=[entry["term"] for entry in raft.log[FIRST:]])
    if now != getattr(raft, "told", None):
        journal(start=not hasattr(raft, "told"), **now)
        raft.told = now
def watch(name, before=lambda *words, **body: None):
    method = getattr(Raft, name)
    def watched(raft, *words, **body):
        before(*words, **body)
        state(raft)
        result = method(raft, *words, **body)
        state(raft)
        return result
    setattr(Raft, name, watched)
def brief(body):
    return {**body, "entries": [entry["term"] for entry in body.get("entries", [])]}
watch("apply")
""";

    private static final String OF_PROGRAM =
"""
FIRST = 0
watch("step")
watch("send", lambda to, **body: to == "lab" or journal(to=to, body=brief(body)))
watch("receive", lambda now, source, body: journal(source=source, body=brief(body)))
""";

    private static final String OF_SOCKETS =
            "FIRST = 1\nwatch(\"save\")\nwatch(\"send\")\nwatch(\"tick\")\n";

    private record Line(double seconds, JsonNode facts) {}

    private final Map<String, List<Line>> journals = new TreeMap<>();
    private final double slack;

    /** The forms of the claims that were checked. */
    final Set<String> checked = new TreeSet<>();

    /** Adds the journal to examples/raft.py, or to examples/sockets/node.py. */
    static String addTo(String program) {
        boolean hasSockets = program.contains("asyncio");
        String start = hasSockets ? "asyncio.run(main())" : "first = read_message()";
        assertThat(program).containsOnlyOnce(start);
        return program.replace(start, JOURNAL + (hasSockets ? OF_SOCKETS : OF_PROGRAM) + start);
    }

    /**
     * @param isVirtual whether only the lab knows the time of a line
     */
    NodeJournals(Path run, boolean isVirtual) throws IOException {
        slack = isVirtual ? 0.002 : 0.1;
        try (Stream<Path> nodes = Files.list(run.resolve("nodes"))) {
            for (Path node : nodes.toList()) {
                journals.put(node.getFileName().toString(), read(node, isVirtual));
            }
        }
    }

    private static List<Line> read(Path node, boolean isVirtual) throws IOException {
        double begin =
                lines(node.resolve("status.jsonl"))
                        .mapToDouble(line ->
                                line.path("utc").asDouble() / 1e3
                                        - line.path("time").asDouble() / 1e9)
                        .min()
                        .orElseThrow();
        TreeMap<Long, Double> stamps = new TreeMap<>();
        lines(node.resolve("output.jsonl"))
                .forEach(line ->
                        stamps.putIfAbsent(
                                line.path("bytes").asLong(), line.path("utc").asDouble() / 1e6));
        List<Line> journal = new ArrayList<>();
        long offset = 0;
        for (String text : Files.readAllLines(node.resolve("node.log"))) {
            var stamp = stamps.higherEntry(offset);
            offset += text.length() + 1;
            if (text.startsWith("JOURNAL ") && stamp != null) {
                JsonNode facts = JsonMapper.shared().readTree(text.substring("JOURNAL ".length()));
                double utc = isVirtual ? stamp.getValue() : facts.path("utc").asDouble();
                journal.add(new Line(utc - begin, facts));
            }
        }
        assertThat(journal).as("the journal of %s", node).isNotEmpty();
        return journal;
    }

    private static Stream<JsonNode> lines(Path file) throws IOException {
        return Files.readAllLines(file).stream().map(JsonMapper.shared()::readTree);
    }

    /** Checks all that a diagnosis says about the step and the entry. */
    void check(Diagnosis diagnosis) {
        Diagnosis.WrongStep step = diagnosis.step();
        if (step != null) {
            check(step.words(), ofSteps(step.seconds()));
            check(step.knew(), ofStates(step.node(), step.seconds()));
        }
        Diagnosis.Life life = diagnosis.entry();
        if (life != null) {
            life.events()
                    .forEach(event ->
                            check(
                                    event.words(),
                                    ofEntry(life.index(), life.term(), event.seconds())));
        }
    }

    private void check(String sentence, Map<String, Predicate<Words>> claims) {
        if (sentence.isEmpty()) {
            return;
        }
        for (var claim : claims.entrySet()) {
            Matcher words =
                    Pattern.compile(
                                    claim.getKey()
                                            .replace("ENTRY", "entry NUMBER of term NUMBER")
                                            .replace("NODES", "(n\\d(?:(?:,| and) n\\d)*)")
                                            .replace("NODE", "(n\\d)")
                                            .replace("NUMBER", "(-?\\d+)"))
                            .matcher(sentence);
            if (words.matches()) {
                checked.add(claim.getKey());
                assertThat(claim.getValue().test(new Words(words))).as(sentence).isTrue();
                return;
            }
        }
        throw new AssertionError("this test cannot check the claim: " + sentence);
    }

    private record Words(Matcher found) {
        String text(int group) {
            return found.group(group);
        }

        long number(int group) {
            return Long.parseLong(found.group(group));
        }

        Stream<String> nodes() {
            return Stream.of(found.group(1).split(", | and "));
        }
    }

    private Map<String, Predicate<Words>> ofEntry(long index, long term, double at) {
        Map<String, Predicate<Words>> claims = new HashMap<>();
        Predicate<JsonNode> has = has(index, term);
        claims.put(
                "NODE had accepted it as the leader of term NUMBER",
                w -> once(w.text(1), at, has.and(leads(w.number(2)))));
        claims.put(
                "NODES (?:acknowledged|had) it",
                w -> w.nodes().allMatch(node -> once(node, at, has)));
        claims.put("NODE called it committed", w -> once(w.text(1), at, has.and(commits(index))));
        claims.put(
                "NODES (?:had removed|restarted without) it",
                w -> w.nodes().allMatch(node -> follows(node, at, has, has.negate())));
        claims.put(
                "NODE had an entry of term NUMBER at this index",
                w -> once(w.text(1), at, has(index, w.number(2))));
        claims.put(
                "NODE called the entry of term NUMBER committed",
                w -> once(w.text(1), at, has(index, w.number(2)).and(commits(index))));
        claims.put(
                "NODE answered its client with a success",
                w -> once(w.text(1), at, has.and(leads(term))));
        return claims;
    }

    private Map<String, Predicate<Words>> ofStates(String node, double at) {
        return Map.of(
                "(?:(\\w+) in )?term NUMBER(?:, voted for NODE)?(?:, log up to ENTRY)?",
                w ->
                        once(
                                        node,
                                        at,
                                        state ->
                                                (w.text(1) == null
                                                                || state.path("role")
                                                                        .asString()
                                                                        .equals(w.text(1)))
                                                        && state.path("term").asLong()
                                                                == w.number(2))
                                && (w.text(3) == null
                                        || once(
                                                node,
                                                at,
                                                state ->
                                                        state.path("term").asLong() == w.number(2)
                                                                && voted(state).equals(w.text(3))))
                                && (w.text(4) == null
                                        || once(node, at, has(w.number(4), w.number(5)))));
    }

    private Map<String, Predicate<Words>> ofSteps(double at) {
        Map<String, Predicate<Words>> claims = new LinkedHashMap<>();
        claims.put(
                "NODE answered the read as if it were still the leader\\..*",
                w -> near(w.text(1), at, leads(0)));
        claims.put(
                "NODE got the read before it had shown the commit of any entry of its term"
                        + " NUMBER\\..*",
                w ->
                        near(
                                w.text(1),
                                at,
                                leads(w.number(2))
                                        .and(state ->
                                                !has(state.path("commit").asLong(), w.number(2))
                                                        .test(state))));
        claims.put(
                "NODE committed ENTRY, but the leader's append confirmed its log only up to index"
                        + " NUMBER\\.",
                w ->
                        near(w.text(1), at, has(w.number(2), w.number(3)).and(commits(w.number(2))))
                                && end(last(w.text(1), at, "source").toList().getLast())
                                        == w.number(4));
        claims.put(
                "NODE had the committed ENTRY, but restarted without it\\.",
                w ->
                        follows(
                                w.text(1),
                                at,
                                has(w.number(2), w.number(3)),
                                has(w.number(2), w.number(3))
                                        .negate()
                                        .and(state -> state.path("start").asBoolean())));
        claims.put(
                "NODE had removed ENTRY at .*, but has it again after a restart\\.",
                w -> {
                    Predicate<JsonNode> has = has(w.number(2), w.number(3));
                    return follows(w.text(1), at, has, has.negate())
                            && follows(
                                    w.text(1),
                                    at,
                                    has.negate(),
                                    has.and(state -> state.path("start").asBoolean()));
                });
        claims.put(
                "NODE led term NUMBER when it got a success of term NUMBER, .*",
                w ->
                        near(w.text(1), at, leads(w.number(2)))
                                && last(w.text(1), at, "source")
                                        .anyMatch(body ->
                                                body.path("term").asLong() == w.number(3)
                                                        && body.path("success").asBoolean(false)));
        claims.put(
                "NODE acknowledged .*, but (?:another entry was committed in its place|could not"
                        + " reach a majority|no message ever carried it to another node)\\.",
                w -> once(w.text(1), at, leads(0)));
        claims.put(
                "The client recorded that NODE refused .*",
                w ->
                        last(w.text(1), at, "to")
                                .anyMatch(body -> body.path("type").asString().equals("error")));
        claims.put(
                "NODE (?:had committed the write as ENTRY, but .*|gave the wrong answer to this"
                        + " \\w+, and the lab found no cause in the logs\\.)",
                w ->
                        w.text(2) == null
                                ? near(w.text(1), at, leads(0))
                                : once(
                                        w.text(1),
                                        at,
                                        has(w.number(2), w.number(3)).and(commits(w.number(2)))));
        claims.put(
                "NODE rejected NUMBER appends of NODE, but n. keeps sending them after index"
                        + " NUMBER\\..*",
                w ->
                        sent(w.text(3), w.text(1), "append_entries", w.number(2) / 2, at)
                                .allMatch(body ->
                                        body.path("prev_log_index").asLong() == w.number(4)));
        claims.put(
                "NODE rejected NUMBER appends of NODE\\. It keeps rejecting those after index"
                        + " NUMBER, and .*",
                w ->
                        sent(w.text(1), w.text(3), "append_entries_res", w.number(2) / 2, at)
                                .allMatch(body ->
                                        !body.path("success").asBoolean()
                                                && body.path("match").asLong() >= w.number(4)));
        claims.put(
                "NODE (?:sent entries|has entries .* none) to NODE .*",
                w ->
                        sent(w.text(1), w.text(2), "append_entries", 100, at)
                                .allMatch(body -> body.path("entries").isEmpty()));
        claims.put(
                "NODE has sent no byte to another node since ([\\d.]+) s.*",
                w ->
                        journals.get(w.text(1)).stream()
                                .noneMatch(line ->
                                        line.seconds > Double.parseDouble(w.text(2)) + slack
                                                && line.seconds < at
                                                && journals.containsKey(
                                                        line.facts.path("to").asString(""))));
        claims.put(
                "NODE had the committed ENTRY, but one of term NUMBER in its place after a"
                        + " restart\\.",
                w ->
                        follows(
                                w.text(1),
                                at,
                                has(w.number(2), w.number(3)),
                                has(w.number(2), w.number(4))));
        claims.put(
                "NODE acknowledged ENTRY, which the log in its reports did not have\\.",
                w -> !once(w.text(1), at, has(w.number(2), w.number(3))));
        claims.put(
                "NODE refused its vote to NODE, although the lab saw it give none in term NUMBER\\."
                        + " Its own log ends with ENTRY, which is not newer\\.",
                w ->
                        !once(
                                        w.text(1),
                                        at,
                                        state ->
                                                state.path("term").asLong() == w.number(3)
                                                        && !voted(state).isEmpty())
                                && near(
                                        w.text(1),
                                        at,
                                        has(w.number(4), w.number(5))
                                                .and(state ->
                                                        state.path("log").size() == w.number(4))));
        return claims;
    }

    private static Predicate<JsonNode> has(long index, long term) {
        return state -> state.path("log").path((int) index - 1).asLong(-1) == term;
    }

    private static Predicate<JsonNode> commits(long index) {
        return state -> state.path("commit").asLong() >= index;
    }

    /** With the term 0, any term fits. */
    private static Predicate<JsonNode> leads(long term) {
        return state ->
                state.path("role").asString().equals("leader")
                        && (term == 0 || state.path("term").asLong() == term);
    }

    private static String voted(JsonNode state) {
        JsonNode vote = state.path("vote");
        return vote.isNull() ? "" : vote.isNumber() ? "n" + (vote.asInt() + 1) : vote.asString();
    }

    private static long end(JsonNode append) {
        return append.path("prev_log_index").asLong() + append.path("entries").size();
    }

    private List<Line> states(String node, double at) {
        return journals.get(node).stream()
                .filter(line -> line.facts.has("role") && line.seconds <= at + slack)
                .toList();
    }

    /** Returns whether a node has been in such a state by a moment. */
    private boolean once(String node, double at, Predicate<JsonNode> fits) {
        return states(node, at).stream().map(Line::facts).anyMatch(fits);
    }

    /** Returns whether a node is in such a state at about a moment. */
    private boolean near(String node, double at, Predicate<JsonNode> fits) {
        for (Line line : states(node, at).reversed()) {
            if (fits.test(line.facts) || line.seconds < at - slack) {
                return fits.test(line.facts);
            }
        }
        return false;
    }

    private boolean follows(
            String node, double at, Predicate<JsonNode> first, Predicate<JsonNode> then) {
        return states(node, at).stream().map(Line::facts).dropWhile(first.negate()).anyMatch(then);
    }

    /** Returns the messages that a node sent ("to") or handled ("source") at about a moment. */
    private Stream<JsonNode> last(String node, double at, String direction) {
        return journals.get(node).stream()
                .filter(line -> line.facts.has(direction) && Math.abs(line.seconds - at) <= slack)
                .map(line -> line.facts.path("body"));
    }

    /** Returns the last messages of a type from one node to another. */
    private Stream<JsonNode> sent(String from, String to, String type, long count, double at) {
        List<JsonNode> all =
                journals.get(from).reversed().stream()
                        .filter(line ->
                                line.seconds <= at && line.facts.path("to").asString("").equals(to))
                        .map(line -> line.facts.path("body"))
                        .filter(body -> body.path("type").asString().equals(type))
                        .limit(count)
                        .toList();
        assertThat(all).hasSize((int) count);
        return all.stream();
    }
}
