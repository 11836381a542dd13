package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * Removes Docker's time stamps from one reading of a log. A long line arrives in pieces, and only
 * the first has a stamp.
 */
final class StampedLog {
    private static final int STAMP_BYTES_MAX = 40;

    private final Instant knownUntil;

    /** How many known bytes with the stamp {@link #knownUntil} are still to come. */
    private long knownBytes;

    private Instant newest;

    /** How many bytes had the newest stamp. All pieces of a long line have the same stamp. */
    private long newestBytes;

    /** The stamp of the current line, or null before the first line. */
    private @Nullable Instant current;

    private boolean hasLostItsPlace;
    private boolean isInLine;

    /** The start of a line whose stamp is not complete yet. */
    private String waiting = "";

    /** Begins the first reading. */
    StampedLog() {
        this(Instant.EPOCH, 0);
    }

    private StampedLog(Instant knownUntil, long knownBytes) {
        this.knownUntil = knownUntil;
        this.knownBytes = knownBytes;
        this.newest = knownUntil;
        this.newestBytes = knownBytes;
    }

    /** Begins another reading, which leaves out all that the readings so far have returned. */
    StampedLog next() {
        return new StampedLog(newest, newestBytes);
    }

    /** Returns the bytes of the piece that the node printed, without the known ones. */
    byte[] text(byte[] piece) {
        String text = waiting + new String(piece, StandardCharsets.ISO_8859_1);
        int space = text.indexOf(' ');
        if (!isInLine && space < 0 && text.length() < STAMP_BYTES_MAX) {
            waiting = text;
            return new byte[0];
        }
        waiting = "";
        isInLine = !text.endsWith("\n");
        Instant stamp = space < 0 ? null : instant(text.substring(0, space));
        if (stamp != null) {
            hasLostItsPlace |= current == null && knownBytes > 0 && stamp.isAfter(knownUntil);
            current = stamp;
        }
        String printed = text.substring(stamp == null ? 0 : space + 1);
        return withoutKnown(printed).getBytes(StandardCharsets.ISO_8859_1);
    }

    private String withoutKnown(String printed) {
        if (current == null) {
            return printed;
        }
        if (current.isBefore(knownUntil)) {
            return "";
        }
        int skipped = 0;
        if (current.equals(knownUntil)) {
            skipped = (int) Math.min(knownBytes, printed.length());
            knownBytes -= skipped;
        }
        if (current.isAfter(newest)) {
            newest = current;
            newestBytes = 0;
        }
        newestBytes += current.equals(newest) ? printed.length() - skipped : 0;
        return printed.substring(skipped);
    }

    /** Returns whether the engine no longer had the line at which the last reading ended. */
    boolean hasLostItsPlace() {
        return hasLostItsPlace;
    }

    Instant newest() {
        return newest;
    }

    private static @Nullable Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
