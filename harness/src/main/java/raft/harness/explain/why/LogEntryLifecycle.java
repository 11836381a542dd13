package raft.harness.explain.why;

import raft.checker.WrongAnswer.Call;
import raft.harness.cluster.RaftFields;
import raft.harness.explain.why.Diagnosis.Line;
import raft.harness.explain.why.ReconstructedRaftLogs.Deed;
import raft.harness.explain.why.ReconstructedRaftLogs.Event;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Lists what happened to one log entry, from its creation on. It mentions other entries only if
 * they compete for the same index.
 */
final class LogEntryLifecycle {
    private static final int LINES_MAX = 12;
    private static final int CONTENT_CHARS_MAX = 40;

    /** Later events still show how the story ended. */
    private static final long AFTERMATH_NANOS = 3_000_000_000L;

    private LogEntryLifecycle() {}

    static Diagnosis.Life of(IndexedEvidence evidence, LogEntryId entry, long failureNanos) {
        ReconstructedRaftLogs logs = evidence.logs();
        List<Line> lines = new ArrayList<>();
        List<Event> events = logs.of(entry);
        Event commit = logs.first(entry, event -> event.deed() == Deed.COMMITS);
        // Reports of the same millisecond have no order.
        Event birth =
                events.stream()
                        .filter(event -> isOfAuthor(evidence.facts(), event))
                        .findFirst()
                        .orElse(null);
        if (birth != null) {
            lines.add(
                    new Line(
                            birth.nanos() / 1e9,
                            birth.node(),
                            birth.node()
                                    + " had accepted it as the leader of term "
                                    + entry.term()));
        }
        List<Event> told =
                events.stream()
                        .filter(event ->
                                !event.equals(birth)
                                        && (event.deed() != Deed.COMMITS || event.equals(commit)))
                        .toList();
        Call write = evidence.writes().in(entry);
        if (write != null && write.isAcknowledged()) {
            lines.add(
                    new Line(
                            write.end().timeNanos() / 1e9,
                            write.node(),
                            write.node() + " answered its client with a success"));
        }
        logs.rivals(entry)
                .filter(rival -> rival.term() > entry.term() || logs.isCommitted(rival))
                .forEach(rival -> addRival(logs, rival, lines));
        addSnapshots(evidence, entry, failureNanos, lines);
        addMembers(evidence, entry, failureNanos, lines);
        lines.addAll(merged(told, lines));
        String decoded = WriteToEntryMatcher.readable(logs.content(entry));
        String content = decoded.contains("\uFFFD") ? "" : SentenceFormat.harmless(decoded);
        return new Diagnosis.Life(
                entry.index(),
                entry.term(),
                content.length() > CONTENT_CHARS_MAX
                        ? content.substring(0, CONTENT_CHARS_MAX) + "…"
                        : content,
                lines.stream()
                        .filter(line -> line.seconds() <= (failureNanos + AFTERMATH_NANOS) / 1e9)
                        .sorted(Comparator.comparingDouble(Line::seconds))
                        .limit(LINES_MAX)
                        .toList());
    }

    /** Joins events of one kind, but not across another line. */
    private static List<Line> merged(List<Event> events, List<Line> others) {
        List<Line> lines = new ArrayList<>();
        for (int from = 0, to = 1; from < events.size(); from = to++) {
            Event first = events.get(from);
            while (to < events.size()
                    && events.get(to).deed() == first.deed()
                    && !isAnyBetween(others, first, events.get(to))) {
                to++;
            }
            lines.add(line(events.subList(from, to)));
        }
        return lines;
    }

    private static boolean isAnyBetween(List<Line> lines, Event first, Event last) {
        return lines.stream()
                .anyMatch(line ->
                        line.seconds() > first.nanos() / 1e9
                                && line.seconds() <= last.nanos() / 1e9);
    }

    /** Adds the first snapshot of each node that may cover the entry. */
    private static void addSnapshots(
            IndexedEvidence evidence, LogEntryId entry, long untilNanos, List<Line> lines) {
        long bornNanos = evidence.logs().of(entry).getFirst().nanos();
        for (String node : evidence.facts().nodes()) {
            evidence.messages().stream()
                    .filter(sent -> sent.is(RaftFields.Kind.SNAPSHOT) && sent.to().equals(node))
                    .filter(sent ->
                            sent.arrivedNanos() >= bornNanos && sent.arrivedNanos() <= untilNanos)
                    .filter(sent ->
                            sent.index() == SentMessage.NONE || sent.index() >= entry.index())
                    .findFirst()
                    .ifPresent(sent ->
                            lines.add(
                                    new Line(
                                            sent.arrivedNanos() / 1e9,
                                            node,
                                            node
                                                    + " got a snapshot from "
                                                    + sent.from()
                                                    + (sent.index() == SentMessage.NONE
                                                            ? ""
                                                            : ", up to index " + sent.index()))));
            reports(evidence, node, "snapshot", bornNanos, untilNanos)
                    .filter(change ->
                            ReconstructedRaftLogs.index(change) >= entry.index()
                                    && ReconstructedRaftLogs.index(change)
                                            != ReconstructedRaftLogs.NO_INDEX)
                    .findFirst()
                    .ifPresent(change ->
                            lines.add(
                                    reported(
                                            change,
                                            node,
                                            "had a snapshot up to index "
                                                    + ReconstructedRaftLogs.index(change))));
        }
    }

    /**
     * Adds the changes of members, and the copies that each leader had when it committed at this
     * index.
     */
    private static void addMembers(
            IndexedEvidence evidence, LogEntryId entry, long untilNanos, List<Line> lines) {
        ReconstructedRaftLogs logs = evidence.logs();
        long bornNanos = logs.of(entry).getFirst().nanos();
        for (String node : evidence.facts().nodes()) {
            reports(evidence, node, "config", bornNanos, untilNanos)
                    .findFirst()
                    .ifPresent(change ->
                            lines.add(
                                    reported(
                                            change,
                                            node,
                                            "reported "
                                                    + SentenceFormat.harmless(change.words()))));
        }
        MembershipChanges members = new MembershipChanges(evidence, bornNanos, untilNanos);
        lines.addAll(members.lines());
        for (LogEntryId one : Stream.concat(Stream.of(entry), logs.rivals(entry)).toList()) {
            Event commit = logs.first(one, event -> event.deed() == Deed.COMMITS);
            if (commit != null && members.isChanging()) {
                List<String> holders =
                        evidence.facts().nodes().stream()
                                .filter(node -> logs.has(node, one, commit.nanos() + 1))
                                .toList();
                lines.add(
                        new Line(
                                commit.nanos() / 1e9,
                                commit.node(),
                                commit.node()
                                        + " could count the copies of "
                                        + SentenceFormat.list(holders)));
            }
        }
    }

    private static Line reported(LogOrVoteChange change, String node, String deed) {
        return new Line(change.micros() / 1e6, node, node + " " + deed);
    }

    private static Stream<LogOrVoteChange> reports(
            IndexedEvidence evidence, String node, String topic, long fromNanos, long toNanos) {
        return evidence.facts().changes().getOrDefault(node, List.of()).stream()
                .filter(change ->
                        change.topic().equals(topic)
                                && change.micros() * 1000 >= fromNanos
                                && change.micros() * 1000 <= toNanos);
    }

    private static boolean isOfAuthor(RecordedFacts facts, Event event) {
        ObservedRole role = facts.role(event.node(), event.nanos() + 1_000_000);
        return event.deed() == Deed.SHOWS
                && role != null
                && role.isLeader()
                && role.term() == event.entry().term();
    }

    /** Several nodes that did the same get one line, with the time of the last. */
    private static Line line(List<Event> same) {
        Set<String> nodes = new TreeSet<>();
        same.forEach(event -> nodes.add(event.node()));
        Event last = same.getLast();
        String deed =
                switch (last.deed()) {
                    case SHOWS -> "had it";
                    case ACKNOWLEDGES -> "acknowledged it";
                    case COMMITS -> "called it committed";
                    case DROPS -> "had removed it";
                    case FORGETS -> "restarted without it";
                };
        return new Line(last.nanos() / 1e9, last.node(), SentenceFormat.list(nodes) + " " + deed);
    }

    private static void addRival(ReconstructedRaftLogs logs, LogEntryId rival, List<Line> lines) {
        Event first = logs.of(rival).getFirst();
        Event commit = logs.first(rival, event -> event.deed() == Deed.COMMITS);
        String other = " an entry of term " + rival.term() + " at this index";
        lines.add(new Line(first.nanos() / 1e9, first.node(), first.node() + " had" + other));
        if (commit != null) {
            lines.add(
                    new Line(
                            commit.nanos() / 1e9,
                            commit.node(),
                            commit.node()
                                    + " called the entry of term "
                                    + rival.term()
                                    + " committed"));
        }
    }
}
