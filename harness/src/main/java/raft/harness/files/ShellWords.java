package raft.harness.files;

import java.util.List;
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

    public static String line(List<String> words) {
        return words.stream().map(ShellWords::quoted).collect(Collectors.joining(" "));
    }
}
