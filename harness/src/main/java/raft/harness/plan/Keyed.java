package raft.harness.plan;

/**
 * Random numbers that depend only on the seed, their purpose and a few identifying numbers, such as
 * the node and a counter.
 *
 * <p>So a change in one part of a run does not shift the random numbers of unrelated parts. This
 * makes it possible to shrink a failing run.
 */
public final class Keyed {
    /**
     * The purpose of a random number. Its code goes into {@link Keyed#key}, so never reuse a code.
     */
    public enum Purpose {
        NETWORK(1),
        DISK(2),
        ELECTION(3),
        CLIENT(4),
        HICCUP(5),
        CRASH(6),
        ROT(7),
        SALT(8),
        SWARM(9),
        DRIFT(10),
        LIVENESS(11),
        PLAN(12),
        UPKEEP(13),
        LEASE(14),
        WORKLOAD(15),
        WAKING(16),
        LATE(17),
        SURVIVAL(18),
        PROGRAM(19),
        SERVICE(20);

        private final int code;

        Purpose(int code) {
            this.code = code;
        }
    }

    private Keyed() {}

    /** Returns a key: 64 random bits, from which the methods below derive their results. */
    public static long key(long seed, Purpose purpose, long a, long b, long n) {
        return mix(seed ^ mix(purpose.code + (a << 8) + (b << 24) + mix(n)));
    }

    /** Derives another key from {@code key}. Each {@code number} gives a different one. */
    public static long part(long key, int number) {
        return mix(key + number);
    }

    /** Returns a number from [0, bound). The bias is too small to matter. */
    public static int below(long key, int bound) {
        return (int) (((key >>> 32) * bound) >>> 32);
    }

    /** Returns a number from [from, to), or {@code from} if that range is empty. */
    public static long between(long key, long from, long to) {
        return to <= from ? from : from + (key >>> 1) % (to - from);
    }

    /** Returns true with a probability of {@code share} / 1000. */
    public static boolean permille(long key, int share) {
        return below(key, 1000) < share;
    }

    /** The finalizer of SplitMix64 (Steele, Lea, Flood 2014). */
    public static long mix(long value) {
        long z = value + 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
