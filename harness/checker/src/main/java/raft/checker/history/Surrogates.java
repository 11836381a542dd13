package raft.checker.history;

/** Handles the halves of surrogate pairs, which no encoding can write. */
public final class Surrogates {
    private Surrogates() {}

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
