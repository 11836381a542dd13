package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the messages that a program prints. */
public final class MessageReader {
    /** Maximum length of a line. The reader gives up on a longer one, because it may never end. */
    private static final int LINE_BYTES_MAX = 16 << 20;

    private static final Pattern START = Pattern.compile("\\{\"(src|dest|body)\"");

    private final InputStream in;
    private final byte[] buffer = new byte[64 << 10];
    private int from;
    private int to;

    /** Whether the reader waits for the rest of a line. Another thread may read this. */
    private volatile boolean isInLine;

    /** Messages of the current line that were not returned yet. */
    private final ArrayDeque<Message> more = new ArrayDeque<>();

    /** Takes the lines that are no messages. Null if such a line is an error. */
    private @Nullable Consumer<String> log;

    private boolean isGreeted;

    MessageReader(InputStream in) {
        this.in = in;
    }

    /**
     * Sends other lines to a log, because a client's libraries may print. That ends with the first
     * message, unless this comes from a kit, whose own messages are always right.
     */
    void divertTo(Consumer<String> otherLines) {
        log = otherLines;
    }

    /** Returns a clause for the message about a missing answer, or "". */
    public String unfinishedLine() {
        return isInLine
                ? ": it printed a message without a newline; end each message with one"
                : "";
    }

    /** Returns the next message, or null at the end of the output. */
    public @Nullable Message next() throws IOException, Message.NotAMessageException {
        while (more.isEmpty()) {
            String line = line();
            if (line == null) {
                return null;
            }
            more.addAll(messages(line));
        }
        Message message = more.removeFirst();
        if (!isGreeted && !message.body().path("kit").asBoolean(false)) {
            log = null;
        }
        isGreeted = true;
        return message;
    }

    private List<Message> messages(String line) throws Message.NotAMessageException {
        try {
            return Message.read(line);
        } catch (Message.NotAMessageException e) {
            Consumer<String> other = log;
            // A library may have printed the start of this line.
            Matcher start = START.matcher(line);
            int at = start.find() ? start.start() : 0;
            if (other == null || (at == 0 && line.contains("init_ok"))) {
                throw e;
            }
            other.accept(at == 0 ? line : line.substring(0, at));
            return at == 0 ? List.of() : messages(line.substring(at));
        }
    }

    /**
     * Returns the next line without its line break, or null at the end of the output.
     *
     * <p>An incomplete last line is dropped: the program was killed while it wrote the line.
     */
    private @Nullable String line() throws IOException, Message.NotAMessageException {
        ByteArrayOutputStream begun = null;
        while (true) {
            for (int i = from; i < to; i++) {
                if (buffer[i] == '\n') {
                    String line = text(begun, i - from);
                    from = i + 1;
                    return line;
                }
            }
            if (to > from) {
                begun = begun == null ? new ByteArrayOutputStream() : begun;
                begun.write(buffer, from, to - from);
                if (begun.size() > LINE_BYTES_MAX) {
                    throw new Message.NotAMessageException(
                            begun.toString(StandardCharsets.UTF_8), "longer than 16 MB");
                }
            }
            from = 0;
            isInLine = begun != null;
            to = Math.max(0, in.read(buffer));
            isInLine = false;
            if (to == 0) {
                return null;
            }
        }
    }

    private String text(@Nullable ByteArrayOutputStream begun, int more) {
        if (begun == null) {
            return new String(buffer, from, more, StandardCharsets.UTF_8);
        }
        begun.write(buffer, from, more);
        return begun.toString(StandardCharsets.UTF_8);
    }
}
