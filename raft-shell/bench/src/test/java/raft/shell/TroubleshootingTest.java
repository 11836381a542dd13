package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Users find a remedy by the words of a message, so the page must quote today's words. */
final class TroubleshootingTest {
    private static final List<String> SOURCES =
            List.of(
                    "harness/src/main/java",
                    "harness/checker/src/main/java",
                    "harness/native/scheduler",
                    "raft-shell/src/main/java",
                    "raft");

    /** A row of a table whose first cell begins with a quoted message. */
    private static final Pattern ROW = Pattern.compile("(?m)^\\| (`[^|]*) \\|");

    private static final Pattern QUOTED = Pattern.compile("`([^`]+)`");

    @Test
    void everyQuotedMessageIsInTheSource() throws IOException {
        String source = source();
        assertThat(quotedParts())
                .contains("of operations overlapped another")
                .filteredOn(part -> !source.contains(part))
                .isEmpty();
    }

    /** Returns the fixed parts of the messages. "…" stands for a name or a number. */
    private static List<String> quotedParts() throws IOException {
        return ROW.matcher(Files.readString(new Document("docs/troubleshooting.md").file()))
                .results()
                .flatMap(row -> QUOTED.matcher(row.group(1)).results())
                .flatMap(message -> Stream.of(message.group(1).split("…")))
                .map(String::strip)
                .toList();
    }

    /** Returns all source code, with the strings joined that the formatter has split. */
    private static String source() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String place : SOURCES) {
            try (Stream<Path> files = Files.walk(Document.HOME.resolve(place))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    all.append(Files.readString(file).replaceAll("\"\\s*\\+\\s*\"", ""));
                }
            }
        }
        return all.toString();
    }
}
