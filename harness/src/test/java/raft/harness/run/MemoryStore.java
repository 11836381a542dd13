package raft.harness.run;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.TxnStep;
import raft.checker.history.Value;
import raft.harness.cluster.Completion;
import raft.harness.cluster.Invocation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A correct store for every workload, which keeps its data in memory. */
final class MemoryStore {
    /** A key of any workload. {@code number} is its total, its version or its fencing token. */
    private static final class Cell {
        Value value = Value.NIL;
        long number;
        final List<Value> elements = new ArrayList<>();
    }

    private final Map<Value, Cell> cells = new HashMap<>();

    void forget() {
        cells.clear();
    }

    Completion.Operation apply(Invocation asked) {
        Value result = result(asked);
        return result == null
                ? FakeCluster.operation(asked, Type.FAIL, asked.value(), "compare-failed")
                : FakeCluster.operation(asked, Type.OK, result, null);
    }

    private Cell cell(Value key) {
        return cells.computeIfAbsent(key, _ -> new Cell());
    }

    /** Returns null if a comparison fails. */
    private @Nullable Value result(Invocation asked) {
        Cell cell = cell(asked.key());
        Value value = asked.value();
        List<Value> pair = value instanceof Value.Seq(List<Value> parts) ? parts : List.of();
        return switch (asked.f()) {
            case "read" -> pair.isEmpty() ? plain(cell) : versioned(cell);
            case "write" -> {
                set(cell, pair.isEmpty() ? value : pair.getLast());
                yield pair.isEmpty() ? value : versioned(cell);
            }
            case "cas" -> compareAndSet(cell, pair) ? value : null;
            case "append", "add", "enqueue" -> {
                cell.elements.add(value);
                yield value;
            }
            case "dequeue" -> cell.elements.isEmpty() ? Value.NIL : cell.elements.removeFirst();
            case "increment" -> {
                cell.number += ((Value.Int) value).number();
                cell.value = Value.of(cell.number);
                yield Value.of(value, cell.value);
            }
            case "acquire" -> acquire(cell, Value.of(asked.process()));
            case "release" -> {
                boolean holds =
                        cell.value.equals(Value.of(asked.process()))
                                && value.equals(Value.of(cell.number));
                cell.value = holds ? Value.NIL : cell.value;
                yield holds ? value : null;
            }
            default -> TxnStep.value(TxnStep.of(value).stream().map(this::step).toList());
        };
    }

    private static Value plain(Cell cell) {
        return cell.elements.isEmpty() ? cell.value : new Value.Seq(List.copyOf(cell.elements));
    }

    private static Value versioned(Cell cell) {
        return Value.of(Value.of(cell.number), cell.value);
    }

    private static void set(Cell cell, Value value) {
        cell.value = value;
        cell.number++;
    }

    private static boolean compareAndSet(Cell cell, List<Value> pair) {
        List<Value> next = pair.getLast() instanceof Value.Seq(List<Value> parts) ? parts : pair;
        Value found = pair.getLast() instanceof Value.Seq ? Value.of(cell.number) : cell.value;
        boolean matches = found.equals(pair.getFirst());
        if (matches) {
            set(cell, next.getLast());
        }
        return matches;
    }

    private static @Nullable Value acquire(Cell lock, Value owner) {
        if (lock.value instanceof Value.Nil) {
            set(lock, owner);
        }
        return lock.value.equals(owner) ? Value.of(lock.number) : null;
    }

    private TxnStep step(TxnStep step) {
        List<Value> list = cell(step.key()).elements;
        if (step.isRead()) {
            return step.answered(List.copyOf(list));
        }
        list.add(step.value());
        return step;
    }
}
