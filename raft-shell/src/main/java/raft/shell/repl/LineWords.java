package raft.shell.repl;

import raft.shell.live.UsageException;

import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words, like a simple Unix shell.
 *
 * <p>Words are separated by spaces, commands by ';'. Quotes and backslashes work as usual. A '#'
 * starts a comment only if it is a word of its own, because users write event numbers such as #41.
 */
public final class LineWords {
    /** A word and its position in the line. */
    public record Word(String text, int from, int to, boolean quoted) {}

    private LineWords() {}

    /** Returns the commands of a line, each as a list of words. */
    public static List<List<String>> commands(String line) {
        List<List<String>> commands = new ArrayList<>();
        List<String> command = new ArrayList<>();
        for (Word word : words(line, true)) {
            if (word.text().equals(";") && !word.quoted()) {
                if (!command.isEmpty()) {
                    commands.add(command);
                }
                command = new ArrayList<>();
            } else {
                command.add(word.text());
            }
        }
        if (!command.isEmpty()) {
            commands.add(command);
        }
        return commands;
    }

    /**
     * Returns all words, including ";".
     *
     * @param strict whether a missing closing quote is an error; if not, the quoted text runs to
     *     the end of the line
     */
    public static List<Word> words(String line, boolean strict) {
        List<Word> words = new ArrayList<>();
        int at = 0;
        while (at < line.length()) {
            char c = line.charAt(at);
            if (Character.isWhitespace(c)) {
                at++;
            } else if (c == ';') {
                words.add(new Word(";", at, at + 1, false));
                at++;
            } else if (c == '#'
                    && (at + 1 == line.length() || Character.isWhitespace(line.charAt(at + 1)))) {
                break;
            } else {
                at = word(line, at, strict, words);
            }
        }
        return words;
    }

    private static int word(String line, int from, boolean strict, List<Word> words) {
        StringBuilder text = new StringBuilder();
        boolean quoted = false;
        char quote = 0;
        int at = from;
        for (; at < line.length(); at++) {
            char c = line.charAt(at);
            if (quote != 0) {
                if (c == quote) {
                    quote = 0;
                } else if (c == '\\' && quote == '"' && at + 1 < line.length()) {
                    text.append(line.charAt(++at));
                } else {
                    text.append(c);
                }
            } else if (c == '"' || c == '\'') {
                quote = c;
                quoted = true;
            } else if (c == '\\' && at + 1 < line.length()) {
                text.append(line.charAt(++at));
            } else if (Character.isWhitespace(c) || c == ';') {
                break;
            } else {
                text.append(c);
            }
        }
        if (quote != 0 && strict) {
            throw new UsageException("the closing quote " + quote + " is missing");
        }
        words.add(new Word(text.toString(), from, at, quoted));
        return at;
    }

    /** Returns whether a line ends inside quotes and so continues on the next line. */
    public static boolean isOpen(String line) {
        try {
            List<Word> all = words(line, true);
            return all.isEmpty() && !line.isBlank() && !line.strip().startsWith("#");
        } catch (UsageException e) {
            return true;
        }
    }
}
