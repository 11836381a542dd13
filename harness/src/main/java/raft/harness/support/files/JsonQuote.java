package raft.harness.support.files;

import com.google.common.base.CharMatcher;

import tools.jackson.databind.JsonNode;

import java.util.stream.Collectors;

/** Quotes JSON on one line, with every field but without long data. */
public final class JsonQuote {
    private static final int TEXT_MAX = 32;
    private static final int QUOTE_MAX = 2_000;
    private static final int ELEMENT_MAX = 160;
    private static final int DEPTH_MAX = 6;

    private static final CharMatcher CONTROL =
            CharMatcher.inRange('\0', '\037').or(CharMatcher.is('\177')).precomputed();

    private JsonQuote() {}

    /**
     * @param label stands before the quote; may be ""
     */
    public static String of(String label, JsonNode body) {
        String text = (label.isEmpty() ? "" : label + " ") + brief(body, 0);
        return cut(CONTROL.replaceFrom(text, '?'), QUOTE_MAX);
    }

    private static String brief(JsonNode value, int depth) {
        if (value.isContainer() && depth == DEPTH_MAX) {
            return "…";
        }
        if (value.isObject()) {
            return value.properties().stream()
                    .map(field -> field.getKey() + ": " + brief(field.getValue(), depth + 1))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value.isArray()
                && value.size() > 1
                && value.valueStream().allMatch(JsonNode::isContainer)) {
            return "[%d more, %s]"
                    .formatted(
                            value.size() - 1,
                            cut(brief(value.get(value.size() - 1), depth + 1), ELEMENT_MAX));
        }
        if (value.isArray()) {
            return value.valueStream()
                    .limit(TEXT_MAX)
                    .map(each -> brief(each, depth + 1))
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        return value.isString() ? '"' + cut(value.asString(), TEXT_MAX) + '"' : value.toString();
    }

    private static String cut(String text, int lengthMax) {
        return text.length() <= lengthMax ? text : text.substring(0, lengthMax) + "…";
    }
}
