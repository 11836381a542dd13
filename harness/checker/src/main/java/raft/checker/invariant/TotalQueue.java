package raft.checker.invariant;

import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Jepsen's checker total-queue: each acknowledged element comes out, and nothing comes out that
 * nobody tried to enqueue. The order does not matter, and an element may come out again.
 */
final class TotalQueue implements Judge {
    private static final int ELEMENTS_SHOWN = 10;

    private final Set<Value> attempted = new HashSet<>();
    private final List<Call> enqueues = new ArrayList<>();
    private final List<Call> dequeues = new ArrayList<>();

    private static boolean isEnqueue(Call call) {
        return call.f().equals("enqueue");
    }

    @Override
    public void invoked(Call call) {
        if (isEnqueue(call)) {
            attempted.add(call.argument());
        }
        (isEnqueue(call) ? enqueues : dequeues).add(call);
    }

    @Override
    public Finding finish() {
        // How often each element has come out. A dequeue of nil has found the queue empty.
        Map<Value, Integer> counts = new HashMap<>();
        for (Call dequeue : dequeues) {
            if (dequeue.isOk() && !(dequeue.result() instanceof Value.Nil)) {
                if (!attempted.contains(dequeue.result())) {
                    return unexpected(dequeue);
                }
                counts.merge(dequeue.result(), 1, Integer::sum);
            }
        }
        if (counts.isEmpty() && enqueues.stream().noneMatch(Call::isOk)) {
            return new Finding.NoEvidence("no element was acknowledged or has come out");
        }
        Map<Value, Integer> surplus = new HashMap<>(counts);
        List<Call> lost = new ArrayList<>();
        for (Call enqueue : enqueues) {
            surplus.merge(enqueue.argument(), -1, Integer::sum);
            if (enqueue.isOk() && counts.merge(enqueue.argument(), -1, Integer::sum) < 0) {
                lost.add(enqueue);
            }
        }
        if (!lost.isEmpty()) {
            return lost(lost);
        }
        long repeatedCount = surplus.values().stream().filter(count -> count > 0).count();
        return new Finding.Holds(
                repeatedCount == 0
                        ? List.of()
                        : List.of("Elements that came out again: " + repeatedCount + "."));
    }

    private static Finding unexpected(Call dequeue) {
        return new Finding.Broken(
                "Unexpected element",
                "%s returned %s, which nobody tried to enqueue"
                        .formatted(dequeue, Value.shown(dequeue.result())),
                List.of(),
                dequeue,
                List.of());
    }

    private Finding lost(List<Call> lost) {
        String elements =
                lost.stream()
                        .limit(ELEMENTS_SHOWN)
                        .map(call -> Value.shown(call.argument()))
                        .collect(Collectors.joining(", "));
        String more =
                lost.size() > ELEMENTS_SHOWN
                        ? " and " + (lost.size() - ELEMENTS_SHOWN) + " more"
                        : "";
        long openCount = dequeues.stream().filter(one -> !one.isOk() && !one.hasFailed()).count();
        List<Call> answered = dequeues.stream().filter(Call::isOk).toList();
        return new Finding.Broken(
                lost.size() == 1 ? "Lost element" : "Lost elements",
                "%s%s went into the queue, but never came out".formatted(elements, more),
                openCount == 0
                        ? List.of()
                        : List.of(
                                "Dequeues with an unknown outcome, which may have taken one each: "
                                        + openCount
                                        + "."),
                lost.getFirst(),
                answered.isEmpty() ? List.of() : List.of(answered.getLast()));
    }
}
