package raft.harness.explain.why;

import org.jspecify.annotations.Nullable;

import raft.checker.WrongAnswer.Call;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Matches the clients' writes to log entries. Every program has its own form of commands, so this
 * class looks for the numbers of a write in the entry: its key and its values. It trusts that only
 * if it works for nearly all acknowledged writes.
 */
final class WriteToEntryMatcher {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
    private static final Pattern BASE64 =
            Pattern.compile("(?:[A-Za-z0-9+/]{4}){2,}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?");

    /** Reports have whole milliseconds, and messages have a clock of their own. */
    static final long SLACK_NANOS = 10_000_000;

    private static final int EXAMPLES_MIN = 3;
    private static final double FOUND_SHARE_MIN = 0.75;

    private final List<Call> calls = new ArrayList<>();
    private final Map<HistoryEvent, List<LogEntryId>> entries = new HashMap<>();
    private final Map<LogEntryId, Call> owners = new HashMap<>();
    private final Map<String, Boolean> trusted = new HashMap<>();

    WriteToEntryMatcher(List<HistoryEvent> events, ReconstructedRaftLogs logs) {
        Map<Long, HistoryEvent> open = new HashMap<>();
        for (HistoryEvent event : events) {
            if (event.process() == HistoryEvent.NEMESIS) {
                continue;
            }
            HistoryEvent call =
                    event.type() == Type.INVOKE
                            ? open.put(event.process(), event)
                            : open.remove(event.process());
            if (call != null && event.type() != Type.INVOKE && isWrite(call)) {
                calls.add(new Call(call, event));
            }
        }
        open.values().stream()
                .filter(WriteToEntryMatcher::isWrite)
                .forEach(call -> calls.add(new Call(call, call)));
        Map<List<String>, List<Call>> byNumbers = new HashMap<>();
        for (Call call : calls) {
            forms(call.invocation())
                    .forEach(form ->
                            byNumbers.computeIfAbsent(form, _ -> new ArrayList<>()).add(call));
        }
        logs.entries().forEach(entry -> assign(entry, logs, byNumbers));
    }

    private static boolean isWrite(HistoryEvent call) {
        return List.of("write", "cas", "append", "add").contains(call.f());
    }

    /** Returns the usual orders of the numbers of a write. */
    private static List<List<String>> forms(HistoryEvent call) {
        String key = Value.plain(call.key());
        if (call.value() instanceof Value.Seq(List<Value> pair) && pair.size() == 2) {
            String old = Value.plain(pair.getFirst());
            String next = Value.plain(pair.getLast());
            return List.of(
                    List.of(key, old, next), List.of(key, next, old), List.of(old, key, next));
        }
        return List.of(List.of(key, Value.plain(call.value())));
    }

    /** Gives an entry to the write that matches the most of its numbers, and the last of them. */
    private void assign(
            LogEntryId entry, ReconstructedRaftLogs logs, Map<List<String>, List<Call>> byNumbers) {
        List<String> numbers =
                NUMBER.matcher(readable(logs.content(entry)))
                        .results()
                        .map(MatchResult::group)
                        .toList();
        long born = logs.of(entry).getFirst().nanos();
        for (int length = 3; length >= 2; length--) {
            for (int end = numbers.size(); end >= length; end--) {
                List<Call> authors =
                        authors(
                                byNumbers.getOrDefault(
                                        numbers.subList(end - length, end), List.of()),
                                born);
                for (Call call : authors) {
                    entries.computeIfAbsent(call.invocation(), _ -> new ArrayList<>()).add(entry);
                }
                if (authors.size() == 1) {
                    owners.put(entry, authors.getFirst());
                }
                if (!authors.isEmpty()) {
                    return;
                }
            }
        }
    }

    /**
     * A workload may repeat a write. Returns those of its calls that may have made an entry: the
     * ones that were undecided at its birth, or else the last one before it.
     */
    private static List<Call> authors(List<Call> equal, long bornNanos) {
        List<Call> begun =
                equal.stream()
                        .filter(call -> call.invocation().timeNanos() <= bornNanos + SLACK_NANOS)
                        .toList();
        List<Call> open =
                begun.stream().filter(call -> !isDecidedBy(call, bornNanos - SLACK_NANOS)).toList();
        return open.isEmpty() && !begun.isEmpty() ? List.of(begun.getLast()) : open;
    }

    private static boolean isDecidedBy(Call call, long nanos) {
        HistoryEvent end = call.end();
        return (end.type() == Type.OK || end.type() == Type.FAIL) && end.timeNanos() < nanos;
    }

    /** Returns a content whose bytes, which JSON has in Base64, are text again. */
    static String readable(String content) {
        List<String> words = new ArrayList<>();
        for (String word : content.split(" ", -1)) {
            boolean isEncoded =
                    BASE64.matcher(word).matches() && !word.matches("\\d+|[A-Z]?[a-z]+|[A-Z]+");
            words.add(
                    isEncoded
                            ? new String(Base64.getDecoder().decode(word), StandardCharsets.UTF_8)
                            : word);
        }
        return String.join(" ", words);
    }

    /** Returns whether the entries of this kind of operation can be found. */
    boolean finds(String function) {
        return trusted.computeIfAbsent(
                function,
                _ -> {
                    List<Call> examples =
                            acknowledged().stream()
                                    .filter(call -> call.invocation().f().equals(function))
                                    .toList();
                    long found =
                            examples.stream()
                                    .filter(call -> entries.containsKey(call.invocation()))
                                    .count();
                    return found >= EXAMPLES_MIN && found >= FOUND_SHARE_MIN * examples.size();
                });
    }

    /** Returns the writes that got the answer "ok", in the order of these answers. */
    List<Call> acknowledged() {
        return calls.stream().filter(Call::isAcknowledged).toList();
    }

    /** Returns the entries of a write, oldest first; none if they cannot be found. */
    List<LogEntryId> entriesOf(HistoryEvent invocation) {
        return finds(invocation.f()) ? entries.getOrDefault(invocation, List.of()) : List.of();
    }

    /** Returns the write in an entry, or null. */
    @Nullable Call in(LogEntryId entry) {
        Call call = owners.get(entry);
        return call != null && finds(call.invocation().f()) ? call : null;
    }

    /** Returns the write that wrote a value, or null if there is not exactly one. */
    @Nullable Call of(Value key, Value value) {
        List<Call> all =
                calls.stream()
                        .filter(call ->
                                call.invocation().key().equals(key) && call.written().equals(value))
                        .toList();
        return all.size() == 1 ? all.getFirst() : null;
    }

    /** Names a write, for example "the write of 5 to key 2". */
    static String words(Call write) {
        HistoryEvent call = write.invocation();
        return "the "
                + call.f()
                + (call.f().equals("cas") ? " to " : " of ")
                + Value.shortened(Value.shown(write.written()))
                + (call.key() instanceof Value.Nil ? "" : " on key " + Value.shown(call.key()));
    }
}
