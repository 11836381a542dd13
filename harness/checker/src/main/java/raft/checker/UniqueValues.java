package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.Outcome.Fits;
import raft.checker.Outcome.Impossible;
import raft.checker.collect.IntList;

import java.util.Arrays;

/**
 * Decides whether a register's history is linearizable, provided that every value is written at
 * most once. Apart from refused compare-and-set (cas) operations (see below), this takes O(n log n)
 * time and needs no search. The algorithm is from Gibbons and Korach, <em>Testing shared
 * memories</em>, 1997. This class adds cas to it.
 *
 * <p><em>Blocks</em>: a linearization must keep all operations on a value together: its write, its
 * reads, and the cas that replaces it, if there is one. So a write, the chain of cas operations
 * that builds on it, and the reads of their values form a block. The order inside a block is known.
 * That order is possible if and only if no operation ended before an earlier one in the block
 * began.
 *
 * <p><em>Order of the blocks</em>: let f be the earliest end and s the latest beginning in a block.
 * Block i must come before block j if and only if f(i) &lt; s(j), because then some operation of i
 * ended before some operation of j began. The blocks can be ordered if and only if no two of them
 * must each come before the other. (A longer cycle always contains such a pair. Take the block with
 * the least f, and its predecessor in the cycle. The predecessor's s is greater than some f in the
 * cycle, and so greater than the least f. So each of these two blocks must come before the other.)
 *
 * <p><em>Conflicts</em>: a block with f &lt; s is called forward and occupies [f, s]. Any other
 * block is called backward and can be at any point of [s, f]. Two blocks must each come before the
 * other if and only if both are forward and overlap, or if a forward one contains a backward one.
 *
 * <p><em>Crashed operations</em> (those with an unknown outcome): a crashed write or cas counts
 * only if its new value was observed. All other crashed operations are left out, because only a
 * refused cas could need them.
 *
 * <p><em>Refused cas operations</em> (those whose comparison failed) are ignored at first. If the
 * other operations already contradict each other, the history is not linearizable. Otherwise, each
 * refused cas must be put where the register does not have the value that it expected. First, the
 * other operations are put in order, each at its earliest possible time. A refused cas fits into
 * this order, unless the register had the expected value the whole time that the cas ran. In that
 * case, {@link OrderRepair} tries to repair the order around the cas. If that fails, there is no
 * verdict and a search must decide.
 */
final class UniqueValues {
    private static final int NONE = -1;

    private final RegisterPart part;
    private final int count;
    private final int valueCount;

    // Indexed by value; nextRead and included are indexed by operation.
    private final int[] producer;
    private final int[] consumer;
    private final int[] readFrom;
    private final int[] block;
    // The reads of each value form a linked list that starts in readFrom.
    private final int[] nextRead;
    private final boolean[] included;

    // Indexed by block; block 0 starts with the initial value.
    private int blockCount;
    private int[] head;
    private int[] firstEnd;
    private int[] lastCall;
    private int[] firstEndOperation;
    private int[] lastCallOperation;

    private final Meter.Gauge gauge;

    private UniqueValues(RegisterPart part, Meter.Gauge gauge) {
        this.part = part;
        this.gauge = gauge;
        count = part.operationCount();
        valueCount = part.valueCount();
        producer = filled(valueCount);
        consumer = filled(valueCount);
        readFrom = filled(valueCount);
        block = filled(valueCount);
        nextRead = filled(count);
        included = new boolean[count];
        head = new int[0];
        firstEnd = new int[0];
        lastCall = new int[0];
        firstEndOperation = new int[0];
        lastCallOperation = new int[0];
    }

    private static int[] filled(int length) {
        int[] array = new int[length];
        Arrays.fill(array, NONE);
        return array;
    }

    /** Returns a verdict, or null if values are not unique or a refused cas could not be placed. */
    static @Nullable Outcome judge(RegisterPart part, Meter.Gauge gauge) {
        return new UniqueValues(part, gauge).judge();
    }

    private @Nullable Outcome judge() {
        if (!valuesAreUnique()) {
            return null;
        }
        Outcome outcome = linkOperations();
        if (outcome == null) {
            outcome = buildBlocks();
        }
        if (outcome == null) {
            outcome = conflict();
        }
        return outcome == null ? order() : outcome;
    }

    // ---- operations by value

    private boolean valuesAreUnique() {
        for (int i = 0; i < count; i++) {
            int value = part.produced(i);
            if (value < 0) {
                continue;
            }
            if (value == 0 || producer[value] != NONE) {
                return false;
            }
            producer[value] = i;
        }
        return true;
    }

    private @Nullable Outcome linkOperations() {
        var observed = new IntList(count);
        boolean[] isObserved = new boolean[valueCount];
        for (int i = 0; i < count; i++) {
            included[i] = !part.crashed(i) && part.kinds()[i] != RegisterPart.REFUSED;
            int value = part.needed(i);
            if (included[i] && value >= 0 && !isObserved[value]) {
                isObserved[value] = true;
                observed.add(value);
            }
        }
        // If the new value of a crashed cas was observed, the cas took effect. So its expected
        // value counts as observed too.
        for (int i = 0; i < observed.length(); i++) {
            int value = observed.at(i);
            int by = producer[value];
            if (value != 0 && by == NONE) {
                return impossible(Contradiction.WAS_NEVER_WRITTEN, firstReader(value));
            }
            if (by != NONE && part.crashed(by)) {
                included[by] = true;
                int expected = part.needed(by);
                if (expected >= 0 && !isObserved[expected]) {
                    isObserved[expected] = true;
                    observed.add(expected);
                }
            }
        }
        for (int i = 0; i < count; i++) {
            if (!included[i]) {
                continue;
            }
            int value = part.first()[i];
            if (part.kinds()[i] == RegisterPart.READ) {
                nextRead[i] = readFrom[value];
                readFrom[value] = i;
            } else if (part.kinds()[i] == RegisterPart.CAS) {
                if (consumer[value] != NONE) {
                    return impossible(Contradiction.BOTH_TOOK_THE_SAME_VALUE, consumer[value], i);
                }
                consumer[value] = i;
            }
        }
        return null;
    }

    private int firstReader(int value) {
        for (int i = 0; i < count; i++) {
            if (included[i] && part.needed(i) == value) {
                return i;
            }
        }
        throw new IllegalStateException("nobody observed value " + value);
    }

    // ---- blocks

    private @Nullable Outcome buildBlocks() {
        int heads = 1;
        for (int i = 0; i < count; i++) {
            heads += part.kinds()[i] == RegisterPart.WRITE ? 1 : 0;
        }
        head = new int[heads];
        firstEnd = new int[heads];
        lastCall = new int[heads];
        firstEndOperation = filled(heads);
        lastCallOperation = filled(heads);
        Outcome outcome = buildBlock(0);
        for (int i = 0; i < count && outcome == null; i++) {
            if (included[i] && part.kinds()[i] == RegisterPart.WRITE) {
                outcome = buildBlock(part.first()[i]);
            }
        }
        for (int i = 0; i < count && outcome == null; i++) {
            if (included[i] && part.produced(i) >= 0 && block[part.produced(i)] == NONE) {
                outcome = impossible(Contradiction.COULD_ONLY_COME_FROM_ITSELF, i);
            }
        }
        return outcome;
    }

    /**
     * Builds the block that starts with a value, and checks that the order inside it is possible.
     */
    private @Nullable Outcome buildBlock(int headValue) {
        gauge.check();
        int number = blockCount++;
        head[number] = headValue;
        // The initial value was there before all events.
        firstEnd[number] = headValue == 0 ? -1 : Places.NEVER;
        lastCall[number] = -1;
        int value = headValue;
        while (true) {
            block[value] = number;
            int by = producer[value];
            if (by != NONE) {
                Outcome outcome = append(number, by);
                if (outcome != null) {
                    return outcome;
                }
            }
            // Reads of one value have no order among themselves, so check all of them against
            // the block before adding any of them to it.
            for (int read = readFrom[value]; read != NONE; read = nextRead[read]) {
                if (part.returns()[read] < lastCall[number]) {
                    return impossible(
                            Contradiction.ENDED_TOO_EARLY, read, lastCallOperation[number]);
                }
            }
            for (int read = readFrom[value]; read != NONE; read = nextRead[read]) {
                takeIn(number, read);
            }
            int taker = consumer[value];
            if (taker == NONE) {
                return null;
            }
            value = part.second()[taker];
        }
    }

    private @Nullable Outcome append(int number, int operation) {
        if (part.returns()[operation] < lastCall[number]) {
            return impossible(Contradiction.ENDED_TOO_EARLY, operation, lastCallOperation[number]);
        }
        takeIn(number, operation);
        return null;
    }

    private void takeIn(int number, int operation) {
        if (part.returns()[operation] < firstEnd[number]) {
            firstEnd[number] = part.returns()[operation];
            firstEndOperation[number] = operation;
        }
        if (part.calls()[operation] > lastCall[number]) {
            lastCall[number] = part.calls()[operation];
            lastCallOperation[number] = operation;
        }
    }

    // ---- conflicts between blocks

    private boolean forward(int number) {
        return firstEnd[number] < lastCall[number];
    }

    private int[] forwardBlocks() {
        int forwardCount = 0;
        for (int b = 0; b < blockCount; b++) {
            forwardCount += forward(b) ? 1 : 0;
        }
        long[] keys = new long[forwardCount];
        int at = 0;
        for (int b = 0; b < blockCount; b++) {
            if (forward(b)) {
                keys[at++] = (long) firstEnd[b] << 32 | b;
            }
        }
        Arrays.sort(keys);
        int[] sorted = new int[forwardCount];
        for (int i = 0; i < forwardCount; i++) {
            sorted[i] = (int) keys[i];
        }
        return sorted;
    }

    private @Nullable Outcome conflict() {
        int[] forward = forwardBlocks();
        for (int i = 1; i < forward.length; i++) {
            // The blocks are sorted by f, so if any two overlap, two neighbours do.
            if (lastCall[forward[i - 1]] > firstEnd[forward[i]]) {
                return conflict(forward[i - 1], forward[i]);
            }
        }
        for (int b = 0; b < blockCount; b++) {
            if (!forward(b)) {
                int around = lastStartingBefore(forward, lastCall[b]);
                if (around != NONE && lastCall[around] > firstEnd[b]) {
                    return conflict(around, b);
                }
            }
        }
        return null;
    }

    /**
     * Returns the forward block with the greatest f below the event index {@code place}, or NONE.
     */
    private int lastStartingBefore(int[] forward, int place) {
        int low = 0;
        int high = forward.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (firstEnd[forward[middle]] < place) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? NONE : forward[low - 1];
    }

    private Outcome conflict(int one, int other) {
        return impossible(
                Contradiction.STAND_APART,
                firstEndOperation[one],
                lastCallOperation[other],
                firstEndOperation[other],
                lastCallOperation[one]);
    }

    /**
     * Returns a violation with its culprits: the operations that contradict each other. If the
     * first culprit is NONE, it stands for the initial value.
     */
    private Outcome impossible(Contradiction reason, int... culprits) {
        int at = 0;
        for (int culprit : culprits) {
            if (culprit != NONE) {
                // A crashed culprit has no end, so report the violation at the last event.
                int last = part.part().events().length - 1;
                at = Math.max(at, Math.min(last, part.returns()[culprit]));
            }
        }
        return new Impossible(at, reason, culprits);
    }

    // ---- a linearization

    /**
     * Puts each block at its earliest possible point in time, adds the refused cas operations, and
     * returns the resulting order. Returns null if a refused cas could not be placed.
     */
    private @Nullable Outcome order() {
        int[] forward = forwardBlocks();
        int[] point = new int[blockCount];
        for (int b = 0; b < blockCount; b++) {
            point[b] = forward(b) ? firstEnd[b] - 1 : firstPoint(forward, b);
        }
        int[] order = new int[count];
        int[] times = new int[count];
        int length = schedule(point, order, times);
        int[] mended = OrderRepair.of(part, withRefused(order, times, length), gauge);
        return mended == null ? null : new Fits(mended);
    }

    /**
     * Returns the first point at which a backward block fits. It exists, because the block has no
     * conflict.
     */
    private int firstPoint(int[] forward, int number) {
        int place = lastCall[number];
        int around = lastStartingBefore(forward, place + 1);
        return around != NONE ? Math.max(place, lastCall[around]) : place;
    }

    /**
     * Sorts the blocks by their points, and gives each operation the earliest time that the order
     * allows. Time t means "directly after event t". Returns the number of operations.
     */
    private int schedule(int[] point, int[] order, int[] times) {
        long[] keys = new long[blockCount];
        for (int b = 0; b < blockCount; b++) {
            // At the same point, a backward block comes before the forward block that begins there.
            long rank = !forward(b) ? 1 : 2;
            keys[b] = ((long) (point[b] + 1) << 2 | rank) << 30 | b;
        }
        Arrays.sort(keys);
        int length = 0;
        int time = 0;
        for (long key : keys) {
            gauge.check();
            int number = (int) (key & (1 << 30) - 1);
            time = Math.max(time, forward(number) ? 0 : point[number]);
            int value = head[number];
            while (true) {
                int by = producer[value];
                if (by != NONE) {
                    time = Math.max(time, part.calls()[by]);
                    times[length] = time;
                    order[length++] = by;
                }
                int reads = length;
                for (int read = readFrom[value]; read != NONE; read = nextRead[read]) {
                    order[length++] = read;
                }
                if (length - reads > 1) {
                    sortByCall(order, reads, length);
                }
                for (int i = reads; i < length; i++) {
                    time = Math.max(time, part.calls()[order[i]]);
                    times[i] = time;
                }
                int taker = consumer[value];
                if (taker == NONE) {
                    break;
                }
                value = part.second()[taker];
            }
        }
        return length;
    }

    /**
     * Operations are numbered in the order of their invocations, so sorting the numbers is enough.
     */
    private static void sortByCall(int[] order, int from, int to) {
        Arrays.sort(order, from, to);
    }

    /**
     * Inserts each refused cas into the order where it fits. A cas that fits nowhere is inserted
     * where it began.
     */
    private int[] withRefused(int[] order, int[] times, int length) {
        int refusedCount = 0;
        for (int x = 0; x < count; x++) {
            refusedCount += part.kinds()[x] == RegisterPart.REFUSED ? 1 : 0;
        }
        long[] keys = new long[refusedCount];
        int[] start = new int[valueCount];
        int[] end = new int[valueCount];
        Arrays.fill(end, Places.NEVER);
        int[] position = filled(valueCount);
        int[] endPosition = new int[valueCount];
        Arrays.fill(endPosition, length);
        int last = 0;
        for (int i = 0; i < length; i++) {
            int value = part.produced(order[i]);
            if (value >= 0) {
                end[last] = times[i];
                endPosition[last] = i;
                start[value] = times[i];
                position[value] = i;
                last = value;
            }
        }
        int at = 0;
        for (int x = 0; x < count; x++) {
            if (part.kinds()[x] != RegisterPart.REFUSED) {
                continue;
            }
            int value = part.first()[x];
            int call = part.calls()[x];
            int place;
            if (block[value] == NONE
                    || (value != 0 && start[value] >= part.returns()[x])
                    || end[value] < call) {
                place = firstAfter(times, length, call);
            } else if (position[value] != NONE && start[value] >= call) {
                place = position[value];
            } else if (end[value] < part.returns()[x]) {
                place = endPosition[value] + 1;
            } else {
                place = firstAfter(times, length, call);
            }
            keys[at++] = (long) place << 32 | x;
        }
        Arrays.sort(keys);
        int[] whole = new int[length + refusedCount];
        int out = 0;
        int next = 0;
        for (int i = 0; i <= length; i++) {
            while (next < refusedCount && (keys[next] >>> 32) <= i) {
                whole[out++] = (int) keys[next++];
            }
            if (i < length) {
                whole[out++] = order[i];
            }
        }
        return whole;
    }

    private static int firstAfter(int[] times, int length, int call) {
        int low = 0;
        int high = length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (times[middle] < call) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
