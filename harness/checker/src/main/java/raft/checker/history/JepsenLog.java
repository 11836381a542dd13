package raft.checker.history;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes Jepsen's log lines. An operation is {@code 0 :invoke :write 3}, with an optional
 * error text at the end. It is alone in its line (history.txt), or follows the name of Jepsen's
 * logger (jepsen.log and the console). A time may come before the process. Other lines are skipped
 * and counted.
 *
 * <p>The analysis at the end of a log lists operations again, without the logger's name. So in a
 * log that has the name, such lines count only if they directly follow an operation, or if another
 * logged operation comes after them.
 *
 * <p>An error can take the place of the value, as in {@code :info :write :timed-out}. If there are
 * many keys, each value is a pair {@code [key value]}.
 */
final class JepsenLog {
    /** An operation must begin this early in its line. That bounds the time for matching. */
    private static final int HEAD_CHARS = 500;

    /**
     * A time before the process: a number or a time of day in brackets, or a time of day with an
     * optional date.
     */
    private static final String STAMP =
            "\\[\\s*+(?:(?<ticks>\\d{1,18}+)|\\d[\\d\\s:.,/TZ+-]*+)\\s*+(?:[nuµm]?s\\s*+)?]\\s*+"
                    + "|(?:\\d{4}-\\d\\d-\\d\\d[T ])?\\d\\d:\\d\\d:\\d\\d\\S*+\\s++";

    /**
     * Matches the logger's name or the start of the line, a time, and the three words after them.
     */
    private static final Pattern HEAD =
            Pattern.compile(
                    "(?:^\\s*+|(?<logger>jepsen\\.[\\w.-]*+)(?::| -)?\\s++)(?:"
                            + STAMP
                            + ")?(?<process>\\S++)\\s++:(?<type>invoke|ok|fail|info)\\s++:?(?<f>\\S++)\\s*+");

    /** Matches a line that was meant as an operation. It is an error unless HEAD matches too. */
    private static final Pattern MEANT =
            Pattern.compile(
                    "(?i)(?:^\\s*+|jepsen\\.(?:util|print)(?::| -)?\\s++)\\d++\\s++"
                            + "(?::?(?:invoke|ok|fail|info)\\b|:\\S*+(?:\\s++:|\\s*+$))"
                            + "|\\s\\d++\\s++:(?:invoke|ok|fail|info)\\s++:");

    /** Matches the line with which Jepsen ends the operations of a test. */
    private static final Pattern END = Pattern.compile("jepsen\\.core(?::| -)?\\s++Run complete");

    /** Some logs end their lines with ":hint N", which says nothing about the outcome. */
    private static final Pattern HINT = Pattern.compile(":hint\\s++-?\\d++\\s*+$");

    private static final Pattern COLOUR = Pattern.compile("\u001b\\[[0-9;]*+m");

    private static final Remarks.Kind OTHER =
            new Remarks.Kind("skipped %s without an operation", "line");
    private static final Remarks.Kind REPEATED =
            new Remarks.Kind("skipped %s in which the analysis repeats operations", "line");

    private record Line(long number, String text) {}

    private final String file;
    private final Remarks remarks;
    private final JepsenEvents events;

    /** Operations without a logger's name that may turn out to be part of the analysis. */
    private final List<Line> doubtful = new ArrayList<>();

    private boolean logged;
    private boolean interrupted;
    private boolean ended;
    private boolean namesJepsen;

    JepsenLog(String file, Remarks remarks, JepsenEvents events) {
        this.file = file;
        this.remarks = remarks;
        this.events = events;
    }

    /** Returns whether the beginning of a file has a line with an operation. */
    static boolean looksLike(String start) {
        return start.lines().anyMatch(line -> head(HEAD, line).find());
    }

    private static Matcher head(Pattern pattern, String line) {
        return pattern.matcher(line).region(0, Math.min(line.length(), HEAD_CHARS));
    }

    void read(HistoryText in) throws IOException {
        long number = 0;
        for (String text = in.line(); text != null; text = in.line()) {
            number++;
            if (text.startsWith(ExportLabel.LOG_PREFIX)) {
                namesJepsen = true;
            } else if (!text.isBlank()) {
                line(new Line(number, plain(text)));
            }
        }
        if (!doubtful.isEmpty()) {
            remarks.count(REPEATED, doubtful.getFirst().number(), doubtful.size());
        }
        if (events.eventCount() == 0) {
            throw new HistoryFormatException(
                    file,
                    1,
                    1,
                    namesJepsen
                            ? "this log of Jepsen has no operations"
                            : "this is not a history; expected JSON or EDN with operations, or"
                                    + " lines of Jepsen such as '0 :invoke :write 3'");
        }
        events.end();
    }

    /**
     * Removes the colours of a console, and the no-break spaces of a web page before the first
     * string.
     */
    private static String plain(String line) {
        String text = line.indexOf('\u001b') < 0 ? line : COLOUR.matcher(line).replaceAll("");
        if (text.indexOf('\u00a0') < 0) {
            return text;
        }
        int string = text.contains("\"") ? text.indexOf('"') : text.length();
        return text.substring(0, string).replace('\u00a0', ' ') + text.substring(string);
    }

    private void line(Line line) throws HistoryFormatException {
        Matcher head = head(HEAD, line.text());
        if (!head.find()) {
            other(line);
        } else if (head.group("logger") != null) {
            if (ended && !head.group("process").startsWith(":nemesis")) {
                throw error(line, "a second test begins here; put each test into its own file");
            }
            for (Line earlier : doubtful) {
                Matcher its = head(HEAD, earlier.text());
                if (its.find()) {
                    operation(earlier, its);
                }
            }
            doubtful.clear();
            logged = true;
            interrupted = false;
            operation(line, head);
        } else if (ended) {
            remarks.count(REPEATED, line.number(), 1);
        } else if (logged && interrupted) {
            doubtful.add(line);
        } else {
            operation(line, head);
        }
    }

    private void other(Line line) throws HistoryFormatException {
        if (!ended && head(MEANT, line.text()).find()) {
            throw error(
                    line,
                    "an operation was expected: process, :invoke|:ok|:fail|:info, function, value;"
                            + " only the name of Jepsen's logger and a time may come before the"
                            + " process");
        }
        ended |= events.eventCount() > 0 && head(END, line.text()).find();
        interrupted = true;
        namesJepsen = namesJepsen || line.text().contains("jepsen.");
        remarks.count(OTHER, line.number(), 1);
    }

    private HistoryFormatException error(Line line, String problem) {
        return new HistoryFormatException(file, line.number(), 1, problem);
    }

    private void operation(Line line, Matcher head) throws HistoryFormatException {
        Matcher hint = HINT.matcher(line.text()).region(head.end(), line.text().length());
        String text = hint.find() ? line.text().substring(0, hint.start()) : line.text();
        var in = new Cursor(file, text, line.number());

        in.moveTo(head.start("process"));
        Value process = Edn.value(in);
        Type type = Type.valueOf(head.group("type").toUpperCase(Locale.ROOT));
        boolean hasResult =
                !JepsenEvents.isNemesis(process) && (type == Type.INVOKE || type == Type.OK);
        int from = head.end();
        in.moveTo(from);
        Value value = hasResult ? value(in) : valueOrNull(in);
        Value asked = events.asked(process);
        boolean isError =
                value == null
                        || (!hasResult
                                && asked != null
                                && !value.equals(asked)
                                && (value instanceof Value.Text || text.startsWith("[:", from)));
        String rest = text.substring(isError ? from : in.position()).strip();
        if (type == Type.INVOKE && hasResult && !rest.isEmpty()) {
            throw in.error("text follows the value; write a key and a value as [key value]");
        }
        if (head.group("ticks") != null && !JepsenEvents.isNemesis(process)) {
            events.stamp(in, head.start("ticks"), Long.parseLong(head.group("ticks")));
        }
        events.add(
                in,
                head.start("process"),
                new JepsenEvents.Raw(
                        type,
                        process,
                        head.group("f"),
                        Value.NIL,
                        isError ? null : value,
                        rest.isEmpty() ? null : rest.substring(rest.startsWith(":") ? 1 : 0),
                        null,
                        null,
                        false));
    }

    private static Value value(Cursor in) throws HistoryFormatException {
        return in.atEnd() ? Value.NIL : Edn.value(in);
    }

    /** Reads a value that no verdict depends on. Jepsen prints errors without quotes. */
    private static @Nullable Value valueOrNull(Cursor in) {
        try {
            return value(in);
        } catch (HistoryFormatException e) {
            return null;
        }
    }

    /** Writes no keys, so they must be in the values already. */
    static String write(History history) {
        var out = new StringBuilder();
        for (HistoryEvent event : history.events()) {
            if (event.isImplied()) {
                continue; // A line cannot mark an invocation, so the reader must add it again.
            }
            boolean nemesis = event.process() == HistoryEvent.NEMESIS;
            out.append("INFO  jepsen.util - ")
                    .append(nemesis ? ":nemesis" : Long.toString(event.process()))
                    .append("\t:")
                    .append(event.type().name().toLowerCase(Locale.ROOT))
                    .append("\t:")
                    .append(event.f())
                    .append('\t');
            if (!nemesis && event.error() != null && !event.isFinal() && !event.refusedCas()) {
                out.append(':').append(event.error().replaceAll("[^A-Za-z0-9_.-]+", "-"));
            } else {
                Edn.write(out, event.value());
                out.append(event.refusedCas() ? "\t:" + HistoryEvent.COMPARE_FAILED : "");
            }
            out.append('\n');
        }
        return out.toString();
    }
}
