package raft.shell.repl;

import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.LineReaderImpl;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.utils.AttributedString;
import org.jline.utils.AttributedStringBuilder;
import org.jline.utils.AttributedStyle;
import org.jline.utils.InfoCmp;
import org.jline.utils.Status;
import org.jline.widget.AutosuggestionWidgets;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.checker.history.RunTime;
import raft.harness.cluster.NodeStatus;
import raft.shell.command.SafeOutput;
import raft.shell.live.LiveCluster;
import raft.shell.live.News;
import raft.shell.live.RecordedFault;
import raft.shell.live.Session;
import raft.shell.live.Tally;
import raft.shell.view.Paint;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The prompt: reads a line, runs it, and repeats.
 *
 * <p>The cluster's events appear above the input line, and its status below. Ctrl-C ends the
 * running command or clears the line. Ctrl-D and {@code exit} leave the shell.
 */
public final class Repl {
    private static final long STATUS_EVERY_MILLIS = 250;

    /** Rows of the terminal for the prompt and the status line. */
    private static final int OWN_ROWS = 2;

    private final Terminal terminal;
    private final Session session;
    private final Function<String, CommandLine> tree;
    private final Map<String, Supplier<List<String>>> names;
    private final @Nullable Path historyFile;
    private final boolean dumb;
    private Supplier<List<String>> news = List::of;
    private @Nullable Consumer<String> pager;
    private volatile @Nullable Thread running;
    private volatile boolean ended;

    /** Whether the user pressed Ctrl-C during a command. The echoed ^C then needs a newline. */
    private volatile boolean interrupted;

    /** Receives the output of commands. While a command runs, the cluster's events go here too. */
    private volatile PrintWriter answers;

    /**
     * @param tree takes the first word of a line and creates the command tree that can run the
     *     line; for "", it creates the tree of all commands
     * @param names maps the label of an argument, such as "NODE", to the values that Tab offers
     * @param historyFile keeps the typed lines for later sessions; null to forget them
     */
    public Repl(
            Terminal terminal,
            Session session,
            Function<String, CommandLine> tree,
            Map<String, Supplier<List<String>>> names,
            @Nullable Path historyFile) {
        this.terminal = terminal;
        this.session = session;
        this.tree = tree;
        this.names = names;
        this.historyFile = historyFile;
        this.answers = terminal.writer();
        this.dumb = terminal.getType().startsWith(Terminal.TYPE_DUMB);
    }

    /**
     * Sets lines to print once, after the shell has started.
     *
     * @param lines is called in the background, so it may be slow
     */
    public Repl telling(Supplier<List<String>> lines) {
        news = lines;
        return this;
    }

    /** Sets the pager for output that is longer than the screen. */
    public Repl paging(Consumer<String> longOutput) {
        pager = longOutput;
        return this;
    }

    /** Runs until the user leaves. Returns the exit status of the last command. */
    public int run() {
        PrintWriter out = terminal.writer();
        CommandOutput output =
                dumb
                        ? null
                        : new CommandOutput(
                                out,
                                pager,
                                () -> TerminalSize.rows(terminal.getSize().getRows()) - OWN_ROWS);
        PrintWriter errors = out;
        if (output != null) {
            answers = new PrintWriter(output);
            errors = new PrintWriter(output.errors());
            session.onShowAtOnce(() -> release(output));
        }
        Engine engine =
                new Engine(
                        tree,
                        session,
                        SafeOutput.of(answers, true, false),
                        SafeOutput.of(errors, true, false));
        LineReader reader = reader(out);
        session.setInteractive(true);
        session.setAnnounce(line -> printAbove(reader, line));
        SignalHandler before = terminal.handle(Signal.INT, signal -> interrupt());
        if (!dumb) {
            // Creating the status line moves the cursor, so it must not happen while this thread
            // prints.
            Status bottom = Status.getStatus(terminal);
            if (bottom != null) {
                // The first update scrolls the screen, so do it before printing the welcome
                // message.
                bottom.update(List.of(statusLine()));
                Thread.ofPlatform().daemon().name("status-line").start(() -> tick(reader, bottom));
            }
        }
        int status = 0;
        fit();
        if (!dumb) {
            // Erase what the user has typed ahead, because the prompt prints that text again.
            out.print(CommandOutput.ERASE_LINE);
        }
        out.println(welcome());
        Thread.ofPlatform()
                .daemon()
                .name("news")
                .start(() -> news.get().forEach(session::announce));
        try {
            while (!engine.isLeaving()) {
                // JLine misses a resize while a command runs. Update the size here, so that JLine
                // does not draw over the output.
                Status.getExistingStatus(terminal).ifPresent(Status::resize);
                String line;
                try {
                    line = reader.readLine(prompt());
                } catch (UserInterruptException e) {
                    continue;
                } catch (EndOfFileException e) {
                    break;
                }
                // The user may have resized the terminal while typing.
                fit();
                if (line.strip().equals("clear")) {
                    terminal.puts(InfoCmp.Capability.clear_screen);
                    Status.getExistingStatus(terminal).ifPresent(Status::reset);
                } else {
                    status = execute(engine, line, output);
                }
            }
        } finally {
            ended = true;
            terminal.handle(Signal.INT, before);
            Status.getExistingStatus(terminal).ifPresent(Status::hide);
            session.setAnnounce(line -> {
                out.println(line.words());
                out.flush();
            });
        }
        return status;
    }

    private static void release(CommandOutput output) {
        try {
            output.release();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int execute(Engine engine, String typed, @Nullable CommandOutput output) {
        running = Thread.currentThread();
        try {
            if (output != null && !typed.isBlank()) {
                output.begin(typed.strip().split("\\s+", 2)[0]);
            }
            // Pasted text can have several lines. Each is a command and is printed before its
            // answer.
            List<String> lines = typed.strip().lines().toList();
            return engine.script(lines, false, lines.size() > 1);
        } finally {
            running = null;
            // An interrupt that came too late for the command must not end the prompt.
            boolean late = Thread.interrupted();
            assert late || !Thread.currentThread().isInterrupted();
            if (output != null) {
                try {
                    output.end();
                } catch (IOException e) {
                    // The next readLine reports that the terminal is gone.
                    assert !ended;
                }
            }
            if (interrupted) {
                interrupted = false;
                terminal.writer().println();
            }
        }
    }

    private void interrupt() {
        Thread command = running;
        if (command == null) {
            return;
        }
        interrupted = true;
        if (!session.interrupt()) {
            command.interrupt();
        }
    }

    private LineReader reader(PrintWriter out) {
        CommandLine readOnly = tree.apply("");
        LineReaderBuilder builder =
                LineReaderBuilder.builder()
                        .terminal(terminal)
                        .appName("raft")
                        .parser(new WordParser())
                        .completer(new Completions(readOnly, names))
                        .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                        .option(LineReader.Option.INSERT_TAB, false)
                        .option(LineReader.Option.HISTORY_IGNORE_SPACE, true)
                        .variable(LineReader.SECONDARY_PROMPT_PATTERN, "%P … ")
                        .variable(LineReader.LIST_MAX, 100);
        if (session.isColour()) {
            builder.highlighter(new LinePaint(readOnly, names.getOrDefault("NODE", List::of)));
        }
        Path file = usableHistory(out);
        if (file != null) {
            builder.variable(LineReader.HISTORY_FILE, file);
        }
        LineReader reader = builder.build();
        if (session.isColour()) {
            // Without colours, suggestions would look like typed text.
            new AutosuggestionWidgets(reader).enable();
        }
        return reader;
    }

    /**
     * Returns the file that keeps the typed lines. Warns and returns null if it is not writable.
     */
    private @Nullable Path usableHistory(PrintWriter out) {
        Path file = historyFile;
        if (file == null) {
            return null;
        }
        try {
            Path folder = file.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            if (Files.exists(file) ? !Files.isWritable(file) : !Files.isWritable(folder)) {
                throw new IOException("not writable");
            }
            return file;
        } catch (IOException e) {
            out.println(
                    "raft: your commands are not saved for later sessions, because "
                            + file
                            + " is not writable; set RAFT_SHELL_HISTORY to another file");
            return null;
        }
    }

    private void fit() {
        session.setColumns(terminal.getSize().getColumns());
    }

    private String welcome() {
        return String.join(
                "\n",
                TextLines.wrap(
                        "",
                        "Raft shell: 'up' starts a cluster, 'tour' is a guided tour, 'help' lists"
                                + " verbs",
                        session.columns()));
    }

    /** Returns the prompt: the leader and its term. */
    String prompt() {
        LiveCluster up = session.clusterOrNull();
        if (up == null) {
            return "raft> ";
        }
        NodeStatus leader = up.leader();
        AttributedStringBuilder prompt = new AttributedStringBuilder();
        if (leader == null) {
            prompt.styled(AttributedStyle.DEFAULT.foreground(AttributedStyle.RED), "no leader");
        } else {
            prompt.styled(AttributedStyle.DEFAULT.foreground(AttributedStyle.GREEN), leader.node());
            prompt.append(" t" + leader.term());
        }
        prompt.append("> ");
        return session.isColour() ? prompt.toAnsi(terminal) : prompt.toString();
    }

    // ---- Events and the status line ----

    private void printAbove(LineReader reader, News line) {
        Paint paint = Paint.of(session.isColour());
        String painted =
                switch (line.topic()) {
                    case NEW_LEADER -> paint.role("leader", line.words());
                    case ELECTION -> paint.role("candidate", line.words());
                    case RIVALS -> paint.unsure(line.words());
                    case OUTAGE, BROKEN_RULE -> paint.bad(line.words());
                    case VERDICT -> line.words();
                    case WARNING, OTHER -> paint.dim(line.words());
                };
        if (ended) {
            return;
        }
        if (reader.isReading()) {
            reader.printAbove(AttributedString.fromAnsi(painted));
        } else {
            PrintWriter between = answers;
            between.println(painted);
            between.flush();
        }
    }

    private void tick(LineReader reader, Status status) {
        // The reader draws the status line between keystrokes, so it never mixes with typed text.
        reader.getWidgets()
                .put(
                        "raft-status",
                        () -> {
                            status.update(List.of(statusLine()));
                            if (reader instanceof LineReaderImpl line) {
                                line.setPrompt(prompt());
                                reader.callWidget(LineReader.REDISPLAY);
                            }
                            return true;
                        });
        String shown = "";
        while (!ended) {
            try {
                Thread.sleep(STATUS_EVERY_MILLIS);
                if (!reader.isReading()) {
                    // The running command may have erased the status line.
                    shown = "";
                    continue;
                }
                String now = prompt() + statusLine() + terminal.getSize().getColumns();
                if (!now.equals(shown)) {
                    reader.callWidget("raft-status");
                    shown = now;
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                // The user pressed Enter at this moment; draw the status line next time.
                shown = "";
            }
        }
    }

    /** Returns the status line, as wide as the terminal. */
    AttributedString statusLine() {
        LiveCluster up = session.clusterOrNull();
        String text = up == null ? " no cluster is up" : words(up);
        int width = TerminalSize.columns(terminal.getSize().getColumns());
        String fitted = text.length() <= width - 1 ? text : text.substring(0, width - 2) + "…";
        return new AttributedString(
                fitted + " ".repeat(Math.max(0, width - 1 - fitted.length())),
                session.isColour() ? AttributedStyle.DEFAULT.inverse() : AttributedStyle.DEFAULT);
    }

    private static String words(LiveCluster up) {
        NodeStatus leader = up.leader();
        StringBuilder text = new StringBuilder(" ");
        text.append(up.kind());
        if (up.isSimulated()) {
            text.append(" ").append(RunTime.millis(up.seenNanos()));
            text.append(
                    up.speed() == 0
                            ? " (stopped)"
                            : up.speed() == 1
                                    ? ""
                                    : String.format(Locale.ROOT, " (× %s)", up.speed()));
        }
        text.append(
                leader == null
                        ? " | no leader"
                        : " | " + leader.node() + " is leader in term " + leader.term());
        long silent = up.latest().stream().filter(node -> !node.reachable()).count();
        if (silent > 0) {
            text.append(" | silent nodes: ").append(silent);
        }
        List<String> faults = up.activeFaults().stream().map(RecordedFault::words).toList();
        text.append(" | ")
                .append(faults.isEmpty() ? "no active faults" : String.join(", ", faults));
        Tally tally = up.tally();
        if (tally != null) {
            text.append(" | ").append(tally.workload()).append(": ").append(tally.words());
        }
        return text.toString();
    }
}
