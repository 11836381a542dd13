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
    private Instant newest;
    private boolean isLineKnown;
    private boolean isInLine;

    /** The start of a line whose stamp is not complete yet. */
    private String waiting = "";

    /**
     * @param knownUntil the lines up to this stamp are left out
     */
    StampedLog(Instant knownUntil) {
        this.knownUntil = knownUntil;
        this.newest = knownUntil;
    }

    /** Returns the bytes of the piece that the node printed, or none if their line is known. */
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
            isLineKnown = !stamp.isAfter(knownUntil);
            newest = stamp.isAfter(newest) ? stamp : newest;
        }
        return isLineKnown
                ? new byte[0]
                : text.substring(stamp == null ? 0 : space + 1)
                        .getBytes(StandardCharsets.ISO_8859_1);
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
