package raft.testing.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import raft.harness.explain.why.Diagnosis;
import raft.harness.explain.why.NonOccurrenceClaim;
import raft.harness.explain.why.NonOccurrenceClaim.Kind;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks an explanation against the lines of a run's files. It shares no code with the lab's own
 * check. Times are seconds of the run.
 */
public final class RawRun {
    /** The files round their times. */
    private static final double SLACK = 0.003;

    private static final double UTC_MIN = 1e9;

    /** A sentence with these words needs a claim of that kind. */
    private static final Map<String, Kind> CLAIMED =
            Map.ofEntries(
                    Map.entry("is silent|Also silent|sent no byte", Kind.SILENT),
                    Map.entry("sent no entries|no entries followed|has sent none", Kind.NO_ENTRIES),
                    Map.entry("neither answered|has answered none", Kind.NO_ACKNOWLEDGEMENT),
                    Map.entry(
                            "asks for votes\\.|or asked for votes|asked for none",
                            Kind.NO_CANDIDACY),
                    Map.entry("answered none of the last", Kind.NO_VOTE),
                    Map.entry("sent no append|has sent an append or|obody leads", Kind.NO_LEADER),
                    Map.entry(" 0 of \\d+ writes succeeded|no write succeeded", Kind.NO_WRITE),
                    Map.entry(" 0 of \\d+ reads succeeded|no read succeed", Kind.NO_READ),
                    Map.entry("restarted without it", Kind.RESTARTED_WITHOUT),
                    Map.entry("had (never|not) reached it", Kind.NOT_RECEIVED),
                    Map.entry("until it handled this", Kind.NO_RESTART));

    private static final int LAST_MESSAGES = 200;

    private static final Pattern SUCCESSES =
            Pattern.compile(
                    "(\\S+) sent the entries .* to (\\S+) \\d+ times, although .* a success");
    private static final Pattern STUCK =
            Pattern.compile("In (\\d+) s .*(accepted no write|served no read)");
    private static final Pattern LAST_ANSWER = Pattern.compile("(\\S+) .* after ([\\d.]+) s\\.$");

    private final Path folder;
    private final Map<String, List<JsonNode>> files = new HashMap<>();

    public RawRun(Path folder) {
        this.folder = folder;
    }

    /**
     * @throws AssertionError if the files contradict a claim, or if a sentence lacks its claim
     */
    public void check(Diagnosis diagnosis, List<String> stuckNodes) {
        Diagnosis.WrongStep step = diagnosis.step();
        String text =
                (step == null ? "" : step.title() + " " + step.words())
                        + " "
                        + diagnosis.situation();
        CLAIMED.forEach((words, kind) -> {
            if (Pattern.compile(words).matcher(text).find()) {
                assertThat(diagnosis.claims())
                        .as(text)
                        .extracting(NonOccurrenceClaim::kind)
                        .contains(kind);
            }
        });
        diagnosis
                .claims()
                .forEach(claim -> assertThat(holds(claim)).as("%s in: %s", claim, text).isTrue());
        SUCCESSES
                .matcher(text)
                .results()
                .forEach(loop ->
                        assertThat(confirmsEntries(loop.group(1), loop.group(2)))
                                .as("a success for entries in: %s", text)
                                .isTrue());
        STUCK.matcher(diagnosis.words())
                .results()
                .forEach(stuck ->
                        assertThat(
                                        triedInVain(
                                                stuck.group(2).endsWith("read"),
                                                Long.parseLong(stuck.group(1))))
                                .as(diagnosis.words())
                                .isTrue());
        for (String sentence : stuckNodes) {
            LAST_ANSWER
                    .matcher(sentence)
                    .results()
                    .forEach(last ->
                            assertThat(lastAnswer(last.group(1)))
                                    .as(sentence)
                                    .isCloseTo(Double.parseDouble(last.group(2)), within(SLACK)));
        }
    }

    public boolean holds(NonOccurrenceClaim claim) {
        return switch (claim.kind()) {
            case SILENT -> traffic(claim).findAny().isEmpty() && gists(claim).findAny().isEmpty();
            case NO_WRITE, NO_READ ->
                    operations(claim.kind() == Kind.NO_READ)
                            .noneMatch(event ->
                                    is(event, "type", "ok")
                                            && overlaps(claim, time(event), time(event)));
            case RESTARTED_WITHOUT -> showsLoss(claim);
            case NO_RESTART ->
                    starts(claim.node()).noneMatch(start -> overlaps(claim, start, start));
            default ->
                    traffic(claim).allMatch(line -> line.path("isDecoded").asBoolean())
                            && gists(claim).noneMatch(refutation(claim));
        };
    }

    private Predicate<JsonNode> refutation(NonOccurrenceClaim claim) {
        double beginOfMessages = beginOfMessages();
        Predicate<JsonNode> hasEntries = gist -> !gist.path("terms").isEmpty();
        Set<JsonNode> heartbeats =
                lines("messages.jsonl")
                        .flatMap(RawRun::gists)
                        .filter(hasEntries.negate())
                        .filter(gist -> is(gist, "kind", "APPEND"))
                        .map(gist -> gist.path("number"))
                        .collect(Collectors.toSet());
        return switch (claim.kind()) {
            case NO_ENTRIES -> hasEntries.or(gist -> is(gist, "kind", "SNAPSHOT"));
            case NO_ACKNOWLEDGEMENT ->
                    gist ->
                            is(gist, "kind", "(APPEND|SNAPSHOT)_ANSWER")
                                    && !heartbeats.contains(gist.path("answers"));
            case NO_CANDIDACY ->
                    gist ->
                            is(gist, "kind", "VOTE_REQUEST")
                                    || (is(gist, "kind", "PRE_VOTE") && !gist.has("yes"));
            case NO_VOTE ->
                    gist ->
                            is(gist, "kind", "VOTE_ANSWER")
                                    || (is(gist, "kind", "PRE_VOTE") && gist.has("yes"));
            case NO_LEADER -> gist -> is(gist, "kind", "APPEND|SNAPSHOT|OTHER|");
            case NOT_RECEIVED ->
                    gist ->
                            gist.path("arrives").asDouble(Double.MAX_VALUE) / 1e3 - beginOfMessages
                                            < claim.toSeconds() - SLACK
                                    && (is(gist, "kind", "SNAPSHOT|OTHER|")
                                            || carries(gist, claim.subject()));
            default ->
                    switch (claim.subject()) {
                        case "append with entries" -> hasEntries;
                        case "success of an append" ->
                                gist ->
                                        is(gist, "kind", "APPEND_ANSWER")
                                                && gist.path("yes").asBoolean(false);
                        default -> gist -> is(gist, "type", Pattern.quote(claim.subject()));
                    };
        };
    }

    /**
     * @param entry its index and term, as "7/2"
     */
    private static boolean carries(JsonNode append, String entry) {
        JsonNode terms = append.path("terms");
        return IntStream.range(0, terms.size())
                .anyMatch(i ->
                        entry.equals(
                                (append.path("index").asLong(0) + 1 + i) + "/" + terms.get(i)));
    }

    private DoubleStream starts(String node) {
        double begin = begin();
        return lines("raft.jsonl")
                .filter(line -> is(line, "node", node) && is(line, "words", "starts"))
                .mapToDouble(line -> line.path("millis").asDouble() / 1e3 - begin);
    }

    /**
     * Returns whether a follower's last successes include more than the answers to its last
     * heartbeats.
     */
    public boolean confirmsEntries(String leader, String follower) {
        List<JsonNode> last =
                lines("messages.jsonl")
                        .filter(line ->
                                Set.of(leader, follower)
                                        .containsAll(
                                                List.of(
                                                        line.at("/message/src").asString(""),
                                                        line.at("/message/dest").asString(""))))
                        .flatMap(RawRun::gists)
                        .toList()
                        .reversed()
                        .stream()
                        .limit(LAST_MESSAGES)
                        .toList();
        List<JsonNode> appends =
                last.stream()
                        .filter(gist ->
                                is(gist, "kind", "APPEND") && gist.path("arrives").isNumber())
                        .toList();
        List<JsonNode> full =
                appends.stream().filter(gist -> !gist.path("terms").isEmpty()).toList();
        List<JsonNode> successes =
                last.stream()
                        .filter(gist ->
                                is(gist, "kind", "APPEND_ANSWER")
                                        && gist.path("yes").asBoolean(false))
                        .toList();
        // The oldest answer may belong to a heartbeat before these messages.
        return successes.size() > appends.size() - full.size() + 1
                || successes.stream()
                        .anyMatch(success ->
                                full.stream()
                                        .anyMatch(append ->
                                                append.path("number")
                                                                .equals(success.path("answers"))
                                                        || success.path("index").asLong(0)
                                                                > append.path("index").asLong(0)
                                                                        + 1));
    }

    /**
     * Either the node's report after its start or one of its messages must show the shorter log.
     */
    private boolean showsLoss(NonOccurrenceClaim claim) {
        double atMillis = (begin() + claim.toSeconds()) * 1e3;
        List<JsonNode> report =
                lines("raft.jsonl")
                        .filter(line ->
                                is(line, "node", claim.node())
                                        && Math.abs(line.path("millis").asDouble() - atMillis)
                                                < 0.5)
                        .dropWhile(line -> !is(line, "words", "starts"))
                        .toList();
        if (report.size() > 1) {
            return report.stream().noneMatch(line -> is(line, "value", claim.subject()));
        }
        long[] entry = Stream.of(claim.subject().split("/")).mapToLong(Long::parseLong).toArray();
        NonOccurrenceClaim sign =
                new NonOccurrenceClaim(
                        claim.kind(),
                        claim.node(),
                        "",
                        "",
                        claim.toSeconds() - 2 * SLACK,
                        claim.toSeconds() + 2 * SLACK);
        return gists(sign)
                .anyMatch(gist ->
                        gist.has("indexTerm")
                                && (gist.path("index").asLong() < entry[0]
                                        || gist.path("indexTerm").asLong() < entry[1]));
    }

    /** The clients must have asked in the middle of the stall, and without success. */
    private boolean triedInVain(boolean ofReads, long seconds) {
        double end = lines("history.jsonl").mapToDouble(RawRun::time).max().orElse(0);
        List<JsonNode> ended =
                operations(ofReads)
                        .filter(event ->
                                time(event) > end - 0.8 * seconds
                                        && time(event) < end - 0.2 * seconds)
                        .toList();
        return !ended.isEmpty() && ended.stream().noneMatch(event -> is(event, "type", "ok"));
    }

    private double lastAnswer(String node) {
        return Stream.concat(operations(true), operations(false))
                .filter(event ->
                        is(event, "node", node)
                                && !is(
                                        event,
                                        "error",
                                        "(?s)(timeout|unknown|not-connected|connection-lost).*"))
                .mapToDouble(RawRun::time)
                .max()
                .orElse(-1);
    }

    private Stream<JsonNode> operations(boolean ofReads) {
        return lines("history.jsonl")
                .filter(event -> event.path("process").isNumber() && !is(event, "type", "invoke"))
                .filter(event ->
                        ofReads
                                == (is(event, "f", ".*read|echo")
                                        || (is(event, "f", "txn")
                                                && event.path("value")
                                                        .valueStream()
                                                        .allMatch(step ->
                                                                step.path(0)
                                                                        .asString("")
                                                                        .equals("r")))));
    }

    private Stream<JsonNode> traffic(NonOccurrenceClaim claim) {
        double begin = begin();
        return lines("links.jsonl")
                .filter(line ->
                        isOn(claim, line.path("from"), line.path("to"))
                                && overlaps(
                                        claim,
                                        line.path("firstMicros").asDouble() / 1e6 - begin,
                                        line.path("lastMicros").asDouble() / 1e6 - begin));
    }

    private Stream<JsonNode> gists(NonOccurrenceClaim claim) {
        double begin = beginOfMessages();
        return lines("messages.jsonl")
                .filter(line ->
                        overlaps(claim, sent(line) - begin, sent(line) - begin)
                                && isOn(claim, line.at("/message/src"), line.at("/message/dest")))
                .flatMap(RawRun::gists);
    }

    /** Returns the parts of a message, each with the program's type. */
    private static Stream<JsonNode> gists(JsonNode line) {
        String type = line.at("/message/body/type").asString(line.at("/message/type").asString(""));
        return Stream.concat(Stream.of(line.path("raft")), line.path("moreRaft").valueStream())
                .map(gist ->
                        (gist instanceof ObjectNode fields
                                        ? fields
                                        : JsonMapper.shared().createObjectNode())
                                .put("type", type)
                                .set(
                                        "arrives",
                                        line.path("arrives").isEmpty()
                                                ? NullNode.getInstance()
                                                : line.path("arrives").get(0)));
    }

    private boolean isOn(NonOccurrenceClaim claim, JsonNode from, JsonNode to) {
        return nodes().containsAll(List.of(from.asString(""), to.asString("")))
                && List.of("", from.asString()).contains(claim.node())
                && List.of("", to.asString()).contains(claim.peer());
    }

    private static boolean overlaps(NonOccurrenceClaim claim, double first, double last) {
        return last > claim.fromSeconds() + SLACK && first < claim.toSeconds() - SLACK;
    }

    private List<String> nodes() {
        return lines("history.jsonl")
                .limit(1)
                .flatMap(header -> header.path("nodes").valueStream())
                .map(JsonNode::asString)
                .toList();
    }

    private double begin() {
        double[] all =
                nodes().stream()
                        .flatMap(node -> lines("nodes/" + node + "/status.jsonl"))
                        .mapToDouble(line -> line.path("utc").asDouble(0) / 1e3 - time(line))
                        .sorted()
                        .toArray();
        return all.length == 0 ? 0 : all[all.length / 2];
    }

    /** In real time, the messages of --bin count from the start of their cluster. */
    private double beginOfMessages() {
        double request =
                lines("messages.jsonl")
                        .filter(line -> is(line.path("message"), "src", "c\\d+"))
                        .mapToDouble(RawRun::sent)
                        .findFirst()
                        .orElse(UTC_MIN);
        return begin() < UTC_MIN || request >= UTC_MIN
                ? begin()
                : request
                        - lines("history.jsonl")
                                .filter(event -> event.path("process").isNumber())
                                .mapToDouble(RawRun::time)
                                .findFirst()
                                .orElse(0);
    }

    private static double sent(JsonNode message) {
        return message.path("sent").asDouble() / 1e3;
    }

    private static double time(JsonNode line) {
        return line.path("time").asDouble(0) / 1e9;
    }

    private static boolean is(JsonNode line, String field, String pattern) {
        return line.path(field).asString("").matches(pattern);
    }

    private Stream<JsonNode> lines(String name) {
        return files.computeIfAbsent(name, this::read).stream();
    }

    private List<JsonNode> read(String name) {
        try (Stream<String> lines = Files.lines(folder.resolve(name))) {
            return lines.filter(line -> line.endsWith("}"))
                    .map(JsonMapper.shared()::readTree)
                    .toList();
        } catch (IOException absent) {
            return List.of();
        }
    }
}
