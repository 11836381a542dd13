package raft.harness.real.docker.engine;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * The engine's own log of a container, which has two files of a limited size. If a reader falls
 * behind by a whole file, the engine skips that file and says nothing. This class tells from the
 * time stamps whether that may have happened.
 */
public final class EngineLog {
    private static final int FILE_MEGABYTES = 16;

    /** The options of the driver json-file. */
    public static final Map<String, String> OPTIONS =
            ImmutableMap.of("max-size", FILE_MEGABYTES + "m", "max-file", "2");

    /** No engine fills a file faster. */
    private static final Duration FILLING = Duration.ofMillis(40);

    /** A reader that is no later than this has caught up. */
    private static final Duration PROMPT = Duration.ofMillis(10);

    /** A file is skipped only in a flood. The reader then gets at least so much too late. */
    private static final int FLOOD_BYTES = 1 << 20;

    /** A node is assumed to fill a file at most this much faster than it was seen to print. */
    private static final int SPEED_UP_MAX = 4;

    /** What the engine's JSON needs for each piece, and at most for a byte with an escape. */
    private static final int PIECE_BYTES = 80;

    private static final int ESCAPE_BYTES = 6;

    private long bytes;

    // Both start again when the reader catches up.
    private long lateBytes;
    private Duration longestGap = Duration.ZERO;

    /** The shortest time in which the node has printed {@link #FLOOD_BYTES}. */
    private Duration fastest = Duration.ofDays(1);

    private Instant windowStart = Instant.EPOCH;
    private long windowBytes;

    private Instant lastStamp = Instant.EPOCH;
    private Duration lastLag = Duration.ZERO;

    /** The least time from a stamp to its arrival. The engine's clock may differ from ours. */
    private Duration leastDelay = ChronoUnit.MILLENNIA.getDuration();

    EngineLog() {}

    /** Takes the next piece. Returns whether a file may be missing. */
    boolean mayHaveSkipped(byte[] piece, Instant stamp, Instant arrival) {
        // After a skip, the new piece was already written when the piece before it arrived.
        Duration gap = Duration.between(lastStamp, stamp);
        if (lastLag.plus(PROMPT).compareTo(gap) >= 0) {
            longestGap = Comparators.max(longestGap, gap);
        }
        count(sizeInJson(piece), stamp);
        Duration filling = fastest.multipliedBy(FILE_MEGABYTES).dividedBy(SPEED_UP_MAX);
        boolean mayHaveSkipped =
                longestGap.compareTo(Comparators.max(filling, FILLING)) >= 0
                        && lateBytes >= FLOOD_BYTES
                        && bytes >= FILE_MEGABYTES * 1_000_000L;

        Duration delay = Duration.between(stamp, arrival);
        leastDelay = Comparators.min(delay, leastDelay);
        lastStamp = stamp;
        lastLag = delay.minus(leastDelay);
        if (lastLag.compareTo(PROMPT) <= 0) {
            lateBytes = 0;
            longestGap = Duration.ZERO;
        }
        return mayHaveSkipped;
    }

    private void count(long size, Instant stamp) {
        bytes += size;
        lateBytes += size;
        windowBytes += size;
        if (windowBytes >= FLOOD_BYTES) {
            fastest = Comparators.min(fastest, Duration.between(windowStart, stamp));
            windowStart = stamp;
            windowBytes = 0;
        }
    }

    private static long sizeInJson(byte[] piece) {
        long size = PIECE_BYTES;
        for (byte one : piece) {
            size += one < ' ' || "\"\\<>&".indexOf(one) >= 0 ? ESCAPE_BYTES : 1;
        }
        return size;
    }
}
