package raft.shell;

import java.util.Collection;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the parts of a generated page. */
final class Markdown {
    private Markdown() {}

    /** Returns an empty line and the head of a table. */
    static String table(String... columns) {
        return "\n" + row(columns) + "|---".repeat(columns.length) + "|\n";
    }

    static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    static String code(String text) {
        return "`" + text + "`";
    }

    static String codes(Collection<String> texts) {
        return texts.stream().map(Markdown::code).collect(Collectors.joining(", "));
    }

    /** Escapes the characters of a plain text that Markdown would read as markup. */
    static String escaped(String text) {
        return text.replaceAll("[\\\\*<`]", "\\\\$0");
    }
}
