package raft.harness.explain.why;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Finds the line of source that has printed a text, by the words in its string literal. */
final class PrintStatementFinder {
    /** Shorter literals fit by chance. */
    private static final int CHARS_MIN = 14;

    private static final Pattern LITERAL = Pattern.compile("\"[^\"]*\"|'[^']*'|`[^`]*`");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("%[-+#.\\d]*l*[a-zA-Z]|[$#]?\\{[^}]*\\}|\\\\.");

    /**
     * @param pieces the literal without its placeholders
     */
    record Statement(Path file, int line, List<String> pieces) {
        private int length() {
            return pieces.stream().mapToInt(String::length).sum();
        }

        /** Returns where it begins in a text, or -1. */
        private int placeIn(String text) {
            int at = 0;
            for (String piece : pieces) {
                at = text.indexOf(piece, at);
                if (at < 0) {
                    return -1;
                }
                at += piece.length();
            }
            return text.indexOf(pieces.getFirst());
        }
    }

    private final List<Statement> all = new ArrayList<>();

    PrintStatementFinder(Map<Path, String> texts) {
        texts.forEach((file, text) -> {
            int number = 0;
            for (String line : text.lines().toList()) {
                number++;
                if (!line.strip().matches("(?://|#|\\*).*")) {
                    add(file, number, line);
                }
            }
        });
    }

    private void add(Path file, int number, String line) {
        for (MatchResult literal : LITERAL.matcher(line).results().toList()) {
            List<String> pieces =
                    PLACEHOLDER
                            .splitAsStream(line.substring(literal.start() + 1, literal.end() - 1))
                            .map(String::strip)
                            .filter(piece -> !piece.isEmpty())
                            .toList();
            var statement = new Statement(file, number, pieces);
            if (statement.length() >= CHARS_MIN && literal.group().contains(" ")) {
                all.add(statement);
            }
        }
    }

    /**
     * Returns the statements that fit best. A line often quotes an error behind its own words, so
     * the first literal wins.
     */
    List<Statement> of(String printed) {
        Comparator<Statement> bestFirst =
                Comparator.comparingInt((Statement one) -> one.placeIn(printed))
                        .thenComparingInt(one -> -one.length());
        List<Statement> fitting =
                all.stream().filter(one -> one.placeIn(printed) >= 0).sorted(bestFirst).toList();
        return fitting.stream()
                .filter(one -> bestFirst.compare(one, fitting.getFirst()) == 0)
                .toList();
    }
}
