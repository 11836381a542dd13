package raft.harness.explain.why;

import static org.assertj.core.api.Assertions.assertThat;

import raft.harness.faults.ActiveFault;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What really happened in a run, to hold the sentences of {@code why} against. Times are seconds.
 */
final class TrueRecord {
    private static final class Span {
        ActiveFault fault;
        double from;
        double to = Double.MAX_VALUE;
    }

    private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();

    /** For each node, the term that it leads from each moment on, or 0. */
    private final Map<String, NavigableMap<Double, Long>> led = new HashMap<>();

    private final Map<Long, Span> faults = new LinkedHashMap<>();

    /** How much the times of this record may differ from those of the run's files. */
    private final double slack;

    /** How often each form of a claim was checked. */
    final Map<String, Integer> checked = new TreeMap<>();

    TrueRecord(double slack) {
        this.slack = slack;
    }

    void leads(String node, double at, long term) {
        var terms = led.computeIfAbsent(node, _ -> new TreeMap<>(Map.of(-1e9, 0L)));
        if (terms.lastEntry().getValue() != term) {
            terms.put(at, term);
        }
    }

    void injected(ActiveFault fault, double at) {
        Span span = new Span();
        span.fault = fault;
        span.from = at;
        faults.put(fault.id(), span);
    }

    void healed(ActiveFault fault, double at) {
        faults.get(fault.id()).to = Math.min(at, faults.get(fault.id()).to);
    }

    /**
     * Checks each sentence of a text about a failure that lasted from {@code from} to {@code now}.
     */
    void check(String text, double from, double now) {
        for (String sentence : text.isEmpty() ? new String[0] : text.split("(?<=\\.) (?=[A-Zn])")) {
            Map<String, Predicate<Matcher>> claims = claims(from, now);
            if (sentence.contains(" did not know")) {
                assertThat(leads(sentence.substring(0, 2), null, now)).as(sentence).isTrue();
            }
            boolean known = false;
            for (var claim : claims.entrySet()) {
                Matcher words =
                        PATTERNS.computeIfAbsent(claim.getKey(), TrueRecord::pattern)
                                .matcher(sentence);
                if (!known && words.matches()) {
                    known = true;
                    checked.merge(claim.getKey(), 1, Integer::sum);
                    assertThat(claim.getValue().test(words))
                            .as("'%s' at %.3f s; terms led: %s", sentence, now, led)
                            .isTrue();
                }
            }
            assertThat(known).as("a claim that this test can check: %s", sentence).isTrue();
        }
    }

    private Map<String, Predicate<Matcher>> claims(double from, double now) {
        Map<String, Predicate<Matcher>> claims = new LinkedHashMap<>();
        Predicate<Matcher> ledSince = m -> leads(m.group(1), m.group(2), now - seconds(m.group(3)));
        Predicate<Matcher> stillLeads = ledSince.and(m -> leads(m.group(1), m.group(2), now));
        claims.put("NODE had been the leaderTERM for TIME\\.", stillLeads);
        claims.put("NODE had led term (\\d+) for TIME\\.", stillLeads);
        claims.put(
                "NODE had claimed to be the leaderTERM(?: too,)? for (?:at least )?TIME\\.",
                ledSince);
        claims.put(
                "NODE had been the leaderTERM since TIME\\.",
                m ->
                        leads(m.group(1), m.group(2), seconds(m.group(3)))
                                && leads(m.group(1), m.group(2), now));
        claims.put(
                "NODE was the leaderTERM from TIME to TIME\\.",
                m ->
                        leads(m.group(1), m.group(2), seconds(m.group(3)))
                                && ends(m.group(1), m.group(2), seconds(m.group(4)))
                                && seconds(m.group(4)) <= now + 0.001);
        claims.put(
                "NODE (?:said that it )?was the leaderTERM from TIME on(?:, but (no longer|did not"
                        + " answer) at TIME)?\\.",
                m ->
                        leads(m.group(1), m.group(2), seconds(m.group(3)))
                                && (m.group(4) == null
                                        || (seconds(m.group(5)) <= now + 0.001
                                                && (m.group(4).equals("no longer")
                                                        ? follows(
                                                                m.group(1),
                                                                m.group(2),
                                                                seconds(m.group(5)))
                                                        : isHeld(
                                                                m.group(1),
                                                                seconds(m.group(5)))))));
        claims.put(
                "NODE had led term (\\d+) until TIME(?: earlier)?\\.",
                m ->
                        ends(m.group(1), m.group(2), now - seconds(m.group(3)))
                                || isHeld(m.group(1), now - seconds(m.group(3))));
        claims.put(
                "NODE had replaced NODE as leader (?:at least )?TIME earlier\\.",
                m ->
                        near(
                                m.group(2),
                                now - 1,
                                now,
                                old ->
                                        old > 0
                                                && near(
                                                        m.group(1),
                                                        now - seconds(m.group(3)),
                                                        now - seconds(m.group(3)),
                                                        term -> term > old)));
        claims.put(
                "No node was the leader\\.",
                m -> led.keySet().stream().allMatch(node -> follows(node, null, now)));
        claims.put("NODE was not the leader\\.", m -> follows(m.group(1), null, now));
        claims.put(
                "NODE was not the leader when it was last asked\\.",
                m -> near(m.group(1), now - 1, now, term -> term == 0));
        claims.put(
                "NODE became the leaderTERM at TIME\\.",
                m -> leads(m.group(1), m.group(2), seconds(m.group(3))));
        claims.put("No node was known to be the leader\\.", m -> true);

        String cause = "(?:n\\d did not know, because )?([\\w-]+) had ";
        claims.put(
                cause + "cut NODE off from (.*) for TIME\\.",
                m ->
                        cuts(m.group(1), m.group(2), m.group(3), seconds(m.group(4)), now)
                                && cuts(
                                        m.group(1),
                                        m.group(3),
                                        m.group(2),
                                        seconds(m.group(4)),
                                        now));
        claims.put(
                cause + "dropped all messages from (.*) to (.*) for TIME\\.",
                m -> cuts(m.group(1), m.group(2), m.group(3), seconds(m.group(4)), now));
        claims.put(
                cause + "(?:paused|killed|stopped) (n\\d(?:(?:,| and) n\\d)*) TIME earlier\\.",
                m ->
                        any(
                                m.group(1),
                                span ->
                                        same(span.from, now - seconds(m.group(3)))
                                                && holdsAll(span, m.group(2))));
        claims.put(
                "By TIME, ([\\w-]+) had (?:killed|stopped|begun to restart) (.*)\\.",
                m ->
                        any(
                                m.group(2),
                                span ->
                                        span.from <= seconds(m.group(1)) + slack
                                                && seconds(m.group(1)) <= now + slack
                                                && span.to >= from - slack
                                                && holdsAll(span, m.group(3))));
        claims.put(
                "([\\w-]+) had been active since TIME: .*",
                m ->
                        any(
                                m.group(1),
                                span ->
                                        same(span.from, seconds(m.group(2)))
                                                && span.from <= now + slack
                                                && span.to >= now - slack));
        claims.put(
                "([\\w-]+) was active from TIME to TIME: .*",
                m ->
                        any(
                                m.group(1),
                                span ->
                                        same(span.from, seconds(m.group(2)))
                                                && same(span.to, seconds(m.group(3)))
                                                && span.to <= now + slack));
        claims.put(
                "No fault was active\\.",
                m ->
                        faults.values().stream()
                                .noneMatch(
                                        span -> span.from < now - slack && span.to > from + slack));
        claims.put(
                "Its end was not proven by then\\.|No leader was known, so the fault hit a random"
                        + " node\\.|.* but not proven, .*",
                m -> true);
        return claims;
    }

    private static Pattern pattern(String form) {
        return Pattern.compile(
                form.replace("NODE", "(n\\d)")
                        .replace("TIME", "(the start|less than 1 ms|that moment|[\\d.]+ m?s)")
                        .replace("TERM", "(?: of term ([1-9]\\d*))?"));
    }

    private static double seconds(String time) {
        return Character.isDigit(time.charAt(0))
                ? Double.parseDouble(time.split(" ", -1)[0]) / (time.endsWith("ms") ? 1000 : 1)
                : 0;
    }

    private boolean same(double one, double other) {
        return Math.abs(one - other) <= slack;
    }

    private boolean near(String node, double from, double to, LongPredicate term) {
        NavigableMap<Double, Long> terms = led.getOrDefault(node, new TreeMap<>(Map.of(-1e9, 0L)));
        return terms.subMap(terms.floorKey(from - slack), true, to + slack, true).values().stream()
                .anyMatch(term::test);
    }

    private boolean leads(String node, String term, double at) {
        return near(node, at, at, led -> term == null ? led > 0 : led == Long.parseLong(term));
    }

    private boolean follows(String node, String term, double at) {
        return near(node, at, at, led -> term == null ? led == 0 : led != Long.parseLong(term));
    }

    private boolean ends(String node, String term, double at) {
        return leads(node, term, at) && follows(node, term, at);
    }

    private boolean any(String kind, Predicate<Span> fits) {
        return faults.values().stream()
                .anyMatch(span -> span.fault.kind().equalsIgnoreCase(kind) && fits.test(span));
    }

    private boolean isHeld(String node, double at) {
        return faults.values().stream()
                .anyMatch(
                        span -> span.from <= at + slack && span.to >= at - 1 && holds(span, node));
    }

    private static boolean holdsAll(Span span, String nodes) {
        return Set.of(nodes.split(", | and ")).stream().allMatch(node -> holds(span, node));
    }

    private static boolean holds(Span span, String node) {
        List<String> nodes =
                switch (span.fault.action()) {
                    case FaultAction.Pause pause -> pause.nodes();
                    case FaultAction.Kill kill -> kill.nodes();
                    case FaultAction.Stop stop -> stop.nodes();
                    case FaultAction.RollingRestart roll -> roll.nodes();
                    default -> List.of();
                };
        return nodes.contains(node);
    }

    private boolean cuts(String kind, String senders, String receivers, double lasted, double now) {
        List<Link> links = new ArrayList<>();
        for (String from : Set.of(senders.split(", | and "))) {
            Set.of(receivers.split(", | and ")).forEach(to -> links.add(new Link(from, to)));
        }
        return any(
                kind,
                span ->
                        span.fault.action() instanceof FaultAction.Cut cut
                                && cut.links().containsAll(links)
                                && same(Math.min(now, span.to) - span.from, lasted));
    }
}
