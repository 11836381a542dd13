package raft.checker.history;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Set;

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

    /** Minimum size of the read buffer, and the shortest text that {@link #forget} drops. */
    private static final int CHUNK_CHARS = 1 << 14;

    private final String file;
    private @Nullable HistoryText rest;
    private char[] text;
    private int length;
    private long firstLine;

    /** Column at which {@link #text} begins, counted from 0. */
    private long firstColumn;

    private int position;
    private int depth;

    /** The EDN sets that were read since the last {@link #forget}. Their values look like lists. */
    private @Nullable Set<Value> sets;

    Cursor(String file, String text, long firstLine) {
        this.file = file;
        this.text = text.toCharArray();
        length = text.length();
        this.firstLine = firstLine;
    }

    /**
     * Creates a cursor over all text of a file. If reading fails, the cursor's methods throw an
     * UncheckedIOException.
     */
    Cursor(String file, HistoryText whole) {
        this.file = file;
        text = new char[0];
        firstLine = 1;
        rest = whole;
    }

    char peek() {
        return atEnd() ? END : text[position];
    }

    char next() {
        return atEnd() ? END : text[position++];
    }

    boolean atEnd() {
        return position >= length && !readOn();
    }

    private boolean readOn() {
        if (rest == null) {
            return false;
        }
        if (text.length - length < CHUNK_CHARS) {
            text = Arrays.copyOf(text, 2 * length + CHUNK_CHARS);
        }
        try {
            if (position > HistoryText.LONGEST) {
                throw errorAt(0, HistoryText.tooLong("operation"));
            }
            int count = rest.read(text, length, CHUNK_CHARS);
            if (count < 0) {
                rest = null;
                return false;
            }
            length += count;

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
        sets = null;
        if (position < CHUNK_CHARS) {
            return;
        }
        long line = lineAt(position);
        firstColumn = columnAt(position);
        firstLine = line;
        length -= position;
        System.arraycopy(text, position, text, 0, length);
        position = 0;
    }

    /** Remembers that this very value was written as a set. */
    void markAsSet(Value value) {
        if (sets == null) {
            sets = Collections.newSetFromMap(new IdentityHashMap<>());
        }
        sets.add(value);
    }

    /**
     * Returns whether a value was written as a set of several elements, so that its order means
     * nothing.
     */
    boolean isUnordered(Value value) {
        return sets != null && sets.contains(value) && Json.elements(value).size() > 1;
    }

    int position() {
        return position;
    }

    void moveTo(int newPosition) {
        position = newPosition;
    }

    String between(int from, int to) {
        return new String(text, from, to - from);
    }

    void enter() throws HistoryFormatException {
        if (++depth > DEPTH_MAX) {
            throw error("values are nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    void leave() {
        depth--;
    }

    boolean isNested() {
        return depth > 0;
    }

    HistoryFormatException error(String problem) {
        return errorAt(position, problem);
    }

    HistoryFormatException errorAt(int at, String problem) {
        return new HistoryFormatException(file, lineAt(at), columnAt(at) + 1, problem);
    }

    /** Returns the column of a position, counted from 0. */
    private long columnAt(int at) {
        for (int before = Math.min(at, length) - 1; before >= 0; before--) {
            if (endsLine(before)) {
                return at - 1L - before;
            }
        }
        return firstColumn + at;
    }

    /** Returns the line of a position, counted from 1. */
    long lineAt(int at) {
        int lines = 0;
        for (int i = Math.min(at, length) - 1; i >= 0; i--) {
            lines += endsLine(i) ? 1 : 0;
        }
        return firstLine + lines;
    }

    /** A line ends with LF, CRLF or CR. */
    private boolean endsLine(int at) {
        return text[at] == '\n' || (text[at] == '\r' && (at + 1 == length || text[at + 1] != '\n'));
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
            char c = text[position];
            if (c == '"') {
                return between(from, position++);
            }
            if (c == '\\') {
                return quotedWithEscapes(start, from);
            }
            position++;
        }
        throw errorAt(start, "this string does not end");
    }

    private String quotedWithEscapes(int start, int from) throws HistoryFormatException {
        var out = new StringBuilder(between(from, position));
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
        for (char c = peek(); c >= '0' && c <= '9'; c = peek()) {
            number = number * 10 + (c - '0');
            position++;
        }
        int digitCount = position - digitsFrom;
        if (digitCount == 0) {
            throw errorAt(start, "a number was expected, not " + hereAt(start));
        }
        boolean whole = true;
        while (continuesNumber(peek())) {
            whole = whole && peek() == 'N';
            position++;
        }
        if (whole && digitCount <= 18) {
            return Value.of(negative ? -number : number);
        }
        String digits = between(digitsFrom, digitsFrom + digitCount);
        if (whole) {
            try {
                return Value.of(Long.parseLong((negative ? "-" : "") + digits));
            } catch (NumberFormatException e) {
                return Value.of((negative ? "-" : "") + digits);
            }
        }
        return Value.of(between(start, position));
    }

    private static boolean continuesNumber(char c) {
        return switch (c) {
            case '.', 'e', 'E', '+', '-', 'M', 'N' -> true;
            default -> c >= '0' && c <= '9';
        };
    }
}
