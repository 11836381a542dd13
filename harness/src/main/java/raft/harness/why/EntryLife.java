package raft.harness.why;

import raft.checker.WrongAnswer.Call;
import raft.harness.why.Diagnosis.Line;
import raft.harness.why.Logs.Deed;
import raft.harness.why.Logs.Event;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Tells the life of one entry, and nothing of the others except its rivals. */
final class EntryLife {
    private static final int LINES_MAX = 8;
    private static final int CONTENT_CHARS_MAX = 40;

    /** Later events still show how the story ended. */
    private static final long AFTERMATH_NANOS = 3_000_000_000L;

    private EntryLife() {}

    static Diagnosis.Life of(Evidence evidence, Entry entry, long failureNanos) {
        Logs logs = evidence.logs();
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
                        .filter(
                                event ->
                                        !event.equals(birth)
                                                && (event.deed() != Deed.COMMITS
                                                        || event.equals(commit)))
                        .toList();
        for (int from = 0, to = 1; from < told.size(); from = to++) {
            while (to < told.size() && told.get(to).deed() == told.get(from).deed()) {
                to++;
            }
            lines.add(line(told.subList(from, to)));
        }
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
        String content = Words.harmless(Writes.readable(logs.content(entry)));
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

    private static boolean isOfAuthor(Facts facts, Event event) {
        Role role = facts.role(event.node(), event.nanos() + 1_000_000);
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
        return new Line(last.nanos() / 1e9, last.node(), Words.list(nodes) + " " + deed);
    }

    private static void addRival(Logs logs, Entry rival, List<Line> lines) {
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
