package raft.harness.explain.why;

import raft.harness.explain.why.Diagnosis.Pointer;
import raft.harness.explain.why.Diagnosis.Stack;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a thread dump of Java, Go or Python, and finds the threads that stand in the user's code.
 */
final class ThreadDumpParser {
    private static final int STACKS_MAX = 12;
    private static final Pattern THREAD =
            Pattern.compile("(?m)^(?=goroutine \\d+ |\"|Thread .*most recent call last)");

    /** What follows a stack is not part of it. Java repeats the stacks of a deadlock at the end. */
    private static final Pattern END = Pattern.compile("\\n(?:\\s*\\n|created by )|^\"[^\"]*\":");

    private static final Pattern AT_LOCK =
            Pattern.compile("Mutex\\)\\.R?Lock\\(|- waiting to lock|Lock\\.lock\\(");
    private static final Pattern LOCKING_LINE = Pattern.compile("^with [\\w.]+:|\\.acquire\\(");

    /** A wait for a condition releases its lock. */
    private static final Pattern WAITING_LINE =
            Pattern.compile("(?i)(?<!wg\\.|group\\.)\\ba?wait\\w*\\(");

    /** The innermost function or line of a thread that writes to a socket or changes a file. */
    private static final Pattern WRITING =
            Pattern.compile(
                    "(?i)write|send|flush|dump|sync\\b|force|rename|replace|unlink|remove|truncate|mkdir|open|close");

    private static final Pattern SYSTEM_CALL = Pattern.compile("(?i)(?:raw)?syscall\\d*");

    private ThreadDumpParser() {}

    private static Stream<String> threads(String dump) {
        return THREAD.splitAsStream(dump)
                .filter(text -> THREAD.matcher(text).lookingAt())
                .map(text -> END.split(text, 2)[0]);
    }

    /**
     * Returns the frames of the thread that a breakpoint holds; none unless exactly one is writing.
     */
    static List<StackTraceParser.Frame> ofWriter(String dump, SourceLocator source) {
        List<List<StackTraceParser.Frame>> all =
                threads(dump)
                        .map(StackTraceParser::of)
                        .filter(frames -> !frames.isEmpty())
                        .toList();
        List<List<StackTraceParser.Frame>> writers =
                all.stream()
                        .filter(frames -> all.size() == 1 || isWriting(frames, source))
                        .distinct()
                        .toList();
        return writers.size() == 1 ? writers.getFirst() : List.of();
    }

    private static boolean isWriting(List<StackTraceParser.Frame> frames, SourceLocator source) {
        StackTraceParser.Frame top =
                frames.stream()
                        .filter(frame -> !SYSTEM_CALL.matcher(frame.function()).matches())
                        .findFirst()
                        .orElse(frames.getFirst());
        List<Pointer> own = source.all(List.of(top));
        return WRITING.matcher(own.isEmpty() ? top.function() : own.getFirst().text()).find();
    }

    /**
     * Returns where a thread stands that is not just waiting for work: the only one of a silent
     * node, or one that sends on a channel.
     */
    static List<Pointer> stuck(String dump, boolean isSilent, SourceLocator source) {
        List<String> all = threads(dump).toList();
        return all.stream()
                .flatMap(thread -> {
                    List<StackTraceParser.Frame> frames = StackTraceParser.of(thread);
                    if (thread.lines().findFirst().orElse("").contains("[chan send")) {
                        return source.all(frames).stream()
                                .limit(1)
                                .map(place -> place.because("waits to send on a channel"));
                    }
                    return source
                            .all(
                                    frames.stream()
                                            .limit(isSilent && all.size() == 1 ? 1 : 0)
                                            .toList())
                            .stream()
                            .map(place -> place.because("is where its only thread stands"));
                })
                .collect(
                        Collectors.groupingBy(
                                place -> place, LinkedHashMap::new, Collectors.counting()))
                // Many threads queue up behind the one that is stuck.
                .entrySet()
                .stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the different stacks: first those that hold a lock, then those that wait for one. */
    static List<Stack> of(String dump, SourceLocator source) {
        Map<List<StackTraceParser.Frame>, List<String>> threads =
                threads(dump)
                        .collect(
                                Collectors.groupingBy(
                                        StackTraceParser::of,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        Map<List<Pointer>, Stack> stacks = new LinkedHashMap<>();
        threads.forEach((frames, same) -> {
            List<Pointer> own = source.all(frames);
            if (!own.isEmpty()) {
                String line = own.getFirst().text();
                Stack known = stacks.get(own);
                stacks.put(
                        own,
                        new Stack(
                                same.size() + (known == null ? 0 : known.count()),
                                AT_LOCK.matcher(same.getFirst()).find()
                                        || LOCKING_LINE.matcher(line).find(),
                                !WAITING_LINE.matcher(line).find()
                                        && mayHoldLock(same.getFirst())
                                        && source.holdsLock(frames),
                                own));
            }
        });
        return stacks.values().stream()
                .sorted(
                        Comparator.comparing(Stack::holdsLock)
                                .thenComparing(Stack::awaitsLock)
                                .thenComparingInt(Stack::count)
                                .reversed())
                .limit(STACKS_MAX)
                .toList();
    }

    /**
     * Java may show a thread that waits for a monitor inside its block, but lists the monitors that
     * it holds.
     */
    private static boolean mayHoldLock(String thread) {
        return !thread.contains("- waiting to lock") || thread.contains("- locked");
    }

    /** Returns the places of the threads that seem to keep a lock from the others. */
    static List<Pointer> blockers(List<Stack> stacks) {
        if (stacks.stream().noneMatch(Stack::awaitsLock)) {
            return List.of();
        }
        return stacks.stream()
                .filter(Stack::holdsLock)
                .map(stack ->
                        stack.frames()
                                .getFirst()
                                .because(
                                        stack.awaitsLock()
                                                ? "waits for a lock, and seems to hold one"
                                                : "stands still, and seems to hold a lock"))
                .toList();
    }
}
