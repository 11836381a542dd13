package raft.harness.virtual.bin;

import java.util.TreeMap;

/** The time that the lab tells one program. It can jump ahead and drift, but never goes back. */
final class NodeClock {
    private final TreeMap<Long, Integer> ratesByFault = new TreeMap<>();

    /** The clock showed {@link #shownNanos} at this time of the run. */
    private long sinceNanos;

    private long shownNanos;

    long read(long nowNanos) {
        return shownNanos + (nowNanos - sinceNanos) * ratePercent() / 100;
    }

    /** Returns the first time of the run at which the clock shows this. */
    long when(long wantedNanos) {
        long ahead =
                Math.clamp(wantedNanos - shownNanos, Long.MIN_VALUE / 400, Long.MAX_VALUE / 400);
        return sinceNanos + Math.ceilDiv(ahead * 100, ratePercent());
    }

    void jump(long nanos) {
        shownNanos += Math.abs(nanos);
    }

    int ratePercent() {
        return ratesByFault.isEmpty() ? 100 : ratesByFault.lastEntry().getValue();
    }

    void drift(long fault, int ratePercent, long nowNanos) {
        settle(nowNanos);
        ratesByFault.put(fault, ratePercent);
    }

    /** Ends a drift. The difference that has built up stays. */
    void heal(long fault, long nowNanos) {
        settle(nowNanos);
        ratesByFault.remove(fault);
    }

    void healAll(long nowNanos) {
        settle(nowNanos);
        ratesByFault.clear();
    }

    private void settle(long nowNanos) {
        shownNanos = read(nowNanos);
        sinceNanos = nowNanos;
    }
}
