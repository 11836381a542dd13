package raft.checker.invariant;

import raft.checker.history.History;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryEvent.Type;
import raft.checker.history.HistoryHeader;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Records a random history of overlapping operations, some of which fail or get no answer. */
final class RandomCalls {
    /**
     * @param end the largest number if there is no completion
     */
    record Op(
            String f,
            Value argument,
            Value result,
            Type outcome,
            long begin,
            long end,
            boolean isFinal) {
        boolean isOk() {
            return outcome == Type.OK;
        }

        boolean isRead() {
            return f.equals("read");
        }
    }

    private final SplittableRandom random;
    private final List<Op> ops = new ArrayList<>();
    private final Set<Long> indexes = new HashSet<>();
    private long now = 1_000;

    RandomCalls(SplittableRandom random) {
        this.random = random;
    }

    Type outcome() {
        int dice = random.nextInt(10);
        return dice < 7 ? Type.OK : dice < 9 ? Type.INFO : Type.FAIL;
    }

    /** Records an operation that takes effect now. */
    void add(String f, Value argument, Value result, Type outcome, boolean isFinal) {
        now += isFinal ? 1_000 : 100;
        boolean neverEnds = outcome == Type.INFO && random.nextBoolean();
        ops.add(
                new Op(
                        f,
                        argument,
                        result,
                        outcome,
                        freeIndex(-1),
                        neverEnds ? Long.MAX_VALUE : freeIndex(1),
                        isFinal));
    }

    private long freeIndex(int direction) {
        long index = now + direction * (1 + random.nextLong(random.nextBoolean() ? 40 : 300));
        return indexes.add(index) ? index : freeIndex(direction);
    }

    List<Op> ops() {
        return ops;
    }

    History history() {
        List<HistoryEvent> events = new ArrayList<>();
        for (Op op : ops) {
            events.add(event(op, op.begin, Type.INVOKE));
            if (op.end != Long.MAX_VALUE) {
                events.add(event(op, op.end, op.outcome));
            }
        }
        events.sort(Comparator.comparingLong(HistoryEvent::index));
        return new History(
                new HistoryHeader(HistoryHeader.SCHEMA, "", "", "", List.of(), 0), events);
    }

    private static HistoryEvent event(Op op, long index, Type type) {
        var event =
                new HistoryEvent(
                        index,
                        index,
                        op.begin,
                        type,
                        op.f,
                        Value.NIL,
                        type == Type.OK ? op.result : op.argument,
                        null,
                        null,
                        0,
                        0);
        return op.isFinal ? event.asFinal() : event;
    }
}
