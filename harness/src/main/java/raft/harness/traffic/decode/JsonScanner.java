package raft.harness.traffic.decode;

import java.util.List;

/** Finds the end of a JSON value or a Python literal, which may have a tag in front. */
final class JsonScanner implements Format.Scanner {
    private static final int TAG_BYTES = 48;
    private static final List<String> WORDS = List.of("true", "false", "null");

    private final int start;
    private int at = -1;
    private int depth;
    private int quote;
    private int previous;

    JsonScanner(int start) {
        this.start = start;
    }

    /** Returns the index after a tag such as "VOTE ", or -1 if more bytes are needed. */
    static int afterTag(Input in, int start) {
        if (!Input.isLetter(in.at(start)) || WORDS.stream().anyMatch(word -> in.has(start, word))) {
            return start;
        }
        int at = start;
        while (at < start + TAG_BYTES && isOfWord(in.at(at))) {
            at++;
        }
        for (int i = 0; i < 3 && " \t:|=#".indexOf(in.at(at)) >= 0; i++) {
            at++;
        }
        if (in.at(at) < 0) {
            return -1;
        }
        // A single letter is more likely a length of one byte.
        boolean isTag = at > start + 1 && (in.at(at) == '{' || in.at(at) == '[');
        Unreadable.unless(isTag, "some text is not JSON");
        return at;
    }

    private static boolean isOfWord(int b) {
        return Input.isLetter(b) || Input.isDigit(b) || "_-+./".indexOf(b) >= 0;
    }

    @Override
    public int end(Input in) {
        if (at < 0) {
            int value = afterTag(in, start);
            if (value < 0 || in.at(value) < 0) {
                return -1;
            }
            if ("{[\"".indexOf(in.at(value)) < 0) {
                return endOfScalar(in);
            }
            at = value;
        }
        while (at < in.size()) {
            int b = in.at(at++);
            if (quote != 0) {
                readQuoted(b);
            } else if (!Input.isBlank(b)) {
                readUnquoted(b);
            }
            if (depth == 0 && quote == 0) {
                return at;
            }
        }
        return -1;
    }

    private void readQuoted(int b) {
        Unreadable.unless(b >= ' ', "a JSON string has a control character");
        boolean isEscaped = previous == '\\';
        if (b == quote && !isEscaped) {
            quote = 0;
        }
        previous = isEscaped ? 0 : b;
    }

    private void readUnquoted(int b) {
        switch (b) {
            case '"', '\'' -> quote = b;
            case '{', '[', '(' -> {
                Unreadable.unless(previous != '{', "some text is not JSON");
                Limits.checkDepth(++depth);
            }
            case '}', ']', ')' -> depth--;
            default ->
                    Unreadable.unless(b == ',' || b == ':' || isOfWord(b), "some text is not JSON");
        }
        previous = b;
    }

    private int endOfScalar(Input in) {
        for (String word : WORDS) {
            if (in.has(start, word)) {
                return start + word.length();
            }
        }
        int end = start;
        while (end < start + TAG_BYTES && "0123456789-+.eE".indexOf(in.at(end)) >= 0) {
            end++;
        }
        if (in.at(end) < 0) {
            return in.isClosed() ? end : -1;
        }
        // A number right before another value is that value's type or length.
        boolean isAlone = !isOfWord(in.at(end)) && in.at(end) != '{' && in.at(end) != '[';
        Unreadable.unless(end > start && isAlone, "some text is not JSON");
        return end;
    }
}
