package raft.harness.judge;

import org.jspecify.annotations.Nullable;

import raft.harness.support.files.OutputLines;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the exceptions in the text output of a program in Python, Java, Go, Rust, Node.js, Ruby, C
 * or C++. Of each report it keeps the words that name the cause: Python prints them last, Java and
 * Go first, and Rust in the second line.
 */
public final class Traces {
    /** How far an exception got. */
    public enum Reach {
        /** The program may have caught it and only printed it. */
        LOGGED,
        /** It ended one thread. The process continues. */
        THREAD,
        /** A runtime prints such a report when it ends the process, but a program can do so too. */
        PROCESS,
        /** Our node, or another that follows its protocol, says that a bug stopped it. */
        BUG
    }

    /**
     * @param offset where the report begins in the file
     */
    public record Trace(String words, Reach reach, long offset) {}

    private static final int WORDS_MAX = 500;

    /**
     * Each line that begins a report has one of these words. Most lines have none, which spares
     * them the patterns.
     */
    private static final List<String> CUES =
            List.of(
                    "Traceback",
                    "Exception",
                    "Error",
                    "panic",
                    "fatal",
                    "stopped by a bug",
                    "Segmentation fault",
                    "terminate called",
                    "libc++abi",
                    "Assertion",
                    "AddressSanitizer",
                    ":in ",
                    "^");

    /** Not printed when our node stops because its disk fails or its memory runs out. */
    private static final Pattern BUG = Pattern.compile("stopped by a bug: .*");

    private static final Pattern FATAL =
            Pattern.compile(
                    "^(?:panic: |fatal error: |Exception in thread \"main\"|Segmentation fault|# A"
                            + " fatal error has been detected|terminate called |libc\\+\\+abi:"
                            + " ).*|^\\S+ \\S+:\\d+: .*Assertion .*"
                            + " failed.*|\"level\":\"(?:panic|fatal)\".*|AddressSanitizer: .*");

    private static final Pattern JAVA_THREAD = Pattern.compile("Exception in thread \".*");
    private static final Pattern GO_HANDLER = Pattern.compile("http2?: panic serving \\S+ (.*)");
    private static final String CPP_THROW = "terminate called after throwing";

    /** Node.js marks the place of an uncaught error, and Python that of a syntax error. */
    private static final Pattern CARET = Pattern.compile(" *\\^+");

    private static final Pattern PYTHON_THREAD =
            Pattern.compile(
                    "Exception (?:in thread [^\"]|occurred during processing|ignored in).*");
    private static final Pattern PYTHON_CAUSE = Pattern.compile("[A-Za-z_][\\w.<>]*+(?::.*)?");
    private static final Pattern RUST = Pattern.compile("thread '([^']*+)'.* panicked at .*");

    /** Matches the first line of a stack trace of Java or Node.js, and an error of Ruby. */
    private static final Pattern LOGGED =
            Pattern.compile(
                    "(?:Caused by: )?[\\w.$]*(?:Exception|Error)(?:[: ].*)?"
                            + "|\\S+:\\d+:in .* \\([\\w:]+\\)");

    private final Consumer<Trace> found;

    /** A report whose cause is still to come. */
    private @Nullable Trace open;

    private boolean inPython;
    private boolean inThread;
    private boolean followsCaret;

    Traces(Consumer<Trace> found) {
        this.found = found;
    }

    /** Passes on each exception of a log, and each of its lines with its offset. */
    public static void scan(Path log, Consumer<Trace> found, ObjLongConsumer<String> lines)
            throws IOException {
        var traces = new Traces(found);
        OutputLines.read(
                log,
                (printed, offset) -> {
                    String line = printed.stripTrailing();
                    lines.accept(line, offset);
                    traces.see(line, offset);
                });
        traces.close();
    }

    /** Returns the exceptions in a text. Their offsets count characters. */
    public static List<Trace> all(String text) {
        List<Trace> all = new ArrayList<>();
        var traces = new Traces(all::add);
        int offset = 0;
        for (String line : text.split("\n", -1)) {
            traces.see(line.stripTrailing(), offset);
            offset += line.length() + 1;
        }
        traces.close();
        return all;
    }

    /** Returns the last exception in a text, or null if it has none. */
    public static @Nullable Trace last(String text) {
        List<Trace> all = all(text);
        return all.isEmpty() ? null : all.getLast();
    }

    /** Returns a text from its last exception that can end a process, or "" if it has none. */
    public static String fromLastFatal(String text) {
        return all(text).reversed().stream()
                .filter(trace -> trace.reach == Reach.PROCESS)
                .findFirst()
                .map(trace -> text.substring((int) trace.offset))
                .orElse("");
    }

    private static boolean hasCue(String line) {
        for (String cue : CUES) {
            if (line.contains(cue)) {
                return true;
            }
        }
        return false;
    }

    void see(String line, long offset) {
        if (open != null && continues(open, line)) {
            return;
        }
        if (!hasCue(line)) {
            followsCaret &= line.isEmpty();
            return;
        }
        Matcher bug = BUG.matcher(line);
        Matcher fatal = FATAL.matcher(line);
        Matcher rust = RUST.matcher(line);
        Matcher handler = GO_HANDLER.matcher(line);
        boolean isMarked = followsCaret;
        followsCaret = line.isEmpty() ? followsCaret : !inPython && CARET.matcher(line).matches();
        if (line.startsWith("Traceback (most recent call last)")) {
            // The threads of a server may print their reports into each other.
            boolean ofThread = inThread || (inPython && open != null && open.reach == Reach.THREAD);
            open = new Trace(line, ofThread ? Reach.THREAD : Reach.PROCESS, offset);
            inPython = true;
            inThread = false;
        } else if (PYTHON_THREAD.matcher(line).matches()) {
            inThread = true;
        } else if (bug.find()) {
            report(bug.group(), Reach.BUG, offset);
        } else if (line.startsWith(CPP_THROW)) {
            close();
            open = new Trace(line, Reach.PROCESS, offset);
        } else if (line.contains("panic serving") && handler.find()) {
            report("panic in an HTTP handler: " + handler.group(1), Reach.THREAD, offset);
        } else if (fatal.find()) {
            report(fatal.group(), Reach.PROCESS, offset);
        } else if (rust.matches()) {
            close();
            open =
                    new Trace(
                            line,
                            rust.group(1).equals("main") ? Reach.PROCESS : Reach.THREAD,
                            offset);
        } else if (JAVA_THREAD.matcher(line).matches()) {
            report(line, Reach.THREAD, offset);
        } else if (!inPython && LOGGED.matcher(line).matches()) {
            report(line, isMarked ? Reach.PROCESS : Reach.LOGGED, offset);
        }
    }

    /** Returns whether this line names the cause of the open report, and then passes that on. */
    private boolean continues(Trace trace, String line) {
        if (inPython && !PYTHON_CAUSE.matcher(line).matches()) {
            return false;
        }
        if (trace.words.startsWith(CPP_THROW) && !line.contains("what():")) {
            close();
            return false;
        }
        open = null;
        report(inPython ? line : trace.words + " " + line.strip(), trace.reach, trace.offset);
        inPython = false;
        return true;
    }

    void close() {
        if (open != null) {
            report(open.words, open.reach, open.offset);
        }
        open = null;
        inPython = false;
    }

    private void report(String words, Reach reach, long offset) {
        found.accept(new Trace(cut(words), reach, offset));
    }

    /** Shortens a line of output for a sentence. */
    public static String cut(String line) {
        return line.length() <= WORDS_MAX ? line : line.substring(0, WORDS_MAX) + "…";
    }
}
