package raft.shell.test;

import raft.harness.search.shards.Shard;
import raft.harness.support.text.PackagedText;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The template of a job file for a scheduler. It has placeholders such as {@code @NAME@}, and
 * optional parts between the lines {@code @if part} and {@code @end}.
 */
final class JobTemplate {
    private static final Pattern PLACEHOLDER = Pattern.compile("@([A-Z_]+)@");
    private static final Pattern INDENT = Pattern.compile("^[ #]*");
    private static final String IF = "@if ";

    private final String resource;
    private final Map<String, String> values = new HashMap<>();
    private final Set<String> parts = new HashSet<>();

    JobTemplate(String resource) {
        this.resource = resource;
    }

    /** Fills in a placeholder. The further lines of a value get the indentation of its first. */
    JobTemplate with(String placeholder, String value) {
        values.put(placeholder, value);
        return this;
    }

    JobTemplate withPart(String part, boolean isWanted) {
        if (isWanted) {
            parts.add(part);
        }
        return this;
    }

    String text() throws IOException {
        StringBuilder text = new StringBuilder();
        boolean isWanted = true;
        for (String line : read().lines().toList()) {
            if (line.startsWith(IF)) {
                isWanted = parts.contains(line.substring(IF.length()));
            } else if (line.equals("@end")) {
                isWanted = true;
            } else if (isWanted) {
                text.append(filled(line)).append('\n');
            }
        }
        return text.toString();
    }

    private String read() {
        return PackagedText.of(Shard.class, resource);
    }

    private String filled(String line) {
        String indent = INDENT.matcher(line).results().findFirst().orElseThrow().group();
        return PLACEHOLDER
                .matcher(line)
                .replaceAll(found -> {
                    String value = Objects.requireNonNull(values.get(found.group(1)));
                    return Matcher.quoteReplacement(value.replace("\n", "\n" + indent));
                });
    }
}
