package raft.harness.messages;

import tools.jackson.databind.JsonNode;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/** Quotes messages in the program's own words, without most of their data. */
final class Quotes {
    private static final int TEXT_MAX = 32;
    private static final int QUOTE_MAX = 400;
    private static final int DEPTH_MAX = 5;

    private Quotes() {}

    /** Returns a line for each message, in the order in which the lab saw them. */
    static String of(List<Said> proof) {
        return proof.stream()
                .distinct()
                .sorted(Comparator.comparingLong(said -> said.seenAt))
                .map(said -> "\n  " + said.from + " to " + said.to + ": " + of(said))
                .collect(Collectors.joining());
    }

    static String of(Said said) {
        String text = (said.label.isEmpty() ? "" : said.label + " ") + brief(said.body, 0);
        return cut(text.replaceAll("\\p{Cntrl}", "?"), QUOTE_MAX);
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
        if (value.isArray() && value.size() > 1 && value.get(0).isContainer()) {
            return "[%d more, %s]"
                    .formatted(value.size() - 1, brief(value.get(value.size() - 1), depth + 1));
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
