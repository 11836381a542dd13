package raft.harness.support.files;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes command lines that mean the same when the user pastes them into a shell. */
public final class ShellWords {
    /** The word that starts the lab from the user's working folder, not yet quoted. */
    public static final String LAB = System.getProperty("raft.command", "./raft");

    private ShellWords() {}

    /** Returns a command of the lab. The arguments must be quoted already. */
    public static String lab(String arguments) {
        return quoted(LAB) + " " + arguments;
    }

    /** Quotes a word, if necessary. */
    public static String quoted(String word) {
        // At the start of a word, a shell expands '~', and zsh also '='.
        return word.matches("[\\w./:,@%+-][\\w./:=,@%+~-]*")
                ? word
                : "'" + word.replace("'", "'\\''") + "'";
    }

    /** Quotes a word that may itself contain single quotes, so that it stays readable. */
    public static String doubleQuoted(String word) {
        return word.matches("[^\"$`\\\\!]*") ? '"' + word + '"' : quoted(word);
    }

    /** Writes a duration so that an option reads it back to the nanosecond. */
    public static String seconds(Duration time) {
        return BigDecimal.valueOf(time.toNanos(), 9).stripTrailingZeros().toPlainString() + "s";
    }

    /** Adds an option and its value, unless the value is null. */
    public static void add(List<String> words, String option, @Nullable Object value) {
        if (value != null) {
            words.addAll(
                    List.of(
                            option,
                            value instanceof Duration time ? seconds(time) : value.toString()));
        }
    }

    /**
     * Splits a text into words as a shell does, but expands nothing. A word that begins with #
     * begins a comment.
     *
     * @throws IllegalArgumentException if a quote is not closed
     */
    public static List<String> split(String text) {
        return words(text).stream()
                .map(Word::text)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** A word and the line in which it begins, counted from 1. */
    public record Word(String text, int line) {}

    /** A text ends inside quotes. */
    public static final class OpenQuoteException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        /** The line in which the unfinished word begins. */
        public final int line;

        private OpenQuoteException(char quote, int line) {
            super("the quote " + quote + " is not closed");
            this.line = line;
        }
    }

    /** As {@link #split}, with the line of each word. */
    public static List<Word> words(String text) {
        List<Word> words = new ArrayList<>();
        StringBuilder word = null;
        int wordStart = 0;
        int line = 1;
        char quote = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean escapes =
                    c == '\\'
                            && i + 1 < text.length()
                            && (quote == 0
                                    || (quote == '"'
                                            && "\"\\$`\n".indexOf(text.charAt(i + 1)) >= 0));
            if (escapes && text.charAt(i + 1) == '\n') {
                i++;
            } else if (quote == 0 && Character.isWhitespace(c)) {
                if (word != null) {
                    words.add(new Word(word.toString(), line));
                }
                word = null;
            } else if (c == '#' && word == null) {
                int end = text.indexOf('\n', i);
                i = end < 0 ? text.length() : end;
            } else {
                if (word == null) {
                    word = new StringBuilder();
                    line += lineEnds(text.substring(wordStart, i));
                    wordStart = i;
                }
                if (escapes) {
                    word.append(text.charAt(++i));
                } else if (c == quote) {
                    quote = 0;
                } else if (quote == 0 && (c == '\'' || c == '"')) {
                    quote = c;
                } else {
                    word.append(c);
                }
            }
        }
        if (quote != 0) {
            throw new OpenQuoteException(quote, line);
        }
        if (word != null) {
            words.add(new Word(word.toString(), line));
        }
        return words;
    }

    private static int lineEnds(String text) {
        return (int) text.chars().filter(c -> c == '\n').count();
    }

    public static String line(List<String> words) {
        return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    }

    /** Returns a command in which the paths in one folder lead to another one. */
    public static String withMoved(String command, Path from, Path to) {
        return command.replaceAll(
                "(?<![\\w./-])" + Pattern.quote(from.toString()) + "(?![\\w.-])",
                Matcher.quoteReplacement(to.toString()));
    }
}
