package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Impossible;
import raft.checker.history.HistoryEvent;
import raft.checker.model.Model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Lists the answers of registers that are wrong whatever the order of the other operations. The
 * checker stops at one contradiction; this class looks at the whole history, to find the first and
 * the worst. It decides no verdict: a history without such answers may still be wrong.
 *
 * <p>An answer is wrong if no write of its value had begun when it ended, or if that value had
 * surely been replaced before it began.
 */
public final class WrongAnswers {
    private static final int NEVER = Integer.MAX_VALUE;

    /** A value with more writes than this is not followed. */
    private static final int WRITES_MAX = 64;

    /** A wrong answer, and its contradiction for the {@link Explainer}. */
    record Found(WrongAnswer answer, Part part, Impossible contradiction) {}

    /**
     * An operation that found an old value.
     *
     * @param source the last write of that value, or -1 for the initial value
     * @param replacement a write that came between the two
     */
    record Miss(int operation, int source, int replacement) {}

    private final List<HistoryEvent> events;
    private final RegisterPart register;
    private final Part part;

    /** For each value, the operations that write it. */
    private final List<List<Integer>> writers = new ArrayList<>();

    /** For each value, the cas that replaced it and showed its effect first; or -1. */
    private final int[] successors;

    /** For each write, the operation whose end first shows that it has taken effect; or -1. */
    private final int[] witnesses;

    /** The writes in the order of their invocations. */
    private final int[] writes;

    /** From each place in {@link #writes} on, the write that showed its effect first. */
    private final int[] earliest;

    private WrongAnswers(List<HistoryEvent> events, RegisterPart register) {
        this.events = events;
        this.register = register;
        this.part = register.part();
        writes = operations().filter(i -> register.produced(i) >= 0).toArray();
        IntStream.range(0, register.valueCount()).forEach(value -> writers.add(new ArrayList<>(1)));
        Arrays.stream(writes).forEach(write -> writers.get(register.produced(write)).add(write));
        witnesses = operations().map(i -> part.crashed(i) ? -1 : i).toArray();
        operations().filter(this::finds).forEach(this::witness);
        successors = new int[register.valueCount()];
        Arrays.fill(successors, -1);
        earliest = new int[writes.length];
        for (int i = writes.length - 1; i >= 0; i--) {
            earliest[i] = earlier(writes[i], i + 1 < writes.length ? earliest[i + 1] : -1);
            int expected = register.needed(writes[i]);
            if (expected >= 0 && isWrittenOnce(expected)) {
                successors[expected] = earlier(writes[i], successors[expected]);
            }
        }
    }

    /**
     * Returns the wrong answers of a whole history, in the order of their first completions. The
     * list is empty for other models than registers, and if the budget does not suffice.
     *
     * @throws IllegalArgumentException if the history is not well-formed
     */
    public static List<WrongAnswer> of(List<HistoryEvent> events, Model model, Budget budget) {
        Meter meter = new Meter(budget, Checker.Progress.NONE);
        try {
            return in(events, Preparation.of(events, model, meter).parts(), model, meter).stream()
                    .map(Found::answer)
                    .toList();
        } catch (Meter.Spent e) {
            return List.of();
        }
    }

    static List<Found> in(List<HistoryEvent> events, List<Part> parts, Model model, Meter meter) {
        if (model.shape() != Model.Shape.REGISTER) {
            return List.of();
        }
        LostWrites losses = new LostWrites(events);
        List<Found> all = new ArrayList<>();
        for (Part part : parts) {
            RegisterPart register = RegisterPart.of(part, events, model, meter.gauge());
            if (register != null) {
                all.addAll(new WrongAnswers(events, register).found(losses, meter.gauge()));
            }
        }
        all.sort(Comparator.comparingLong(one -> one.answer.first().end().index()));
        return List.copyOf(all);
    }

    private IntStream operations() {
        return IntStream.range(0, part.operationCount());
    }

    /** Returns whether an operation is a successful read or cas. */
    private boolean finds(int operation) {
        return !part.crashed(operation)
                && register.kinds()[operation] != RegisterPart.REFUSED
                && register.needed(operation) >= 0;
    }

    private boolean isWrittenOnce(int value) {
        return writers.get(value).size() == (value == 0 ? 0 : 1);
    }

    private void witness(int finder) {
        int value = register.needed(finder);
        if (value != 0 && isWrittenOnce(value)) {
            int write = writers.get(value).getFirst();
            int end = part.completions()[finder];
            if (part.invocations()[write] < end && end < settled(write)) {
                witnesses[write] = finder;
            }
        }
    }

    /** Returns the event by which a write has surely taken effect. */
    private int settled(int write) {
        return write < 0 || witnesses[write] < 0 ? NEVER : part.completions()[witnesses[write]];
    }

    private int earlier(int write, int other) {
        return settled(other) < settled(write) ? other : write;
    }

    private List<Found> found(LostWrites losses, Meter.Gauge gauge) {
        Map<List<Integer>, List<Miss>> groups = new LinkedHashMap<>();
        for (int event : part.events()) {
            Miss miss = (event & 1) == 1 && finds(event >> 1) ? miss(event >> 1) : null;
            if (miss != null) {
                List<Integer> value = List.of(register.needed(miss.operation), miss.source);
                groups.computeIfAbsent(value, key -> new ArrayList<>()).add(miss);
            }
        }
        List<Found> found = new ArrayList<>();
        for (List<Miss> group : groups.values()) {
            gauge.check();
            found.add(group.getFirst().replacement < 0 ? unwritten(group) : old(group, losses));
        }
        return found;
    }

    /** Returns null if the answer may be right. An unwritten value has no replacement. */
    private @Nullable Miss miss(int finder) {
        int value = register.needed(finder);
        if (writers.get(value).size() > WRITES_MAX) {
            return null;
        }
        int source = -1;
        for (int write : writers.get(value)) {
            boolean hasBegun = part.invocations()[write] < part.completions()[finder];
            source = hasBegun && (source < 0 || settled(write) > settled(source)) ? write : source;
        }
        if (source < 0 && value != 0) {
            return new Miss(finder, -1, -1);
        }
        int replacement = firstWriteAfter(source < 0 ? -1 : settled(source));
        if (successors[value] >= 0 && successors[value] != finder) {
            replacement = earlier(successors[value], replacement);
        }
        return settled(replacement) < part.invocations()[finder]
                ? new Miss(finder, source, replacement)
                : null;
    }

    /** Of the writes that began after an event, returns the one that settled first; or -1. */
    private int firstWriteAfter(int event) {
        int low = 0;
        int high = writes.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (part.invocations()[writes[middle]] > event) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low < writes.length ? earliest[low] : -1;
    }

    private Found unwritten(List<Miss> group) {
        int finder = group.getFirst().operation;
        boolean comesLater = !writers.get(register.needed(finder)).isEmpty();
        Impossible contradiction =
                contradiction(
                        finder,
                        comesLater
                                ? Contradiction.WAS_WRITTEN_ONLY_LATER
                                : Contradiction.WAS_NEVER_WRITTEN,
                        finder);

        WrongAnswer.Call failed =
                comesLater
                        ? null
                        : Mistake.failedWrite(
                                events, part, Contradiction.WAS_NEVER_WRITTEN, finder);
        WrongAnswer.Kind kind =
                failed == null ? WrongAnswer.Kind.INVENTED_VALUE : WrongAnswer.Kind.FAILED_WRITE;
        return found(kind, group, failed, -1, contradiction);
    }

    private Found old(List<Miss> group, LostWrites losses) {
        Miss first = group.getFirst();
        int witness = witnesses[first.replacement];
        int sourceWitness = first.source < 0 ? -1 : witnesses[first.source];
        boolean isAfterSource =
                first.source < 0 || settled(first.source) < part.invocations()[first.replacement];
        Impossible contradiction;
        if (!isAfterSource) {
            contradiction =
                    contradiction(
                            first.operation,
                            Contradiction.ENDED_TOO_EARLY,
                            witness,
                            first.operation);
        } else if (witness == first.replacement && sourceWitness == first.source) {
            contradiction =
                    contradiction(
                            first.operation,
                            Contradiction.HAD_BEEN_OVERWRITTEN,
                            first.operation,
                            first.source,
                            witness);
        } else {
            contradiction =
                    contradiction(
                            first.operation,
                            Contradiction.STAND_APART,
                            sourceWitness,
                            first.replacement,
                            witness,
                            first.operation);
        }
        LostWrites.Fate fate = losses.fate(register, group, settled(first.replacement));
        boolean isAcknowledged =
                !part.crashed(first.replacement)
                        && part.completions()[first.replacement]
                                < part.invocations()[first.operation];
        WrongAnswer.Call write =
                call(first.replacement, isAcknowledged ? first.replacement : witness);
        return found(fate.kind(), group, write, fate.seenAgain(), contradiction);
    }

    private Impossible contradiction(int last, Contradiction reason, int... culprits) {
        return new Impossible(register.returns()[last], reason, culprits);
    }

    private WrongAnswer.Call call(int begun, int ended) {
        return new WrongAnswer.Call(
                events.get(part.invocations()[begun]), events.get(part.completions()[ended]));
    }

    private Found found(
            WrongAnswer.Kind kind,
            List<Miss> group,
            WrongAnswer.@Nullable Call write,
            int seenAgain,
            Impossible contradiction) {
        Miss first = group.getFirst();
        List<HistoryEvent> proof =
                IntStream.concat(
                                Arrays.stream(contradiction.culprits()),
                                IntStream.of(first.source, first.replacement))
                        .filter(operation -> operation >= 0)
                        .flatMap(i -> IntStream.of(part.invocations()[i], part.completions()[i]))
                        .filter(event -> event >= 0)
                        .distinct()
                        .sorted()
                        .mapToObj(events::get)
                        .collect(Collectors.toCollection(ArrayList::new));
        if (kind == WrongAnswer.Kind.FAILED_WRITE && write != null) {
            proof.addAll(List.of(write.invocation(), write.end()));
            proof.sort(Comparator.comparingLong(HistoryEvent::index));
        }
        Contradiction reason = Objects.requireNonNull(contradiction.reason());
        WrongAnswer answer =
                new WrongAnswer(
                        kind,
                        call(first.operation, first.operation),
                        events.get(part.completions()[group.getLast().operation]),
                        group.size(),
                        group.stream()
                                .map(miss -> events.get(part.completions()[miss.operation]).node())
                                .filter(Objects::nonNull)
                                .distinct()
                                .sorted()
                                .toList(),
                        write,
                        seenAgain < 0 ? null : events.get(part.completions()[seenAgain]),
                        proof,
                        first.replacement < 0
                                ? Mistake.of(events, part, reason, contradiction.culprits())
                                : Mistake.ofOldValue(
                                        events,
                                        part,
                                        first.operation,
                                        witnesses[first.replacement]));
        return new Found(answer, part, contradiction);
    }
}
