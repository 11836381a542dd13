package raft.harness.virtual.sim.world;

import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;

import java.util.function.LongSupplier;

/**
 * The random numbers of one simulated machine. Its counters survive restarts, so a new process does
 * not repeat the delays and choices of the previous one.
 */
final class NodeRandom {
    private final long seed;
    private final int number;
    private long bootCount;
    private long turnCount;
    private long readCount;
    private long fsyncCount;

    NodeRandom(long seed, int number) {
        this.seed = seed;
        this.number = number;
    }

    /** Counts an attempt to start the process, and returns its number, from 1. */
    long nextBoot() {
        return ++bootCount;
    }

    /** Returns the salts for the log segments of the process that starts now. */
    LongSupplier salts() {
        long boot = bootCount;
        long[] count = {0};
        return () -> Keyed.key(seed, Purpose.SALT, number, boot, count[0]++);
    }

    /** Returns the seed for the election timeouts of the process that starts now. */
    long forElections() {
        return Keyed.key(seed, Purpose.ELECTION, number, bootCount, 0);
    }

    long forWaking() {
        return Keyed.key(seed, Purpose.WAKING, number, 0, ++turnCount);
    }

    long forHiccup() {
        return Keyed.key(seed, Purpose.HICCUP, number, 0, ++turnCount);
    }

    long forLease() {
        return Keyed.key(seed, Purpose.LEASE, number, bootCount, ++readCount);
    }

    long forSync() {
        return Keyed.key(seed, Purpose.DISK, number, 0, ++fsyncCount);
    }

    /** Returns the same number until the next sync. */
    long forSnapshot() {
        return Keyed.key(seed, Purpose.DISK, number, 1, fsyncCount);
    }

    long forDiskFailure() {
        return Keyed.key(seed, Purpose.CRASH, number, 3, ++fsyncCount);
    }
}
