package raft.checker.history;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Recognises the encodings in which editors and Windows' shells save text. */
public final class Encodings {
    private record Mark(String hex, String charset) {}

    /** The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
    private static final List<Mark> MARKS =
            List.of(
                    new Mark("efbbbf", "UTF-8"),
                    new Mark("fffe0000", "UTF-32LE"),
                    new Mark("0000feff", "UTF-32BE"),
                    new Mark("fffe", "UTF-16LE"),
                    new Mark("feff", "UTF-16BE"));

    private static final int LOOKED_AT = 4;

    private Encodings() {}

    /** Returns the encoding of a stream, and moves past its byte order mark if it has one. */
    public static Charset of(BufferedInputStream in) throws IOException {
        in.mark(LOOKED_AT);
        // One read, so that a short first line from a pipe does not wait for the next.
        byte[] start = new byte[LOOKED_AT];
        start = Arrays.copyOf(start, Math.max(0, in.read(start)));
        in.reset();
        for (Mark mark : MARKS) {
            byte[] bytes = HexFormat.of().parseHex(mark.hex());
            if (start.length >= bytes.length
                    && Arrays.equals(start, 0, bytes.length, bytes, 0, bytes.length)) {
                in.skipNBytes(bytes.length);
                return Charset.forName(mark.charset());
            }
        }
        // Without a mark, UTF-16 shows by a zero in every other byte of ASCII text.
        if (start.length == LOOKED_AT) {
            if (start[0] > 0 && start[1] == 0 && start[2] > 0 && start[3] == 0) {
                return StandardCharsets.UTF_16LE;
            }
            if (start[0] == 0 && start[1] > 0 && start[2] == 0 && start[3] > 0) {
                return StandardCharsets.UTF_16BE;
            }
        }
        return StandardCharsets.UTF_8;
    }

    /**
     * Returns a text that UTF-8 can encode: half of a surrogate pair becomes its escape in JSON. A
     * store can answer with such a half, and a shortened text can end with one.
     */
    public static String encodable(String text) {
        StringBuilder out = null;
        int done = 0;
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                out = out == null ? new StringBuilder() : out;
                out.append(text, done, at).append("\\u").append(Integer.toHexString(point));
                done = at + 1;
            }
            at += Character.charCount(point);
        }
        return out == null ? text : out.append(text, done, text.length()).toString();
    }
}
