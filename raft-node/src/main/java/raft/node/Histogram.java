package raft.node;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts values in buckets whose width grows with the value. There are 8 buckets for each power of
 * two, so a percentile is at most an eighth too high. A histogram takes 4 KB. Recording a value
 * takes a few nanoseconds. Any thread may record or read; a reader may miss the newest values.
 */
final class Histogram {
    private static final int SUB_BITS = 3;
    private static final int SUB_COUNT = 1 << SUB_BITS;
    private static final int BUCKET_COUNT = (Long.SIZE - SUB_BITS) * SUB_COUNT;

    /** The buckets, followed by the sum of all values. */
    private final AtomicLongArray counts = new AtomicLongArray(BUCKET_COUNT + 1);

    /** Percentiles at one moment. */
    record Summary(long count, long sum, long p50, long p99, long max) {}

    /** Records a value. A negative value counts as 0. */
    void record(long value) {
        long counted = Math.max(0, value);
        counts.incrementAndGet(bucket(counted));
        counts.addAndGet(BUCKET_COUNT, counted);
    }

    /** Returns the bucket of a value. Each value below 8 has its own. */
    private static int bucket(long value) {
        if (value < SUB_COUNT) {
            return (int) value;
        }
        int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(value);
        int sub = (int) (value >>> (exponent - SUB_BITS)) & (SUB_COUNT - 1);
        return (exponent - SUB_BITS + 1) * SUB_COUNT + sub;
    }

    /** Returns the greatest value in a bucket. */
    private static long upperBound(int bucket) {
        if (bucket < SUB_COUNT) {
            return bucket;
        }
        int exponent = bucket / SUB_COUNT + SUB_BITS - 1;
        long width = 1L << (exponent - SUB_BITS);
        return (1L << exponent) + (bucket % SUB_COUNT + 1) * width - 1;
    }

    /**
     * Returns how many values are at most {@code bound}; {@code bound} + 1 must be a power of two.
     */
    long countAtMost(long bound) {
        long count = 0;
        for (int i = 0; i < BUCKET_COUNT && upperBound(i) <= bound; i++) {
            count += counts.get(i);
        }
        return count;
    }

    Summary summary() {
        long[] now = new long[BUCKET_COUNT];
        long count = 0;
        int last = 0;
        for (int i = 0; i < BUCKET_COUNT; i++) {
            now[i] = counts.get(i);
            count += now[i];
            last = now[i] > 0 ? i : last;
        }
        return new Summary(
                count,
                counts.get(BUCKET_COUNT),
                percentile(now, count, 50),
                percentile(now, count, 99),
                count == 0 ? 0 : upperBound(last));
    }

    private static long percentile(long[] counts, long count, int percent) {
        long wanted = Math.max(1, (count * percent + 99) / 100);
        long seen = 0;
        for (int i = 0; i < counts.length; i++) {
            seen += counts[i];
            if (seen >= wanted) {
                return upperBound(i);
            }
        }
        return 0;
    }
}
