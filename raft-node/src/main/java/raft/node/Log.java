package raft.node;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Writes one line per event: UTC time, level, node, text. Lines are not buffered, so even the last
 * ones of a killed process are written.
 */
public final class Log {
    /** How important a line is. */
    public enum Level {
        INFO,
        WARN,
        ERROR
    }

    /** Receives lines without their time and node. */
    @FunctionalInterface
    public interface Lines {
        void add(Level level, String text);
    }

    private final Lines lines;

    public Log(Lines lines) {
        this.lines = lines;
    }

    /** Creates a log that writes to a stream. */
    public Log(OutputStream out, NodeClock clock, String node) {
        this((level, text) -> write(out, clock.utcMillis(), level, node, text));
    }

    public void info(String text) {
        lines.add(Level.INFO, oneLine(text));
    }

    public void warn(String text) {
        lines.add(Level.WARN, oneLine(text));
    }

    public void error(String text) {
        lines.add(Level.ERROR, oneLine(text));
    }

    /** Logs an error, followed by the stack trace. */
    public void error(String text, Throwable cause) {
        StringWriter trace = new StringWriter();
        cause.printStackTrace(new PrintWriter(trace));
        lines.add(Level.ERROR, text + "\n" + trace.toString().stripTrailing());
    }

    /**
     * Removes line breaks. A text may contain data from other machines, which must not look like
     * separate log lines.
     */
    private static String oneLine(String text) {
        return text.replace('\n', ' ').replace('\r', ' ');
    }

    private static void write(
            OutputStream out, long utcMillis, Level level, String node, String text) {
        String padded = level == Level.ERROR ? "ERROR" : level + " ";
        String line = utc(utcMillis) + " " + padded + " " + node + " " + text + "\n";
        synchronized (out) {
            try {
                out.write(line.getBytes(StandardCharsets.UTF_8));
                out.flush();
            } catch (IOException e) {
                // The error cannot be reported anywhere, and the node can run without logging.
            }
        }
    }

    /**
     * Formats a time as ISO 8601 with milliseconds. The JDK's formatter would cost start-up time
     * and memory.
     */
    static String utc(long millis) {
        LocalDateTime t =
                LocalDateTime.ofEpochSecond(
                        Math.floorDiv(millis, 1000L),
                        Math.floorMod(millis, 1000) * 1_000_000,
                        ZoneOffset.UTC);
        StringBuilder s = new StringBuilder(24);
        s.append(t.getYear());
        two(s.append('-'), t.getMonthValue());
        two(s.append('-'), t.getDayOfMonth());
        two(s.append('T'), t.getHour());
        two(s.append(':'), t.getMinute());
        two(s.append(':'), t.getSecond());
        int milli = t.getNano() / 1_000_000;
        s.append('.').append(milli / 100);
        two(s, milli % 100);
        return s.append('Z').toString();
    }

    private static void two(StringBuilder s, int number) {
        s.append((char) ('0' + number / 10)).append((char) ('0' + number % 10));
    }
}
