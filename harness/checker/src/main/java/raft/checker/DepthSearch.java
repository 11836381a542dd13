package raft.checker;

import raft.checker.Outcome.Fits;
import raft.checker.Outcome.GaveUp;
import raft.checker.Outcome.Impossible;
import raft.checker.collect.IntList;
import raft.checker.model.Model;
import raft.checker.model.Operation;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Depth-first search that works with any model (Wing and Gong 1993, with the cache of Lowe 2017).
 *
 * <p>The search builds an order by placing one operation after another at its end, and backtracks
 * if none can follow. An operation can be next if all operations that ended before it began are
 * already placed. The search never visits a configuration twice. A configuration is a state and the
 * set of placed operations.
 *
 * <p>If many operations overlap, this search often finds an order at once, whereas {@link
 * GeneralSearch} must keep thousands of configurations. This search is slow if a wrong choice leads
 * to a dead end only many operations later.
 *
 * <p>Three rules, the same as in {@link GeneralSearch}, reduce the number of orders to try. A pure
 * operation (one that never changes the state) is placed as soon as the state allows it. Of two
 * equal operations, the one that began first is placed first, unless it ends later than the other.
 * A crashed operation (one with an unknown outcome) is placed only if it changes the state.
 *
 * <p>All operations, including crashed ones, are tried in the order of their invocations. Trying
 * crashed operations last would be much slower: the search would notice only late that it needs the
 * effect of one.
 *
 * <p>The cache keeps only hashes of 128 bits. If two configurations had the same hash, the search
 * could miss a valid order. With a billion configurations, the probability of that is below
 * 10<sup>-20</sup>.
 */
final class DepthSearch {
    private static final int NONE = -1;
    private static final int HEAD = 0;

    private final Part part;
    private final States states;
    private final Meter.Gauge gauge;
    private final int end;

    // Indexed by operation.
    private final int[] classes;
    private final boolean[] pure;
    private final int[] twin;
    private final boolean[] placed;
    private final Places places;

    // Events of completed operations that are not placed yet, as a linked list. Event i has
    // the array index i + 1, so that 0 can be the head.
    private final int[] next;
    private final int[] before;

    // Crashed operations that are not placed yet, as a linked list of the same kind.
    private final int[] nextCrashed;
    private final int[] beforeCrashed;

    private final Configurations visited = new Configurations();
    private final IntList order = new IntList();
    private final Frames frames = new Frames();
    private long hashA;
    private long hashB;
    private int state;
    private int furthest;
    private boolean begun;

    DepthSearch(Part part, Model model, IntFunction<Operation> operations, Meter.Gauge gauge) {
        this.part = part;
        this.gauge = gauge;
        states = new States(withoutChoices(model), gauge);
        int count = part.operationCount();
        end = part.events().length + 1;
        places = Places.of(part.events(), count);
        classes = new int[count];
        pure = new boolean[count];
        twin = new int[count];
        placed = new boolean[count];
        next = new int[end + 1];
        before = new int[end + 1];
        nextCrashed = new int[end + 1];
        beforeCrashed = new int[end + 1];
        var lastOfClass = new IntList();
        for (int i = 0; i < count; i++) {
            gauge.check();
            classes[i] = states.classOf(operations.apply(i));
            pure[i] = states.pure(classes[i]);
            while (lastOfClass.length() < states.classCount()) {
                lastOfClass.add(NONE);
            }
            int last = lastOfClass.at(classes[i]);
            twin[i] = last != NONE && places.returns()[last] <= places.returns()[i] ? last : NONE;
            lastOfClass.set(classes[i], i);
        }
        int last = HEAD;
        int lastCrashed = HEAD;
        for (int i = 1; i < end; i++) {
            if (part.crashed(operation(i))) {
                link(nextCrashed, beforeCrashed, lastCrashed, i);
                lastCrashed = i;
            } else {
                link(next, before, last, i);
                last = i;
            }
        }
        link(next, before, last, end);
        link(nextCrashed, beforeCrashed, lastCrashed, end);
    }

    /** Two or more states that are all possible after an operation. */
    private record Several(Set<Object> states) {}

    /**
     * Returns a model whose state is the set of all possible states, so that the search need not
     * branch if an operation can lead to several states.
     */
    private static Model withoutChoices(Model model) {
        return new Model(
                model.name(),
                model.initial(),
                (state, operation) -> {
                    if (!(state instanceof Several(Set<Object> states))) {
                        return together(model.step().apply(state, operation));
                    }
                    Set<Object> after = new HashSet<>();
                    states.forEach(one -> after.addAll(model.step().apply(one, operation)));
                    return together(after);
                },
                model.pure(),
                model.part(),
                model.processMatters(),
                model.shape());
    }

    private static List<?> together(Collection<?> states) {
        return states.size() < 2 ? List.copyOf(states) : List.of(new Several(Set.copyOf(states)));
    }

    private static void link(int[] next, int[] before, int from, int to) {
        next[from] = to;
        before[to] = from;
    }

    private int operation(int entry) {
        return part.events()[entry - 1] >> 1;
    }

    private boolean isCall(int entry) {
        return (part.events()[entry - 1] & 1) == 0;
    }

    /**
     * Searches for a valid order of the operations. If the search runs out of time, the next call
     * continues it.
     */
    Outcome run() {
        if (!begun) {
            begun = true;
            settle();
        }
        while (next[HEAD] != end) {
            if (!gauge.step() || ((visited.count() & 1023) == 0 && !gauge.holds(sizeBytes()))) {
                return new GaveUp(furthest - 1, openCount(furthest - 1), visited.count());
            }
            if (!placeNext() && !backtrack()) {
                return new Impossible(furthest - 1, null, new int[0]);
            }
        }
        return new Fits(order.toArray());
    }

    /** Returns how many operations are in progress at an event, including crashed ones. */
    private int openCount(int event) {
        int count = 0;
        for (int i = 0; i < placed.length && places.calls()[i] <= event; i++) {
            if (places.returns()[i] >= event) {
                count++;
            }
        }
        return count;
    }

    private long sizeBytes() {
        return visited.sizeBytes() + states.sizeBytes() + 60L * end;
    }

    /** Places the next operation that fits and leads to a new configuration. */
    private boolean placeNext() {
        while (frames.entry < frames.limit || frames.crashed < frames.limit) {
            int entry = Math.min(frames.entry, frames.crashed);
            if (entry == frames.entry) {
                frames.entry = next[entry];
            } else {
                frames.crashed = nextCrashed[entry];
            }
            int operation = operation(entry);
            if (twin[operation] == NONE || placed[twin[operation]]) {
                int after = states.step(state, classes[operation]);
                if (after != States.NONE && tryPlace(operation, after)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Places an operation, unless that leads to a configuration that was visited before. */
    private boolean tryPlace(int operation, int after) {
        if (part.crashed(operation) && after == state) {
            return false;
        }
        frames.push(state, order.length());
        place(operation);
        state = after;
        settle();
        if (visited.add(hashA ^ Configurations.mixed(state), hashB + state)) {
            return true;
        }
        backtrack();
        return false;
    }

    private void place(int operation) {
        int call = places.calls()[operation] + 1;
        if (part.crashed(operation)) {
            link(nextCrashed, beforeCrashed, beforeCrashed[call], nextCrashed[call]);
        } else {
            int completion = places.returns()[operation] + 1;
            link(next, before, before[call], next[call]);
            link(next, before, before[completion], next[completion]);
        }
        mark(operation, true);
        order.add(operation);
    }

    private void unplace(int operation) {
        int call = places.calls()[operation] + 1;
        if (part.crashed(operation)) {
            nextCrashed[beforeCrashed[call]] = call;
            beforeCrashed[nextCrashed[call]] = call;
        } else {
            int completion = places.returns()[operation] + 1;
            next[before[completion]] = completion;
            before[next[completion]] = completion;
            next[before[call]] = call;
            before[next[call]] = call;
        }
        mark(operation, false);
    }

    private void mark(int operation, boolean isPlaced) {
        placed[operation] = isPlaced;
        hashA ^= Configurations.mixed(~(2L * operation));
        hashB ^= Configurations.mixed(~(2L * operation + 1));
    }

    /** Places all pure operations that fit, and finds out which operations can be next. */
    private void settle() {
        int entry = next[HEAD];
        while (entry != end && isCall(entry)) {
            int operation = operation(entry);
            int following = next[entry];
            if (pure[operation] && states.step(state, classes[operation]) == state) {
                following =
                        following == places.returns()[operation] + 1 ? next[following] : following;
                place(operation);
            }
            entry = following;
        }
        frames.limit = entry;
        furthest = Math.max(furthest, entry);
        frames.entry = next[HEAD];
        frames.crashed = nextCrashed[HEAD];
    }

    /** Undoes the last choice. Returns false if there is none. */
    private boolean backtrack() {
        if (!frames.pop()) {
            return false;
        }
        while (order.length() > frames.placedCount) {
            int last = order.at(order.length() - 1);
            order.truncate(order.length() - 1);
            unplace(last);
        }
        state = frames.state;
        return true;
    }

    /**
     * A stack of what to try next at each depth. The fields hold the values for the current depth.
     */
    private static final class Frames {
        private static final int WIDTH = 5;

        private int[] stack = new int[WIDTH * 64];
        private int length;
        int entry;
        int crashed;
        int state;
        int placedCount;
        int limit;

        void push(int stateBefore, int placedBefore) {
            if (length + WIDTH > stack.length) {
                stack = Arrays.copyOf(stack, stack.length * 2);
            }
            stack[length] = entry;
            stack[length + 1] = crashed;
            stack[length + 2] = stateBefore;
            stack[length + 3] = placedBefore;
            stack[length + 4] = limit;
            length += WIDTH;
        }

        boolean pop() {
            if (length == 0) {
                return false;
            }
            length -= WIDTH;
            entry = stack[length];
            crashed = stack[length + 1];
            state = stack[length + 2];
            placedCount = stack[length + 3];
            limit = stack[length + 4];
            return true;
        }
    }

    /** A set of hashes of 128 bits, with open addressing. */
    private static final class Configurations {
        private long[] hashes = new long[1 << 8];
        private int count;

        static long mixed(long number) {
            long z = number * 0x9E3779B97F4A7C15L;
            z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
            z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
            return z ^ (z >>> 31);
        }

        int count() {
            return count;
        }

        long sizeBytes() {
            return hashes.length * 8L;
        }

        boolean add(long a, long b) {
            if (count * 4L >= hashes.length) {
                long[] old = hashes;
                hashes = new long[old.length * 2];
                for (int i = 0; i < old.length; i += 2) {
                    if ((old[i] | old[i + 1]) != 0) {
                        insert(old[i], old[i + 1]);
                    }
                }
            }
            if (!insert(a, b)) {
                return false;
            }
            count++;
            return true;
        }

        private boolean insert(long a, long b) {
            int mask = hashes.length - 2;
            int at = (int) (a >>> 20) & mask;
            while ((hashes[at] | hashes[at + 1]) != 0) {
                if (hashes[at] == a && hashes[at + 1] == b) {
                    return false;
                }
                at = (at + 2) & mask;
            }
            hashes[at] = a;
            hashes[at + 1] = b;
            return true;
        }
    }
}
