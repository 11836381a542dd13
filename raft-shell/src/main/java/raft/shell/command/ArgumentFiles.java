package raft.shell.command;

import raft.harness.support.files.UserText;
import raft.shell.live.UsageException;

import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Replaces each argument {@code @FILE} by the words in that file. The syntax is picocli's, whose
 * own reader has no limits and knows no byte order mark.
 */
public final class ArgumentFiles {
    /** Size of all files of one command together, in bytes or characters. */
    private static final int SIZE_MAX = 1_000_000;

    /** Words of all files together. picocli's time grows with the square of their number. */
    private static final int WORDS_MAX = 10_000;

    private static final int DEPTH_MAX = 10;

    private final List<String> words = new ArrayList<>();

    /** The files that are being read, the innermost first. */
    private final Deque<Path> open = new ArrayDeque<>();

    /** The files that the current argument has included. Each counts only once. */
    private final Set<Path> included = new HashSet<>();

    private int size;
    private int wordCount;

    private ArgumentFiles() {}

    /**
     * @throws UsageException if a file is not text, or exceeds a limit
     */
    public static List<String> expanded(List<String> arguments) {
        ArgumentFiles files = new ArgumentFiles();
        for (String argument : arguments) {
            files.included.clear();
            files.add(argument);
        }
        return files.words;
    }

    private void add(String word) {
        if (word.startsWith("@@")) {
            words.add(word.substring(1));
        } else if (word.startsWith("@")
                && word.length() > 1
                && new File(word.substring(1)).canRead()) {
            include(Path.of(word.substring(1)));
        } else {
            words.add(word);
        }
    }

    private void include(Path file) {
        Path same = identity(file);
        if (open.contains(same)) {
            throw new UsageException("@" + file + " includes itself; remove that word from it");
        }
        if (open.size() == DEPTH_MAX) {
            throw new UsageException(
                    "@%s is included through %d other files, which is too deep; join some of them"
                            .formatted(file, DEPTH_MAX));
        }
        if (!included.add(same)) {
            return;
        }
        open.push(same);
        try {
            String text = UserText.readWords(file, SIZE_MAX);
            size += text.length();
            if (size > SIZE_MAX) {
                throw new UsageException(
                        "with @" + file + ", the files of arguments exceed 1 MB; shorten them");
            }
            List<String> split = split(text);
            wordCount += split.size();
            if (wordCount > WORDS_MAX) {
                throw new UsageException(
                        "with @"
                                + file
                                + ", the files of arguments exceed 10,000 words; shorten them");
            }
            split.forEach(this::add);
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        open.pop();
    }

    private static Path identity(Path file) {
        try {
            return file.toRealPath();
        } catch (IOException e) {
            return file; // A pipe of the user's shell has no real path.
        }
    }

    private static List<String> split(String text) throws IOException {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.resetSyntax();
        tokens.wordChars(' ' + 1, 255);
        tokens.whitespaceChars(0, ' ');
        tokens.quoteChar('"');
        tokens.quoteChar('\'');
        tokens.commentChar('#');
        List<String> split = new ArrayList<>();
        while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
            split.add(tokens.sval);
        }
        return split;
    }
}
