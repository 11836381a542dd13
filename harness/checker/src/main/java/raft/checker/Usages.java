package raft.checker;

import org.jspecify.annotations.Nullable;

import raft.checker.collect.IntList;
import raft.checker.collect.LongIntMap;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the crashed operations (those with an unknown outcome) that a search has used to explain a
 * history. Equal crashed operations form a class, and each class has one count. A usage is a number
 * that stands for one list of such counts; usage 0 means that nothing was used. A thousand crashed
 * writes of the same value cost no more than one, because they are counted and not kept as pending
 * operations.
 *
 * <p>If values are unique, there are as many classes as crashed operations, and two usages usually
 * differ in only a few classes. So a usage keeps its counts in chunks. A new usage copies the one
 * chunk that changes and shares all others, which then need no comparison.
 */
final class Usages {
    private static final int CHUNK_BITS = 6;
    private static final int CHUNK_LENGTH = 1 << CHUNK_BITS;
    private static final int[] EMPTY = new int[CHUNK_LENGTH];

    private final List<@Nullable Counts> all = new ArrayList<>();
    private final Map<Counts, Integer> numbers = new HashMap<>();
    private final LongIntMap additions = new LongIntMap();

    /** Numbers that can be reused. */
    private final IntList free = new IntList();

    private long sizeBytes;

    /**
     * One count for each class. Two objects are equal if their counts are equal. The hash is a sum,
     * so {@link #plusOne} can update it with one addition.
     */
    private static final class Counts {
        final int[][] chunks;
        final int total;
        final int hash;

        Counts(int[][] chunks, int total, int hash) {
            this.chunks = chunks;
            this.total = total;
            this.hash = hash;
        }

        int[] chunk(int index) {
            return index < chunks.length ? chunks[index] : EMPTY;
        }

        Counts plusOne(int item) {
            int index = item >> CHUNK_BITS;
            int[][] more = Arrays.copyOf(chunks, Math.max(chunks.length, index + 1));
            Arrays.fill(more, Math.min(chunks.length, more.length), more.length, EMPTY);
            more[index] = more[index].clone();
            more[index][item & CHUNK_LENGTH - 1]++;
            int mixed = (item + 1) * 0x9E3779B9;
            return new Counts(more, total + 1, hash + (mixed ^ mixed >>> 15));
        }

        @Override
        public boolean equals(@Nullable Object other) {
            if (!(other instanceof Counts that) || that.hash != hash || that.total != total) {
                return false;
            }
            return within(that);
        }

        /**
         * Returns whether no count is greater than in {@code more}. If the totals are also equal,
         * all counts are equal.
         */
        boolean within(Counts more) {
            for (int i = 0; i < chunks.length; i++) {
                int[] mine = chunks[i];
                int[] theirs = more.chunk(i);
                // Arrays.equals returns at once for a shared chunk.
                boolean equal = Arrays.equals(mine, theirs);
                for (int j = 0; !equal && j < CHUNK_LENGTH; j++) {
                    if (mine[j] > theirs[j]) {
                        return false;
                    }
                }
            }
            return true;
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }

    Usages() {
        number(new Counts(new int[0][], 0, 0));
    }

    int count(int usage, int item) {
        return counts(usage).chunk(item >> CHUNK_BITS)[item & CHUNK_LENGTH - 1];
    }

    int total(int usage) {
        return counts(usage).total;
    }

    /** Returns whether no count in {@code less} exceeds the matching count in {@code more}. */
    boolean within(int less, int more) {
        return less == more || counts(less).within(counts(more));
    }

    int plusOne(int usage, int item) {
        long key = (long) usage << 32 | item;
        int known = additions.lookup(key);
        if (known == LongIntMap.NONE) {
            known = number(counts(usage).plusOne(item));
            additions.put(key, known);
        }
        return known;
    }

    /**
     * Copies usages to a new object with renumbered classes. {@code kept[old]} is a class's new
     * number, or -1 to drop it.
     */
    Moved moved(int[] usages, int[] kept) {
        var other = new Usages();
        int[] numbered = new int[usages.length];
        for (int i = 0; i < usages.length; i++) {
            int usage = 0;
            Counts counts = counts(usages[i]);
            for (int item = 0; item < kept.length; item++) {
                int count = counts.chunk(item >> CHUNK_BITS)[item & CHUNK_LENGTH - 1];
                for (int n = 0; kept[item] >= 0 && n < count; n++) {
                    usage = other.plusOne(usage, kept[item]);
                }
            }
            numbered[i] = usage;
        }
        return new Moved(other, numbered);
    }

    /**
     * @param numbers the new numbers of the given usages, in the same order
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Moved(Usages usages, int[] numbers) {}

    long sizeBytes() {
        return sizeBytes + additions.sizeBytes();
    }

    /** Forgets all usages except these, which keep their numbers. */
    void keepOnly(BitSet used) {
        additions.clear();
        numbers.clear();
        free.clear();
        sizeBytes = 0;
        for (int i = all.size() - 1; i >= 0; i--) {
            Counts counts = all.get(i);
            if (counts == null || (i > 0 && !used.get(i))) {
                all.set(i, null);
                free.add(i);
            } else {
                numbers.put(counts, i);
                sizeBytes += bytes(counts);
            }
        }
    }

    private Counts counts(int usage) {
        Counts counts = all.get(usage);
        if (counts == null) {
            throw new IllegalStateException("usage " + usage + " was forgotten");
        }
        return counts;
    }

    private int number(Counts counts) {
        int next = free.length() == 0 ? all.size() : free.at(free.length() - 1);
        Integer known = numbers.putIfAbsent(counts, next);
        if (known != null) {
            return known;
        }
        if (next == all.size()) {
            all.add(counts);
        } else {
            free.truncate(free.length() - 1);
            all.set(next, counts);
        }
        sizeBytes += bytes(counts);
        return next;
    }

    /**
     * Estimates the memory of {@code counts}, including its entry in {@link #numbers}, its list of
     * chunks and the one chunk that it does not share.
     */
    private static long bytes(Counts counts) {
        return 160 + counts.chunks.length * 8L + CHUNK_LENGTH * 4L;
    }
}
