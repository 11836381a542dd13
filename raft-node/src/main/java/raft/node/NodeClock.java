package raft.node;

/** The two clocks of a node. Raft's timers use only the monotonic one. */
public interface NodeClock {
    NodeClock SYSTEM =
            new NodeClock() {
                @Override
                public long nanoTime() {
                    return System.nanoTime();
                }

                @Override
                public long utcMillis() {
                    return System.currentTimeMillis();
                }
            };

    /** Returns monotonic time with an arbitrary origin. */
    long nanoTime();

    /** Returns milliseconds since 1970 UTC. This clock may jump, so use it only for display. */
    long utcMillis();
}
