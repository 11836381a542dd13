package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.collect.IntList;
import raft.checker.history.HistoryEvent;
import raft.checker.history.Value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the history of a queue whose elements are all different. It takes O(n log n) time, because
 * it does not search for a valid order of the operations.
 *
 * <p>It looks for the violations described by Henzinger, Sezgin and Vafeiadis (<em>Aspect-oriented
 * linearizability proofs</em>, 2013; see also Emmi and Enea, <em>Sound, complete, and tractable
 * linearizability monitoring for concurrent collections</em>, 2018). If every dequeue has an
 * answer, the history is linearizable if and only if it has none of these violations:
 *
 * <ul>
 *   <li>An element was dequeued twice, or it was never enqueued, or its enqueue began only after
 *       its dequeue had ended.
 *   <li>FIFO only: element B overtook element A. That is, the enqueue of A ended before the enqueue
 *       of B began, and B was dequeued. But A was never dequeued, or its dequeue began only after
 *       the dequeue of B had ended.
 *   <li>A dequeue found the queue empty, but at every moment of that dequeue, at least one element
 *       was present. An element is present after its enqueue ended and before its dequeue began.
 * </ul>
 *
 * <p>A crashed enqueue (one with an unknown outcome) counts only if its element was dequeued. A
 * crashed dequeue may have taken any element or none. So there are three steps:
 *
 * <ol>
 *   <li>Assume that the crashed dequeues took nothing. If there is no violation, the history is
 *       valid.
 *   <li>Assume that all elements that no dequeue is known to have taken left when the first crashed
 *       dequeue began. None can have left earlier. So if there is still a violation, the history is
 *       not linearizable.
 *   <li>Otherwise assign the crashed dequeues to elements. If B seems to have overtaken A, then a
 *       crashed dequeue must have taken A, and must have begun before the dequeue of B ended. That
 *       moment is the deadline of A. Crashed dequeues never end, so only their beginnings matter.
 *       So the element with the earliest deadline gets the dequeue that began first, and so on. If
 *       this meets all deadlines and leaves no violation, the history is valid. Otherwise a search
 *       decides.
 * </ol>
 */
final class Queues {
    private static final int NONE = -1;
    private static final int NEVER = Integer.MAX_VALUE;

    private final Part part;
    private final boolean ordered;
    private final Meter.Gauge gauge;
    private final int[] calls;
    private final int[] returns;
    // For each enqueue, the dequeue that took its element, or NONE.
    private final int[] takenBy;
    private final boolean[] enqueue;
    private final boolean[] empty;
    private final IntList crashedDequeues = new IntList(4);

    private Queues(Part part, boolean ordered, Meter.Gauge gauge) {
        this.part = part;
        this.ordered = ordered;
        this.gauge = gauge;
        int count = part.operationCount();
        Places places = Places.of(part.events(), count);
        calls = places.calls();
        returns = places.returns();
        takenBy = new int[count];
        enqueue = new boolean[count];
        empty = new boolean[count];
        Arrays.fill(takenBy, NONE);
    }

    /**
     * Returns the outcome, or null if a search must decide because elements repeat or dequeues
     * crashed.
     */
    static @Nullable Outcome judge(
            Part part, List<HistoryEvent> events, boolean ordered, Meter.Gauge gauge) {
        return new Queues(part, ordered, gauge).judge(events);
    }

    private @Nullable Outcome judge(List<HistoryEvent> events) {
        Map<Value, Integer> enqueues = new HashMap<>();
        for (int i = 0; i < part.operationCount(); i++) {
            gauge.check();
            HistoryEvent call = events.get(part.invocations()[i]);
            enqueue[i] = call.f().equals("enqueue");
            if (enqueue[i]) {
                if (call.value() instanceof Value.Nil || enqueues.put(call.value(), i) != null) {
                    return null;
                }
            }
        }
        for (int i = 0; i < part.operationCount(); i++) {
            gauge.check();
            if (enqueue[i]) {
                continue;
            }
            if (part.crashed(i)) {
                crashedDequeues.add(i);
                continue;
            }
            Value element = events.get(part.completions()[i]).value();
            if (element instanceof Value.Nil) {
                empty[i] = true;
                continue;
            }
            Integer from = enqueues.get(element);
            if (from == null || calls[from] > returns[i]) {
                return Stages.impossible(part, Contradiction.WAS_NEVER_ENQUEUED, i);
            }
            if (takenBy[from] != NONE) {
                return Stages.impossible(part, Contradiction.WAS_TAKEN_TWICE, i, takenBy[from]);
            }
            takenBy[from] = i;
        }
        Outcome strict = contradiction(NEVER);
        if (strict == null) {
            return new Fits(null);
        }
        if (crashedDequeues.length() == 0) {
            return strict;
        }
        Outcome relaxed = contradiction(calls[crashedDequeues.at(0)]);
        return relaxed == null && assignCrashed() && contradiction(NEVER) == null
                ? new Fits(null)
                : relaxed;
    }

    /**
     * Assigns crashed dequeues to elements. Returns false if too few of them began early enough.
     */
    private boolean assignCrashed() {
        int[] firstGone = firstGone();
        List<Left> left = new ArrayList<>();
        for (int a = 0; a < part.operationCount(); a++) {
            if (there(a) && takenBy[a] == NONE) {
                int b = ordered ? firstGone[returns[a]] : NONE;
                left.add(new Left(a, b == NONE ? Integer.MAX_VALUE : returns[takenBy[b]]));
            }
        }
        // Elements without a deadline may stay in the queue. If crashed dequeues are left over,
        // give them the oldest of these elements, because that empties the queue soonest.
        left.sort(
                Comparator.comparingInt(Left::deadline)
                        .thenComparingInt(element -> returns[element.enqueue]));
        // Sorted by beginning, because operations are numbered in the order of their invocations.
        int[] dequeues = crashedDequeues.toArray();
        for (int i = 0; i < left.size(); i++) {
            Left element = left.get(i);
            if (i < dequeues.length && calls[dequeues[i]] < element.deadline) {
                takenBy[element.enqueue] = dequeues[i];
            } else if (element.deadline != Integer.MAX_VALUE) {
                return false;
            }
        }
        return true;
    }

    /**
     * An element that no dequeue is known to have taken, and the event before which its dequeue
     * must begin.
     */
    private record Left(int enqueue, int deadline) {}

    /**
     * Looks for the last two violations of the class comment.
     *
     * @param restGone the event at which the elements leave that no dequeue is known to have taken
     */
    private @Nullable Outcome contradiction(int restGone) {
        Outcome outcome = ordered ? outOfOrder(restGone) : null;
        return outcome != null ? outcome : notEmpty(restGone);
    }

    /** For an enqueue, returns the event at which the dequeue of its element begins. */
    private int gone(int operation, int restGone) {
        return takenBy[operation] == NONE ? restGone : calls[takenBy[operation]];
    }

    private boolean there(int operation) {
        return enqueue[operation] && returns[operation] != Integer.MAX_VALUE;
    }

    /**
     * For each event, looks at the enqueues that begin there or later, and returns the one whose
     * element's dequeue ended first. The entry is NONE if none of their elements was dequeued.
     */
    private int[] firstGone() {
        int[] firstGone = new int[part.events().length + 1];
        firstGone[part.events().length] = NONE;
        for (int i = part.events().length - 1; i >= 0; i--) {
            gauge.check();
            int operation = part.events()[i] >> 1;
            int best = firstGone[i + 1];
            boolean taken =
                    (part.events()[i] & 1) == 0 && enqueue[operation] && takenBy[operation] != NONE;
            if (taken && (best == NONE || returns[takenBy[operation]] < returns[takenBy[best]])) {
                best = operation;
            }
            firstGone[i] = best;
        }
        return firstGone;
    }

    private @Nullable Outcome outOfOrder(int restGone) {
        int[] firstGone = firstGone();
        for (int a = 0; a < part.operationCount(); a++) {
            gauge.check();
            if (there(a)) {
                int b = firstGone[returns[a]];
                if (b != NONE && returns[takenBy[b]] < gone(a, restGone)) {
                    return Stages.impossible(
                            part, Contradiction.OVERTOOK, a, b, takenBy[b], takenBy[a]);
                }
            }
        }
        return null;
    }

    private @Nullable Outcome notEmpty(int restGone) {
        int places = part.events().length;
        // Gap i is the time between events i and i + 1. change[i] is the number of elements
        // present in gap i, minus the number in the previous gap.
        int[] change = new int[places + 1];
        for (int i = 0; i < part.operationCount(); i++) {
            if (there(i) && returns[i] < gone(i, restGone)) {
                change[returns[i]]++;
                change[Math.min(places, gone(i, restGone))]--;
            }
        }
        int[] emptyGaps = new int[places + 1];
        int present = 0;
        for (int i = 0; i < places; i++) {
            present += change[i];
            emptyGaps[i + 1] = emptyGaps[i] + (present == 0 ? 1 : 0);
        }
        for (int i = 0; i < part.operationCount(); i++) {
            gauge.check();
            if (empty[i] && emptyGaps[returns[i]] == emptyGaps[calls[i]]) {
                return Stages.impossible(part, Contradiction.WAS_NOT_EMPTY, chain(i, restGone));
            }
        }
        return null;
    }

    /**
     * Returns the dequeue that found the queue empty, and the fewest enqueues whose elements prove
     * that the queue was never empty while that dequeue ran.
     */
    private int[] chain(int dequeue, int restGone) {
        var chain = new IntList(4);
        chain.add(dequeue);
        int covered = calls[dequeue];
        while (covered < returns[dequeue]) {
            int best = NONE;
            for (int i = 0; i < part.operationCount(); i++) {
                if (there(i)
                        && returns[i] <= covered
                        && (best == NONE || gone(i, restGone) > gone(best, restGone))) {
                    best = i;
                }
            }
            if (best == NONE || gone(best, restGone) <= covered) {
                throw new IllegalStateException("no element is present after event " + covered);
            }
            chain.add(best);
            covered = gone(best, restGone);
        }
        return chain.toArray();
    }
}
