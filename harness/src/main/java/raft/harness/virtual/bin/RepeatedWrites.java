package raft.harness.virtual.bin;

import raft.harness.plan.Keyed;
import raft.harness.plan.Keyed.Purpose;

/**
 * Decides when clients send a write again. They do so only if the program has promised to apply
 * each write at most once. The history has one operation for all copies, so the checker notices a
 * second effect.
 */
final class RepeatedWrites {
    /** A client repeats a write at the latest after this part of its timeout. */
    private static final int TIMEOUT_DIVISOR = 4;

    /** Share of the successful writes that get a delayed duplicate. */
    private static final int LATE_PERMILLE = 250;

    /** Long enough for other writes, a snapshot or an election to come in between. */
    private static final long LATE_NANOS_MAX = 1_500_000_000;

    private final ProgramCluster cluster;

    RepeatedWrites(ProgramCluster cluster) {
        this.cluster = cluster;
    }

    /** The course's rules count answers, so its runs repeat nothing. */
    boolean areAllowed() {
        return cluster.settings.abilities().retries() && cluster.settings.chapter() == null;
    }

    boolean covers(Request request) {
        return areAllowed() && !request.invocation.isRead();
    }

    /** Returns whether a planned copy of a request must still be sent. */
    static boolean isDue(Request request) {
        return !request.ended || request.hasLateCopy;
    }

    /** Plans the next copy of a request that has reached a node. */
    void sent(Request request) {
        if (covers(request)) {
            long most = request.invocation.timeoutNanos() / TIMEOUT_DIVISOR;
            cluster.later(Keyed.between(draw(request), most / 4, most), new Event.Repeat(request));
        }
    }

    /** Notes that a copy is sent now. */
    void repeated(Request request) {
        request.repeatCount++;
        request.hasLateCopy = false;
        if (!request.ended) {
            sent(request);
        }
    }

    /** Plans a delayed duplicate for some of the writes that have succeeded. */
    void succeeded(Request request) {
        long draw = Keyed.part(draw(request), 1);
        if (covers(request) && Keyed.permille(draw, LATE_PERMILLE)) {
            Request copy = new Request(request.invocation, request.node);
            copy.body = request.body;
            copy.ended = true;
            copy.hasLateCopy = true;
            cluster.later(
                    Keyed.between(Keyed.part(draw, 1), 1, LATE_NANOS_MAX), new Event.Repeat(copy));
        }
    }

    private long draw(Request request) {
        return Keyed.key(cluster.settings.seed(), Purpose.LATE, request.repeatCount, 1, request.id);
    }
}
