package raft.harness.traffic.decode;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Rewrites Python's repr of dicts, lists and tuples as JSON. The JSON parser checks the result. */
final class PythonLiteral {
    private static final Map<String, String> WORDS =
            Map.of("True", "true", "False", "false", "None", "null");

    private final String text;
    private final StringBuilder json = new StringBuilder();
    private int at;
    private final Deque<Character> open = new ArrayDeque<>();

    private PythonLiteral(String text) {
        this.text = text;
    }

    static String toJson(String text) {
        PythonLiteral literal = new PythonLiteral(text);
        while (literal.at < text.length()) {
            literal.copyToken();
        }
        return literal.json.toString();
    }

    private void copyToken() {
        char c = text.charAt(at++);
        switch (c) {
            case '\'', '"' -> copyString(c);
            case '(', '[' -> {
                open.push(c == '(' ? ')' : ']');
                json.append('[');
            }
            case ')', ']' -> {
                Unreadable.unless(!open.isEmpty() && open.pop() == c, "some text is not JSON");
                json.append(']');
            }
            case ',' -> json.append(text.startsWith(")", at) ? "" : ",");
            default -> copyWord(at - 1);
        }
    }

    private void copyWord(int start) {
        while (isOfWord(start) && isOfWord(at)) {
            at++;
        }
        String word = text.substring(start, at);
        boolean isKey = isOfWord(start) && text.startsWith(":", at);
        Unreadable.unless(!isKey || word.matches("-?\\d+"), "some text is not JSON");
        json.append(isKey ? '"' + word + '"' : WORDS.getOrDefault(word, word));
    }

    private boolean isOfWord(int index) {
        int c = index < text.length() ? text.charAt(index) : -1;
        return Input.isLetter(c) || Input.isDigit(c) || c == '-';
    }

    private void copyString(char quote) {
        json.append('"');
        for (char c = next(); c != quote; c = next()) {
            if (c != '\\') {
                json.append(c == '"' ? "\\\"" : c);
                continue;
            }
            char escaped = next();
            switch (escaped) {
                case '\'' -> json.append('\'');
                case 'x' -> json.append("\\u00");
                default -> json.append('\\').append(escaped);
            }
        }
        json.append('"');
    }

    private char next() {
        Unreadable.unless(at < text.length(), "some text is not JSON");
        return text.charAt(at++);
    }
}
