package raft.harness.plan;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;

/**
 * The measured speed of a cluster without faults, and the timeouts and fault lengths that follow
 * from it.
 *
 * @param electionMillis from the start of the nodes until they took writes
 * @param writeMillis how long a single write takes
 * @param writesPerSecond how many writes it finishes while several clients wait
 */
public record ClusterSpeed(long electionMillis, long writeMillis, double writesPerSecond) {
    /** A faster cluster needs no other settings. */
    public static final long FAST_WRITE_MILLIS = 100;

    private static final long FAST_ELECTION_MILLIS = 2_000;

    public boolean hasSlowWrites() {
        return writeMillis >= FAST_WRITE_MILLIS;
    }

    public boolean isSlow() {
        return hasSlowWrites() || electionMillis >= FAST_ELECTION_MILLIS;
    }

    /**
     * Returns a timeout in which a write succeeds although others are ahead of it, in whole half
     * seconds.
     */
    public long timeoutMillis() {
        return Math.ceilDiv(Math.max(1, 4 * writeMillis), 500) * 500;
    }

    /**
     * Returns a length of faults in which the others can elect a leader and clients can use it, in
     * whole seconds.
     */
    public long faultMillis(long timeoutMillis) {
        return Math.ceilDiv(Math.max(4_500, 2 * electionMillis + 3 * timeoutMillis), 1_000) * 1_000;
    }

    /** Returns requests per second that the cluster can serve, if about half of them are writes. */
    public double rate() {
        return new BigDecimal(writesPerSecond)
                .round(new MathContext(1, RoundingMode.DOWN))
                .doubleValue();
    }
}
