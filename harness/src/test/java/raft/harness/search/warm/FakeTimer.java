package raft.harness.search.warm;

import com.google.common.util.concurrent.Uninterruptibles;

import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.SynchronousQueue;

/** Shows only the processor time that a test pretends to spend. */
public final class FakeTimer implements ProcessorTimer {
    private final BlockingQueue<Double> laps = new SynchronousQueue<>();

    /** Returns when the search has acted on this time, and has come back for the next lap. */
    public void spend(double seconds) {
        Uninterruptibles.putUninterruptibly(laps, seconds);
        Uninterruptibles.putUninterruptibly(laps, 0.0);
    }

    @Override
    public boolean isDue() {
        return true;
    }

    @Override
    public double lapSeconds() {
        return Objects.requireNonNullElse(laps.poll(), 0.0);
    }

    @Override
    public void close() {}
}
