package raft.checker;

import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.Value;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Tells a lost write from a stale read. In both cases, an answer has a value that a write had
 * replaced. After a stale read, the new value still exists. So a write counts as lost only if no
 * later answer shows it, and one of these holds:
 *
 * <ul>
 *   <li>a cas succeeded on the old value;
 *   <li>a majority of the nodes returned the old value, long after the write;
 *   <li>the old value is the key's last answer, after all faults had ended;
 *   <li>the node was up to date. It had returned the value of a write that went through another
 *       node and began after the lost one was acknowledged, and no fault began or ended since. In a
 *       store with one log for all keys, it must have applied the lost write too.
 * </ul>
 */
final class LostWrites {
    /** A healthy node does not lag for this long. */
    private static final long LONG_NANOS = 1_000_000_000;

    /** Each test for an up-to-date node reads the whole history. */
    private static final int TESTS_MAX = 20;

    /** A value of a key. */
    private record Written(Value key, Value value) {}

    /**
     * @param seenAgain the first operation after the first wrong answer that shows a write which
     *     that answer lacks; or -1
     */
    record Fate(WrongAnswer.Kind kind, int seenAgain) {}

    private final List<HistoryEvent> events;
    private final Set<String> nodes = new HashSet<>();

    /** The event at which the last fault had ended; beyond all events if that is not recorded. */
    private int healed = Integer.MAX_VALUE;

    private boolean hasFaults;
    private int testCount;

    LostWrites(List<HistoryEvent> events) {
        this.events = events;
        Set<Value> active = new HashSet<>();
        for (int i = 0; i < events.size(); i++) {
            HistoryEvent event = events.get(i);
            hasFaults |= event.process() == HistoryEvent.NEMESIS;
            if (event.process() != HistoryEvent.NEMESIS) {
                if (event.node() != null) {
                    nodes.add(event.node());
                }
            } else if (event.f().equals("inject") && event.type() == Type.INVOKE) {
                active.add(event.key());
                healed = Integer.MAX_VALUE;
            } else if (event.type() == (event.f().equals("heal") ? Type.OK : Type.FAIL)) {
                healed = active.remove(event.key()) && active.isEmpty() ? i : healed;
            }
        }
    }

    /**
     * @param misses the answers with one old value, in the order of their ends
     * @param settled the event by which the write that the first one lacks had taken effect
     */
    Fate fate(RegisterPart register, List<WrongAnswers.Miss> misses, int settled) {
        Part part = register.part();
        WrongAnswers.Miss first = misses.getFirst();
        int last = misses.getLast().operation();
        int[] seeing = seeing(register, first, last);
        if (seeing.length == 0) {
            boolean isLost = isLost(register, misses, settled);
            return new Fate(isLost ? WrongAnswer.Kind.LOST_WRITE : WrongAnswer.Kind.STALE_READ, -1);
        }
        boolean staysBehind = staysBehind(part, misses, seeing);
        return new Fate(
                staysBehind ? WrongAnswer.Kind.DISAGREEMENT : WrongAnswer.Kind.STALE_READ,
                seeing[0]);
    }

    /**
     * Returns whether some nodes never show what others have. That must last long without a fault,
     * or to their last answers after all faults.
     */
    private boolean staysBehind(Part part, List<WrongAnswers.Miss> misses, int[] seeing) {
        int[] completions =
                misses.stream().mapToInt(one -> part.completions()[one.operation()]).toArray();
        int last = misses.getLast().operation();
        int end = part.completions()[last];
        Set<String> behind = new HashSet<>();
        misses.forEach(one -> behind.add(node(part, one.operation())));
        int calmSince = hasFaults ? healed : -1;
        boolean isLongInCalm =
                IntStream.of(completions)
                        .anyMatch(event -> event > calmSince && isLong(event, end));
        boolean isToTheEnd =
                isLong(completions[0], end)
                        && part.invocations()[last] > calmSince
                        && IntStream.range(last + 1, part.operationCount())
                                .noneMatch(i -> !part.crashed(i) && behind.contains(node(part, i)));
        return (isLongInCalm || isToTheEnd)
                && IntStream.of(seeing).noneMatch(i -> behind.contains(node(part, i)));
    }

    /**
     * Returns the operations that began after the first wrong answer, and found the write that it
     * lacks, a later one that the answers lack too, or a cas that builds on these.
     */
    private static int[] seeing(RegisterPart register, WrongAnswers.Miss first, int last) {
        Part part = register.part();
        BitSet newer = new BitSet();
        newer.set(register.produced(first.replacement()));
        int began = part.invocations()[first.replacement()];
        for (int i = 0; i < part.operationCount(); i++) {
            boolean isLacked =
                    !part.crashed(i)
                            && part.completions()[i] > began
                            && part.completions()[i] < part.invocations()[last]
                            && register.needed(i) != register.needed(last);
            boolean buildsOnIt = register.needed(i) >= 0 && newer.get(register.needed(i));
            if (register.produced(i) >= 0 && (isLacked || buildsOnIt)) {
                newer.set(register.produced(i));
            }
        }
        newer.clear(register.needed(last));
        return IntStream.range(first.operation() + 1, part.operationCount())
                .filter(i -> part.invocations()[i] > part.completions()[first.operation()])
                .filter(i -> !part.crashed(i) && register.kinds()[i] != RegisterPart.REFUSED)
                .filter(i -> register.needed(i) >= 0 && newer.get(register.needed(i)))
                .toArray();
    }

    private boolean isLost(RegisterPart register, List<WrongAnswers.Miss> misses, int settled) {
        Part part = register.part();
        int last = misses.getLast().operation();
        long nodeCount =
                misses.stream()
                        .filter(one -> isLong(settled, part.invocations()[one.operation()]))
                        .map(one -> node(part, one.operation()))
                        .distinct()
                        .count();
        boolean isLastAnswer =
                IntStream.range(last + 1, part.operationCount())
                        .noneMatch(
                                i -> !part.crashed(i) && register.kinds()[i] == RegisterPart.READ);
        return misses.stream().anyMatch(one -> register.produced(one.operation()) >= 0)
                || nodeCount > Math.max(1, nodes.size() / 2)
                || (isLastAnswer
                        && part.invocations()[last] > healed
                        && isLong(settled, part.invocations()[last]))
                || (testCount++ < TESTS_MAX
                        && isUpToDate(settled, part, misses.getFirst().operation()));
    }

    private boolean isLong(int from, int to) {
        return events.get(to).timeNanos() - events.get(from).timeNanos() >= LONG_NANOS;
    }

    private String node(Part part, int operation) {
        return Objects.requireNonNullElse(events.get(part.completions()[operation]).node(), "");
    }

    private boolean isUpToDate(int acknowledged, Part part, int read) {
        String node = events.get(part.completions()[read]).node();
        Map<Long, HistoryEvent> open = new HashMap<>();
        Set<Written> earlier = new HashSet<>();
        Map<Written, String> later = new HashMap<>();
        boolean upToDate = false;
        for (int i = 0; node != null && i < part.invocations()[read]; i++) {
            HistoryEvent event = events.get(i);
            if (event.process() == HistoryEvent.NEMESIS) {
                upToDate = false;
            } else if (event.type() == Type.INVOKE) {
                open.put(event.process(), event);
                if (i < acknowledged && !Mistake.isRead(event)) {
                    earlier.add(new Written(event.key(), Mistake.written(event)));
                }
            } else {
                HistoryEvent call = open.remove(event.process());
                if (call == null || event.type() != Type.OK || event.node() == null) {
                    continue;
                }
                if (!Mistake.isRead(call)) {
                    later.put(new Written(call.key(), Mistake.written(call)), event.node());
                } else if (event.node().equals(node)) {
                    var seen = new Written(call.key(), event.value());
                    upToDate |=
                            !earlier.contains(seen) && !node.equals(later.getOrDefault(seen, node));
                }
            }
        }
        return upToDate;
    }
}
