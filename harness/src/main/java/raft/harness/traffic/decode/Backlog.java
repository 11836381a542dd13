package raft.harness.traffic.decode;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Bounds the unfinished messages of all connections together. When they take too much memory, those
 * that have been idle longest are given up.
 */
public final class Backlog {
    public static final long BYTES_MAX = Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 8);

    private record Share(long bytes, Runnable giveUp) {}

    private final SequencedMap<Object, Share> shares = new LinkedHashMap<>();
    private long total;

    /** Notes how much a part of a connection holds now. This may give it up, or others. */
    public synchronized void hold(Object holder, long bytes, Runnable giveUp) {
        Share before = shares.remove(holder);
        total += bytes - (before == null ? 0 : before.bytes);
        if (bytes > 0) {
            shares.put(holder, new Share(bytes, giveUp));
        }
        while (total > BYTES_MAX) {
            Share oldest = shares.pollFirstEntry().getValue();
            total -= oldest.bytes;
            oldest.giveUp.run();
        }
    }
}
