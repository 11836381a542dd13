package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** A way to write the length of a message in front of it. */
interface Prefix {
    /** The ways in the order of preference. Longer ones come first: they match less by chance. */
    List<Prefix> ALL =
            List.of(
                    fixed(8, true),
                    fixed(8, false),
                    fixed(4, true),
                    fixed(4, false),
                    Prefix::decimal,
                    fixed(2, true),
                    fixed(2, false),
                    Prefix::varint,
                    fixed(1, true));

    /** The index at which a message starts, and its length. */
    record Frame(int start, long length) {}

    /** Reads the prefix without taking it, or returns null if more bytes are needed. */
    @Nullable Frame read(Input in);

    /** Returns what the prefix of a frame says besides the length; see {@link Decoded#unnamed}. */
    default Map<String, String> rest(byte[] frame, byte[] payload) {
        return Map.of();
    }

    /** Returns whether these bytes, the last of a direction, only end the previous message. */
    static boolean isTrailer(Input in) {
        return in.size() <= 2 && decimalStart(in) == in.size();
    }

    static Prefix fixed(int width, boolean isBigEndian) {
        return in -> {
            // Bytes above the fourth are zero in every length that is worth waiting for.
            for (int i = 0; i < Math.min(width, in.size()); i++) {
                int rank = isBigEndian ? width - 1 - i : i;
                Unreadable.unless(rank < 4 || in.at(i) == 0, "a length is out of range");
            }
            if (in.size() < width) {
                return null;
            }
            return new Frame(
                    width, isBigEndian ? in.bigEndian(0, width) : in.littleEndian(0, width));
        };
    }

    private static @Nullable Frame varint(Input in) {
        long length = 0;
        for (int i = 0; i < in.size(); i++) {
            int b = in.at(i);
            Unreadable.unless(i < 4 && (i == 0 || b != 0), "a length is out of range");
            length |= (b & 0x7fL) << (7 * i);
            if (b < 0x80) {
                return new Frame(i + 1, length);
            }
        }
        return null;
    }

    /** Reads digits that are padded with blanks or zeros, or are followed by a separator. */
    private static @Nullable Frame decimal(Input in) {
        int start = decimalStart(in);
        int at = start;
        long length = 0;
        while (Input.isDigit(in.at(at))) {
            length = 10 * length + in.at(at++) - '0';
            Unreadable.unless(length <= Integer.MAX_VALUE && at < 128, "a length is out of range");
        }
        Unreadable.unless(at > start || in.at(at) < 0, "a length is not a number");
        while (at < 128 && (in.at(at) == ' ' || in.at(at) == '\r')) {
            at++;
        }
        if (in.at(at) < 0) {
            return null;
        }
        return new Frame("\n:#|;,\0".indexOf(in.at(at)) >= 0 ? at + 1 : at, length);
    }

    /** Skips padding, and the comma or the line end after the previous message. */
    private static int decimalStart(Input in) {
        int at = in.at(0) == ',' && in.position() > 0 ? 1 : 0;
        while (at < 64 && Input.isBlank(in.at(at))) {
            at++;
        }
        return at;
    }
}
