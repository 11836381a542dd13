package raft.checker.txn;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.checker.model.Isolation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides a small history by trying every order of its commits. It shares no reasoning with the
 * checker.
 */
final class EveryOrder {

    /** A transaction with an unknown outcome never ends, and its reads do not count. */
    private record Txn(long process, long begin, long end, boolean ok, List<TxnStep> steps) {}

    private final Isolation level;
    private final boolean isOfRegisters;

    /** The transactions that have committed in the order that is being tried. */
    private final List<Txn> done = new ArrayList<>();

    private EveryOrder(Isolation level, boolean isOfRegisters) {
        this.level = level;
        this.isOfRegisters = isOfRegisters;
    }

    static boolean isValid(History history, Isolation level) {
        return new EveryOrder(level, false).continues(transactions(history), List.of(Map.of()));
    }

    /** Judges only the last element of each list that was read, which is what a register shows. */
    static boolean isValidAsRegisters(History history, Isolation level) {
        return new EveryOrder(level, true).continues(transactions(history), List.of(Map.of()));
    }

    private static List<Txn> transactions(History history) {
        List<Txn> txns = new ArrayList<>();
        Map<Long, Txn> open = new HashMap<>();
        for (HistoryEvent event : history.events()) {
            List<TxnStep> steps = TxnStep.of(event.value());
            Txn begun = open.remove(event.process());
            switch (event.type()) {
                case INVOKE ->
                        open.put(
                                event.process(),
                                new Txn(
                                        event.process(),
                                        event.index(),
                                        Long.MAX_VALUE,
                                        false,
                                        steps));
                case OK ->
                        txns.add(new Txn(begun.process, begun.begin, event.index(), true, steps));
                case FAIL -> {}
                case INFO -> txns.add(begun);
            }
        }
        txns.addAll(open.values());
        return txns;
    }

    private boolean continues(List<Txn> left, List<Map<Value, List<Value>>> states) {
        if (left.stream().noneMatch(Txn::ok)) {
            return true;
        }
        for (Txn next : left) {
            if (left.stream().anyMatch(other -> mustPrecede(other, next))
                    || !canCommit(next, states)) {
                continue;
            }
            Map<Value, List<Value>> after = new HashMap<>(states.getLast());
            next.steps.forEach(step -> apply(step, after));
            done.add(next);
            if (continues(
                    left.stream().filter(other -> !other.equals(next)).toList(),
                    Stream.concat(states.stream(), Stream.of(after)).toList())) {
                return true;
            }
            done.removeLast();
        }
        return false;
    }

    private boolean mustPrecede(Txn first, Txn second) {
        return first.end < second.begin
                && switch (level.order()) {
                    case ANY -> false;
                    case SESSION -> first.process == second.process;
                    case REAL_TIME -> true;
                };
    }

    /** Returns the number of the oldest state that has all that must precede a transaction. */
    private int oldestSnapshot(Txn txn) {
        int count = done.size();
        while (count > 0 && !mustPrecede(done.get(count - 1), txn)) {
            count--;
        }
        return count;
    }

    private boolean canCommit(Txn txn, List<Map<Value, List<Value>>> states) {
        Map<Value, List<Value>> latest = states.getLast();
        return switch (level.base()) {
            case SERIALIZABLE -> fits(txn, latest, latest);
            case SNAPSHOT_ISOLATION ->
                    states.stream()
                            .skip(oldestSnapshot(txn))
                            .anyMatch(state -> fits(txn, state, latest));
            default -> !txn.ok || readsOnlyCommitted(txn, states);
        };
    }

    /** Each read has any committed list, and then as many of its own appends as it likes. */
    private boolean readsOnlyCommitted(Txn txn, List<Map<Value, List<Value>>> states) {
        Map<Value, List<Value>> own = new HashMap<>();
        for (TxnStep step : txn.steps) {
            List<Value> appended = own.getOrDefault(step.key(), List.of());
            if (step.isRead()
                    && states.stream()
                            .map(state -> state.getOrDefault(step.key(), List.of()))
                            .noneMatch(list -> isShown(step.elements(), list, appended))) {
                return false;
            }
            apply(step, own);
        }
        return true;
    }

    private boolean isShown(List<Value> read, List<Value> committed, List<Value> own) {
        List<Value> all = Stream.concat(committed.stream(), own.stream()).toList();
        return IntStream.rangeClosed(committed.size(), all.size())
                .anyMatch(length -> looksLike(read, all.subList(0, length)));
    }

    private boolean looksLike(List<Value> read, List<Value> list) {
        return (isOfRegisters && !read.isEmpty() && !list.isEmpty())
                ? read.getLast().equals(list.getLast())
                : read.equals(list);
    }

    private boolean fits(
            Txn txn, Map<Value, List<Value>> snapshot, Map<Value, List<Value>> latest) {
        Map<Value, List<Value>> seen = new HashMap<>(snapshot);
        for (TxnStep step : txn.steps) {
            boolean fits =
                    step.isRead()
                            ? !txn.ok
                                    || looksLike(
                                            step.elements(),
                                            seen.getOrDefault(step.key(), List.of()))
                            : Objects.equals(snapshot.get(step.key()), latest.get(step.key()));
            if (!fits) {
                return false;
            }
            apply(step, seen);
        }
        return true;
    }

    private static void apply(TxnStep step, Map<Value, List<Value>> state) {
        if (!step.isRead()) {
            List<Value> longer = new ArrayList<>(state.getOrDefault(step.key(), List.of()));
            longer.add(step.value());
            state.put(step.key(), longer);
        }
    }
}
