package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;

/**
 * A position in a text, for the small hand-written parsers of this package. It knows the file and
 * the line for error messages. A text that is larger than memory is read piece by piece, and the
 * parser drops what it has passed with {@link #forget}.
 */
final class Cursor {
    /** Returned by {@link #peek} and {@link #next} at the end of the text. */
    static final char END = '\0';

    /** Maximum nesting depth, so that a hostile file cannot overflow the stack. */
    private static final int DEPTH_MAX = 200;

    /**
     * Marks bytes that are not UTF-8, so that {@link #requireUtf8} can refuse them. U+FFFE is not a
     * valid character. If damaged bytes were replaced silently, two different values could look
     * equal.
     */
    static final char NO_UTF8 = '\ufffe';

    /** Minimum size of the read buffer, and the shortest text that {@link #forget} drops. */
    private static final int CHUNK_CHARS = 1 << 14;

    private final String file;
    private @Nullable HistoryText rest;
    private String text;
    private long firstLine;

    /** Column at which {@link #text} begins, counted from 0. */
    private long firstColumn;

    private int position;
    private int depth;

    Cursor(String file, String text, long firstLine) {
        this.file = file;
        this.text = text;
        this.firstLine = firstLine;
    }

    /**
     * Creates a cursor over all text of a file. If reading fails, the cursor's methods throw an
     * UncheckedIOException.
     */
    Cursor(String file, HistoryText whole) {
        this.file = file;
        text = "";
        firstLine = 1;
        rest = whole;
    }

    char peek() {
        return atEnd() ? END : text.charAt(position);
    }

    char next() {
        return atEnd() ? END : text.charAt(position++);
    }

    boolean atEnd() {
        return position >= text.length() && !readOn();
    }

    private boolean readOn() {
        if (rest == null) {
            return false;
        }
        // Every read copies the text that is still needed, so read more at once if that text is
        // long.
        char[] chunk = new char[Math.max(CHUNK_CHARS, text.length())];
        try {
            if (position > HistoryText.LONGEST) {
                throw errorAt(0, HistoryText.tooLong("operation"));
            }
            int count = rest.read(chunk, 0, chunk.length);
            if (count < 0) {
                rest = null;
                return false;
            }
            int before = text.length();
            text += new String(chunk, 0, count);
            requireUtf8(before);
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Drops the text before the current position if that text is long. Positions taken earlier
     * become invalid.
     */
    void forget() {
        if (position < CHUNK_CHARS) {
            return;
        }
        long lines = text.chars().limit(position).filter(c -> c == '\n').count();
        firstColumn =
                lines == 0
                        ? firstColumn + position
                        : position - 1L - text.lastIndexOf('\n', position - 1);
        firstLine += lines;
        text = text.substring(position);
        position = 0;
    }

    /** Throws if the text has bytes that are not UTF-8. */
    void requireUtf8() throws HistoryFormatException {
        requireUtf8(0);
    }

    private void requireUtf8(int from) throws HistoryFormatException {
        int bad = text.indexOf(NO_UTF8, from);
        if (bad >= 0) {
            throw errorAt(bad, "these bytes are not UTF-8");
        }
    }

    int position() {
        return position;
    }

    void moveTo(int newPosition) {
        position = newPosition;
    }

    String between(int from, int to) {
        return text.substring(from, to);
    }

    void enter() throws HistoryFormatException {
        if (++depth > DEPTH_MAX) {
            throw error("values are nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    void leave() {
        depth--;
    }

    HistoryFormatException error(String problem) {
        return errorAt(position, problem);
    }

    HistoryFormatException errorAt(int at, String problem) {
        int lineEnd = text.lastIndexOf('\n', at - 1);
        long lineStart = lineEnd < 0 ? -firstColumn : lineEnd + 1L;
        return new HistoryFormatException(file, lineAt(at), at - lineStart + 1, problem);
    }

    /** Returns the line of a position, counted from 1. */
    long lineAt(int at) {
        return firstLine + text.chars().limit(at).filter(c -> c == '\n').count();
    }

    /** Describes the next character for an error message, or returns "the end". */
    String here() {
        char c = peek();
        if (atEnd()) {
            return "the end";
        }
        return c < ' ' || c > '~'
                ? String.format(Locale.ROOT, "character U+%04X", (int) c)
                : "'" + c + "'";
    }

    /** Reads a JSON or EDN string; the cursor must be at its opening quote. */
    String quoted() throws HistoryFormatException {
        int start = position;
        if (next() != '"') {
            throw errorAt(start, "a string was expected, not " + hereAt(start));
        }
        int from = position;
        while (!atEnd()) {
            char c = text.charAt(position);
            if (c == '"') {
                return text.substring(from, position++);
            }
            if (c == '\\') {
                return quotedWithEscapes(start, from);
            }
            position++;
        }
        throw errorAt(start, "this string does not end");
    }

    private String quotedWithEscapes(int start, int from) throws HistoryFormatException {
        var out = new StringBuilder(text.substring(from, position));
        while (!atEnd()) {
            char c = next();
            if (c == '"') {
                return out.toString();
            }
            out.append(c == '\\' ? escape() : c);
        }
        throw errorAt(start, "this string does not end");
    }

    private char escape() throws HistoryFormatException {
        char c = next();
        return switch (c) {
            case '"', '\\', '/' -> c;
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'u' -> {
                int code = 0;
                for (int i = 0; i < 4; i++) {
                    int digit = Character.digit(next(), 16);
                    if (digit < 0) {
                        throw errorAt(position - 1, "four hexadecimal digits must follow \\u");
                    }
                    code = code * 16 + digit;
                }
                yield (char) code;
            }
            default -> throw errorAt(position - 2, "unknown escape in a string");
        };
    }

    private String hereAt(int at) {
        int saved = position;
        position = at;
        String what = here();
        position = saved;
        return what;
    }

    /** Reads a number. If it has a fraction or does not fit a long, returns it as text. */
    Value number() throws HistoryFormatException {
        int start = position;
        boolean negative = peek() == '-';
        if (negative || peek() == '+') {
            position++;
        }
        int digitsFrom = position;
        long number = 0;
        while (peek() >= '0' && peek() <= '9') {
            number = number * 10 + (next() - '0');
        }
        int digitCount = position - digitsFrom;
        if (digitCount == 0) {
            throw errorAt(start, "a number was expected, not " + hereAt(start));
        }
        boolean whole = true;
        while (!atEnd() && "0123456789.eE+-MN".indexOf(peek()) >= 0) {
            whole = whole && peek() == 'N';
            position++;
        }
        if (whole && digitCount <= 18) {
            return Value.of(negative ? -number : number);
        }
        String digits = text.substring(digitsFrom, digitsFrom + digitCount);
        if (whole) {
            try {
                return Value.of(Long.parseLong((negative ? "-" : "") + digits));
            } catch (NumberFormatException e) {
                return Value.of((negative ? "-" : "") + digits);
            }
        }
        return Value.of(text.substring(start, position));
    }
}
