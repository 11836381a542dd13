package raft.shell.command;

import raft.checker.history.Value;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps control characters of other people's values, errors and logs away from the terminal, which
 * would obey them. They are printed as escapes instead.
 */
public final class SafeOutput extends Writer {
    private static final String LAYOUT = "\r?\n|\t";

    private static final Pattern ON_A_PIPE = Pattern.compile(LAYOUT);

    /** The lab itself writes colours, and redraws the line that shows its progress. */
    private static final Pattern ON_A_TERMINAL =
            Pattern.compile(
                    LAYOUT
                            + "|^\r"
                            + "|\u001b\\[K|\u001b\\[(?:[0-27]|(?:1;)?3[1-7]|(?:30;48|38);5;\\d+)m");

    private final Writer out;
    private final Pattern allowed;

    private SafeOutput(Writer out, boolean terminal) {
        this.out = out;
        allowed = terminal ? ON_A_TERMINAL : ON_A_PIPE;
    }

    /**
     * @param flushes whether each line is passed on at once
     */
    public static PrintWriter of(Writer out, boolean terminal, boolean flushes) {
        return new PrintWriter(new SafeOutput(out, terminal), flushes);
    }

    @Override
    public void write(char[] chars, int from, int count) throws IOException {
        String text = new String(chars, from, count);
        var safe = new StringBuilder(count);
        Matcher own = allowed.matcher(text);
        int done = 0;
        while (own.find()) {
            safe.append(Value.printable(text.substring(done, own.start()))).append(own.group());
            done = own.end();
        }
        out.write(safe.append(Value.printable(text.substring(done))).toString());
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}
