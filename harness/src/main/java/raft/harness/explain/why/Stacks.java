package raft.harness.explain.why;

import raft.harness.explain.why.Diagnosis.Pointer;
import raft.harness.explain.why.Diagnosis.Stack;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads a thread dump of Java, Go or Python, and finds the threads that stand in the user's code.
 */
final class Stacks {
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

    private Stacks() {}

    /** Returns the different stacks: first those that hold a lock, then those that wait for one. */
    static List<Stack> of(String dump, Pointers source) {
        Map<List<Frames.Frame>, List<String>> threads =
                THREAD.splitAsStream(dump)
                        .filter(text -> THREAD.matcher(text).lookingAt())
                        .map(text -> END.split(text, 2)[0])
                        .collect(
                                Collectors.groupingBy(
                                        Frames::of, LinkedHashMap::new, Collectors.toList()));
        Map<List<Pointer>, Stack> stacks = new LinkedHashMap<>();
        threads.forEach(
                (frames, same) -> {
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
                .map(
                        stack ->
                                stack.frames()
                                        .getFirst()
                                        .because(
                                                stack.awaitsLock()
                                                        ? "waits for a lock, and seems to hold one"
                                                        : "stands still, and seems to hold a lock"))
                .toList();
    }
}
