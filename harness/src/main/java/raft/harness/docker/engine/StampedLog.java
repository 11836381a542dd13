package raft.harness.docker.engine;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Arrays;

/**
 * Removes Docker's time stamps from one reading of a log. A long line arrives in pieces, and only
 * the first has a stamp.
 */
final class StampedLog {
    private static final int STAMP_BYTES_MAX = 40;

    private final Instant knownUntil;
    private Instant newest;
    private boolean isLineKnown;

    /**
     * @param knownUntil the lines up to this stamp are left out
     */
    StampedLog(Instant knownUntil) {
        this.knownUntil = knownUntil;
        this.newest = knownUntil;
    }

    /** Returns the bytes of the piece that the node printed, or none if their line is known. */
    byte[] text(byte[] piece) {
        String head =
                new String(
                        piece,
                        0,
                        Math.min(piece.length, STAMP_BYTES_MAX),
                        StandardCharsets.ISO_8859_1);
        int space = head.indexOf(' ');
        Instant stamp = space < 0 ? null : instant(head.substring(0, space));
        if (stamp != null) {
            isLineKnown = !stamp.isAfter(knownUntil);
            newest = stamp.isAfter(newest) ? stamp : newest;
        }
        return isLineKnown
                ? new byte[0]
                : Arrays.copyOfRange(piece, stamp == null ? 0 : space + 1, piece.length);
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
