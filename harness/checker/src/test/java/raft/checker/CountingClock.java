package raft.checker;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * A clock that moves only when it is read. The checker does a fixed number of steps between two
 * readings, so its time budget runs out at the same step on every machine.
 */
final class CountingClock implements LongSupplier {
    static final long NANOS_PER_LOOK = 50_000;

    private final AtomicLong nanos = new AtomicLong();

    @Override
    public long getAsLong() {
        return nanos.addAndGet(NANOS_PER_LOOK);
    }

    /** Returns the time without moving the clock. */
    long nanos() {
        return nanos.get();
    }
}
