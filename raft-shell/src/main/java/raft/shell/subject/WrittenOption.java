package raft.shell.subject;

import raft.harness.support.files.ShellWords.Word;

import java.util.List;
import java.util.regex.Pattern;

/** An option of the project's file, with all words up to the next option. */
record WrittenOption(Word name, List<Word> values) {
    /** A word processor replaces hyphens by such characters. */
    private static final Pattern LONG_DASH =
            Pattern.compile("-?[\\p{Pd}\u2212&&[^-]]++-?(?=\\p{L})");

    /** Returns the values that were probably meant as options. */
    List<Word> misspelledOptions() {
        return values.stream().filter(this::isMisspelledOption).toList();
    }

    private boolean isMisspelledOption(Word word) {
        boolean isInPlaceOfValue = word.equals(values.getFirst()) && word.line() == name.line();
        return LONG_DASH.matcher(word.text()).lookingAt()
                || (word.text().startsWith("--") && !isInPlaceOfValue);
    }

    /** Says why a word is not an option, and what to write. */
    static String whyNoOption(Word word) {
        var dash = LONG_DASH.matcher(word.text());
        if (dash.lookingAt()) {
            return "'"
                    + word.text()
                    + "' begins with a long dash; write "
                    + dash.replaceFirst("--");
        }
        if (word.text().contains("\u00a0")) {
            return "'" + word.text() + "' has a no-break space; write a plain space";
        }
        return "'%s' is not an option; write options as on the command line, for example --bin ./my-node"
                .formatted(word.text());
    }
}
