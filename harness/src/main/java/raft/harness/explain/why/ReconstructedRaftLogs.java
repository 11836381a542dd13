package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.harness.cluster.RaftFields;
import raft.harness.cluster.RaftFields.Kind;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reconstructs the nodes' Raft logs: which node had which entry when. It reads the nodes' reports,
 * or else their messages: a leader has the entries that it sends, and a follower those that it
 * acknowledges.
 */
final class ReconstructedRaftLogs {
    /** Stands for an index that a report does not name. */
    static final long NO_INDEX = Long.MAX_VALUE - 1;

    /** What happens to an entry on a node. */
    enum Deed {
        /** The node sends or reports it, without having acknowledged it. */
        SHOWS,
        ACKNOWLEDGES,
        COMMITS,
        /** The node has another entry at this index or before it, or has cut its log. */
        DROPS,
        /** The node reports its log after a restart, and the entry is missing. */
        FORGETS
    }

    record Event(long nanos, String node, Deed deed, LogEntryId entry) {
        boolean gains() {
            return deed == Deed.SHOWS || deed == Deed.ACKNOWLEDGES;
        }

        /** Changes a log, which has the terms by index. */
        void applyTo(Map<Long, Long> log) {
            if (gains()) {
                log.put(entry.index(), entry.term());
            } else if (deed != Deed.COMMITS) {
                log.remove(entry.index(), entry.term());
            }
        }
    }

    private final List<Event> events = new ArrayList<>();
    private final Map<LogEntryId, List<Event>> byEntry = new LinkedHashMap<>();
    private final Map<LogEntryId, String> contents = new HashMap<>();

    /** For each entry, the one before it. */
    private final Map<LogEntryId, LogEntryId> previous = new HashMap<>();

    /** The terms of each node's entries by index, while the records are read. */
    private final Map<String, NavigableMap<Long, Long>> logs = new HashMap<>();

    private final Map<String, Long> commits = new HashMap<>();

    ReconstructedRaftLogs(RecordedFacts facts, MessageIndex messages) {
        if (facts.changes().isEmpty()) {
            read(messages);
        } else {
            facts.changes().forEach((node, changes) -> read(node, changes, facts));
        }
        events.sort(Comparator.comparingLong(Event::nanos));
        events.forEach(
                event -> byEntry.computeIfAbsent(event.entry, _ -> new ArrayList<>()).add(event));
    }

    // ---- From messages ----

    private void read(MessageIndex messages) {
        IdentityHashMap<SentMessage, SentMessage> requests = new IdentityHashMap<>();
        messages.accepted().forEach(one -> requests.put(one.answer(), one.request()));
        Map<String, Long> terms = new HashMap<>();
        for (SentMessage sent : messages.stream().toList()) {
            // A thread of a deposed leader may still send an old request.
            boolean isCurrent = terms.merge(sent.from(), sent.term(), Math::max) == sent.term();
            SentMessage request = requests.get(sent);
            if (sent.is(Kind.APPEND)) {
                learn(sent);
                if (isCurrent) {
                    holds(sent.from(), sent.last(), Deed.SHOWS, sent.nanos());
                    commit(sent.from(), Math.min(sent.commit(), sent.end()), sent.nanos());
                }
            } else if (request != null && request.end() > request.index()) {
                holds(sent.from(), request.last(), Deed.ACKNOWLEDGES, sent.nanos());
            }
        }
    }

    private void learn(SentMessage append) {
        RaftFields raftFields = append.gist();
        LogEntryId before = append.named();
        for (LogEntryId entry : append.entries()) {
            if (before != null && before.index() + 1 == entry.index()) {
                previous.putIfAbsent(entry, before);
            }
            String content = raftFields == null ? null : raftFields.entries().get(entry.index());
            if (content != null) {
                contents.putIfAbsent(entry, content);
            }
            before = entry;
        }
    }

    /** Notes that a node has an entry, and so all entries before it (§5.3). */
    private void holds(String node, @Nullable LogEntryId last, Deed deed, long nanos) {
        List<LogEntryId> gained = new ArrayList<>();
        for (LogEntryId entry = last;
                entry != null && !has(node, entry);
                entry = previous.get(entry)) {
            gained.add(entry);
        }
        gained.reversed().forEach(entry -> add(node, entry, deed, nanos));
    }

    // ---- From reports ----

    private void read(String node, List<LogOrVoteChange> changes, RecordedFacts facts) {
        List<Long> starts = new ArrayList<>(facts.starts().getOrDefault(node, List.of()));
        starts.removeIf(start -> !facts.reportsAt(node, start));
        for (int i = 0; i < changes.size(); i++) {
            LogOrVoteChange change = changes.get(i);
            long nanos = change.micros() * 1000;
            while (!starts.isEmpty() && starts.getFirst() <= nanos) {
                restart(node, starts.removeFirst(), changes.subList(i, changes.size()));
            }
            LogEntryId entry = change.topic().equals("log") ? entry(change.value()) : null;
            if (entry != null && !has(node, entry)) {
                contents.putIfAbsent(entry, change.words());
                add(node, entry, Deed.SHOWS, nanos);
            } else if (change.topic().equals("truncate")) {
                drop(node, number(change.value()), Deed.DROPS, nanos);
            } else if (change.topic().equals("commit")) {
                commit(node, number(change.value()), nanos);
            }
        }
        starts.forEach(start -> restart(node, start, List.of()));
    }

    /** A new process reports its log at once. Only the end of that report counts. */
    private void restart(String node, long nanos, List<LogOrVoteChange> later) {
        long end =
                later.stream()
                        .takeWhile(change -> change.micros() * 1000 == nanos)
                        .filter(change -> List.of("log", "snapshot").contains(change.topic()))
                        .mapToLong(ReconstructedRaftLogs::index)
                        .max()
                        .orElse(0);
        drop(node, end + 1, Deed.FORGETS, nanos);
    }

    /** Returns the index of a reported entry, or the last one of a reported snapshot. */
    static long index(LogOrVoteChange change) {
        return number(change.value().split("/", -1)[0]);
    }

    /** Reads "index/term". */
    static @Nullable LogEntryId entry(String place) {
        String[] parts = place.split("/", -1);
        return parts.length == 2 ? new LogEntryId(number(parts[0]), number(parts[1])) : null;
    }

    private static long number(String text) {
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : NO_INDEX;
    }

    // ---- For both ----

    private NavigableMap<Long, Long> log(String node) {
        return logs.computeIfAbsent(node, _ -> new TreeMap<>());
    }

    private boolean has(String node, LogEntryId entry) {
        return log(node).getOrDefault(entry.index(), SentMessage.NONE) == entry.term();
    }

    private void add(String node, LogEntryId entry, Deed deed, long nanos) {
        if (log(node).containsKey(entry.index())) {
            drop(node, entry.index(), Deed.DROPS, nanos);
        }
        log(node).put(entry.index(), entry.term());
        events.add(new Event(nanos, node, deed, entry));
    }

    private void drop(String node, long from, Deed deed, long nanos) {
        Map<Long, Long> tail = log(node).tailMap(from, true);
        tail.forEach((index, term) ->
                events.add(new Event(nanos, node, deed, new LogEntryId(index, term))));
        tail.clear();
        commits.computeIfPresent(node, (_, commit) -> Math.min(commit, from - 1));
    }

    private void commit(String node, long index, long nanos) {
        long before = commits.getOrDefault(node, SentMessage.NONE);
        if (index > before) {
            commits.put(node, index);
            log(node)
                    .subMap(before, false, index, true)
                    .forEach((at, term) ->
                            events.add(
                                    new Event(
                                            nanos, node, Deed.COMMITS, new LogEntryId(at, term))));
        }
    }

    // ---- Questions ----

    /** Returns all events, oldest first. */
    Stream<Event> events() {
        return events.stream();
    }

    Stream<Event> events(Deed deed, long untilNanos) {
        return events().filter(event -> event.deed == deed && event.nanos < untilNanos);
    }

    /** Returns all entries, in the order in which they appeared. */
    Stream<LogEntryId> entries() {
        return byEntry.keySet().stream();
    }

    /** Returns the events of an entry, oldest first. */
    List<Event> of(LogEntryId entry) {
        return byEntry.getOrDefault(entry, List.of());
    }

    @Nullable Event first(LogEntryId entry, Predicate<Event> fits) {
        return of(entry).stream().filter(fits).findFirst().orElse(null);
    }

    /** Returns what an entry holds, or "" if that is unknown. */
    String content(LogEntryId entry) {
        return contents.getOrDefault(entry, "");
    }

    /** Returns whether the entry was born in this run. A first configuration may be older. */
    boolean wasSent(LogEntryId entry) {
        return contents.containsKey(entry);
    }

    boolean isCommitted(LogEntryId entry) {
        return first(entry, event -> event.deed == Deed.COMMITS) != null;
    }

    /** Returns the other entries with the same index. */
    Stream<LogEntryId> rivals(LogEntryId entry) {
        return entries().filter(other -> other.index() == entry.index() && !other.equals(entry));
    }

    /** Returns the first committed entry in whose place a node later got another one, or null. */
    @Nullable LogEntryId firstContradicted() {
        Map<Long, LogEntryId> committed = new HashMap<>();
        for (Event event : events) {
            LogEntryId known = committed.get(event.entry.index());
            boolean contradicts =
                    event.deed == Deed.COMMITS
                            || (event.gains()
                                    && known != null
                                    && event.entry.term() > known.term());
            if (known != null && contradicts && !known.equals(event.entry)) {
                return known;
            }
            if (event.deed == Deed.COMMITS) {
                committed.put(event.entry.index(), event.entry);
            }
        }
        return null;
    }

    /** Returns whether a node is known to have had an entry just before a moment. */
    boolean has(String node, LogEntryId entry, long nanos) {
        return of(entry).stream()
                .filter(event ->
                        event.node.equals(node)
                                && event.nanos < nanos
                                && event.deed != Deed.COMMITS)
                .reduce((_, last) -> last)
                .filter(Event::gains)
                .isPresent();
    }

    /** Returns the terms of the entries that a node had before a moment, by index. */
    NavigableMap<Long, Long> before(String node, long nanos) {
        NavigableMap<Long, Long> log = new TreeMap<>();
        events().filter(event -> event.nanos < nanos && event.node.equals(node))
                .forEach(event -> event.applyTo(log));
        return log;
    }
}
