package raft.shell.watch;

import org.jline.keymap.BindingReader;
import org.jline.keymap.KeyMap;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;
import org.jline.utils.NonBlockingReader;
import org.jline.utils.Status;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.shell.command.ShutdownHook;
import raft.shell.live.LiveCluster;
import raft.shell.live.News;
import raft.shell.live.Session;
import raft.shell.repl.Engine;
import raft.shell.view.Paint;
import raft.shell.view.TerminalSize;
import raft.shell.watch.Snapshot.State;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The loop of {@code watch}: draws the cluster and reads the keyboard.
 *
 * <p>Keys run the shell's verbs. A verb can take seconds, for example until a fault is proven, and
 * reading the log of a hanging node is slow. So one thread runs verbs, another reads the cluster,
 * and this loop never waits for them.
 */
public final class Watch {
    private static final long FRAME_MILLIS = 80;
    private static final long READ_EVERY_MILLIS = 200;

    /** Simulated seconds per real second. At full speed, messages would be too fast to see. */
    private static final double SLOW = 0.1;

    static final double[] SPEEDS = {0.01, 0.03, SLOW, 0.3, 1, 3, 10};

    private static final List<String> HELP =
            List.of(
                    "p and k act on the chosen node, or on the leader if none is chosen.",
                    "",
                    "  p        partition: cut the node off from all others",
                    "  k        kill the node",
                    "  h        heal all faults and start killed nodes",
                    "  w        why: explain a violation, or the role of the chosen node",
                    "  ↑ ↓      choose a node",
                    "  q        quit; the cluster keeps running",
                    "",
                    "Simulated clusters and recorded runs:",
                    "  space    pause or resume time (other clusters: freeze the screen)",
                    "  → ←      one event forwards or back (a real-time run: one second)",
                    "  m        list the pending messages of the chosen node, or of all nodes",
                    "  + -      faster or slower",
                    "  v        go to the first violation; then w explains it",
                    "",
                    "Nodes      ★ leader   ☆ old leader   ✗ dead   ‖ paused   ? no answer",
                    "Links      · open   x cut   ~ loses or delays packets   » carries a message",
                    "Log        █ committed   ░ not known to be committed   · compacted",
                    "           each term begins with its number and a new colour");

    enum Key {
        PARTITION,
        KILL,
        HEAL,
        WHY,
        VIOLATION,
        MESSAGES,
        SPACE,
        FORWARD,
        BACK,
        UP,
        DOWN,
        FASTER,
        SLOWER,
        HELP,
        QUIT,
        OTHER
    }

    private final Terminal terminal;
    private final Session session;
    private final Function<String, CommandLine> tree;
    private final LiveCluster up;
    private final Reader reader;
    private final @Nullable Playback playback;
    private final ExecutorService verbs =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("watch-verbs").factory());

    private volatile @Nullable Snapshot latest;
    private volatile @Nullable RuntimeException failure;
    private volatile View view = View.START;

    /** Number of running and queued verbs. */
    private final AtomicInteger pending = new AtomicInteger();

    private volatile boolean ended;
    private boolean frozen;
    private double speed = SLOW;

    /**
     * @param session the session whose cluster is shown
     * @param tree creates the parser for a command, given the command's first word
     */
    public Watch(Terminal terminal, Session session, Function<String, CommandLine> tree)
            throws InterruptedException {
        this.terminal = terminal;
        this.session = session;
        this.tree = tree;
        up = session.cluster();
        reader = new Reader(up);
        playback = Playback.of(up);
    }

    /** Shows the cluster until the user quits, and restores the terminal in any case. */
    public void run() throws InterruptedException, IOException {
        double speedBefore = up.speed();
        if (up.isSimulated() && (speedBefore > SLOW || (up.isLoaded() && up.seenNanos() == 0))) {
            up.setSpeed(SLOW);
        }
        // Mute the shell's background messages, because they would garble the screen.
        Consumer<News> announce = session.announcer();
        session.setAnnounce(line -> {});
        // Hide the status line, which occupies the last row. The prompt restores it later.
        Status.getExistingStatus(terminal).ifPresent(Status::hide);
        Attributes cooked = terminal.enterRawMode();
        SignalHandler interrupt = terminal.handle(Signal.INT, signal -> ended = true);
        terminal.puts(Capability.enter_ca_mode);
        terminal.puts(Capability.cursor_invisible);
        Thread restoring = new Thread(() -> restore(cooked), "restore-terminal");
        Runtime.getRuntime().addShutdownHook(restoring);
        Thread reading = Thread.ofPlatform().daemon().name("watch-reader").start(this::read);
        try {
            loop();
        } finally {
            ended = true;
            reading.interrupt();
            verbs.shutdownNow();
            ShutdownHook.remove(restoring);
            restore(cooked);
            terminal.handle(Signal.INT, interrupt);
            session.setAnnounce(announce);
            if (up.isSimulated()) {
                up.setSpeed(speedBefore);
            }
        }
    }

    private void restore(Attributes cooked) {
        // Clear the screen, or tmux keeps parts of it in its scrollback after a resize.
        terminal.puts(Capability.clear_screen);
        terminal.puts(Capability.cursor_normal);
        terminal.puts(Capability.exit_ca_mode);
        terminal.flush();
        terminal.setAttributes(cooked);
    }

    private void read() {
        try {
            boolean gone = false;
            while (!ended) {
                Snapshot next = reader.read();
                boolean silent =
                        next.foreign()
                                && playback == null
                                && next.nodes().stream()
                                        .allMatch(node -> node.state() == State.SILENT);
                if (!silent || latest == null) {
                    latest = next;
                } else if (!gone) {
                    view = view.withAnswer("no node answers any more; the test has probably ended");
                }
                gone = silent;
                Thread.sleep(up.isSimulated() ? FRAME_MILLIS : READ_EVERY_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            failure = new IllegalStateException("the history of the test is unreadable: " + e, e);
        } catch (RuntimeException e) {
            failure = e;
        }
    }

    private void loop() throws IOException {
        Display display = new Display(terminal, true);
        BindingReader keys = new BindingReader(terminal.reader());
        KeyMap<Key> map = keyMap();
        Size before = null;
        Snapshot shown = null;
        while (!ended) {
            RuntimeException failed = failure;
            if (failed != null) {
                throw failed;
            }
            Size size = TerminalSize.ofScreen(terminal.getSize());
            if (!size.equals(before)) {
                before = size;
                session.setColumns(TerminalSize.columns(size.getColumns()) - 2);
                display.resize(size);
                display.clear();
            }
            shown = frozen ? shown : latest;
            if (shown != null) {
                display.update(
                        Screen.lines(
                                shown,
                                view,
                                size.getColumns(),
                                size.getRows(),
                                Paint.of(session.isColour())),
                        -1);
            }
            int next = keys.peekCharacter(FRAME_MILLIS);
            if (next == NonBlockingReader.EOF) {
                return;
            }
            if (next != NonBlockingReader.READ_EXPIRED) {
                Key key = keys.readBinding(map);
                if (key == Key.QUIT || key == null) {
                    return;
                }
                press(key);
            }
        }
    }

    private static KeyMap<Key> keyMap() {
        KeyMap<Key> map = new KeyMap<>();
        map.setNomatch(Key.OTHER);
        map.setUnicode(Key.OTHER);
        map.bind(Key.PARTITION, "p");
        map.bind(Key.KILL, "k");
        map.bind(Key.HEAL, "h");
        map.bind(Key.WHY, "w");
        map.bind(Key.VIOLATION, "v");
        map.bind(Key.MESSAGES, "m");
        map.bind(Key.SPACE, " ");
        map.bind(Key.HELP, "?");
        map.bind(Key.FASTER, "+", "=");
        map.bind(Key.SLOWER, "-");
        map.bind(Key.QUIT, "q", KeyMap.ctrl('D'));
        map.bind(Key.UP, "\033[A", "\033OA");
        map.bind(Key.DOWN, "\033[B", "\033OB");
        map.bind(Key.FORWARD, "\033[C", "\033OC");
        map.bind(Key.BACK, "\033[D", "\033OD");
        return map;
    }

    private void press(Key key) {
        if (!view.panel().isEmpty()) {
            view = view.withAnswer("");
            return;
        }
        if (playback != null && playback.press(key)) {
            view = playback.answer(view);
            return;
        }
        Snapshot seen = latest;
        if (seen != null
                && seen.foreign()
                && Set.of(Key.PARTITION, Key.KILL, Key.HEAL, Key.WHY).contains(key)) {
            view =
                    view.withAnswer(
                            "only the process that started this cluster can inject faults or run"
                                    + " 'why'");
            return;
        }
        String chosen = view.chosen();
        String node = chosen == null ? "leader" : chosen;
        switch (key) {
            case PARTITION -> run("partition " + node, false);
            case KILL -> run("kill " + node, false);
            case HEAL -> run("heal", false);
            case WHY -> run(chosen == null ? "why" : "why " + chosen + ".role", true);
            case VIOLATION -> run("goto violation", false);
            case MESSAGES -> run(chosen == null ? "pending" : "pending " + chosen, true);
            case SPACE -> pause();
            case FORWARD, BACK -> {
                // Do not queue steps, or they would continue after the user releases the key.
                if (pending.get() == 0) {
                    run(key == Key.FORWARD ? "step" : "back", false);
                }
            }
            case FASTER -> scale(1);
            case SLOWER -> scale(-1);
            case UP -> choose(-1);
            case DOWN -> choose(1);
            case HELP -> view = view.withPanel(HELP);
            case QUIT, OTHER -> {}
        }
    }

    private void pause() {
        if (up.isSimulated()) {
            run("speed " + (up.speed() == 0 ? speed : 0), false);
        } else {
            frozen = !frozen;
            view = view.withAnswer(frozen ? "the screen is frozen; press space to continue" : "");
        }
    }

    private void scale(int steps) {
        int at = 0;
        while (at < SPEEDS.length - 1 && SPEEDS[at] < speed) {
            at++;
        }
        speed = SPEEDS[Math.clamp(at + steps, 0, SPEEDS.length - 1)];
        run("speed " + speed, false);
    }

    /** Chooses the previous or next node. Past either end of the list, no node is chosen. */
    private void choose(int step) {
        List<String> nodes = up.nodes();
        String chosen = view.chosen();
        int at = chosen == null ? (step > 0 ? -1 : nodes.size()) : nodes.indexOf(chosen);
        int next = at + step;
        view = view.withChosen(next < 0 || next >= nodes.size() ? null : nodes.get(next));
    }

    /**
     * Runs a verb after those that the user has already asked for.
     *
     * @param whole whether to show the whole answer, not only its first line
     */
    private void run(String line, boolean whole) {
        int before = pending.getAndIncrement();
        assert before >= 0;
        view = view.withAnswer(line + " …");
        verbs.execute(() -> {
            StringWriter said = new StringWriter();
            PrintWriter out = new PrintWriter(said);
            int status = new Engine(tree, session, out, out).line(line);
            // 'step' wraps its output, but only one line is shown. So join the lines.
            String text =
                    line.equals("step")
                            ? said.toString().replaceAll("\n  (?! )", " ")
                            : said.toString();
            // Hide the answer of 'speed', because the title shows the speed.
            List<String> lines =
                    line.startsWith("speed ") && status == 0 ? List.of() : text.lines().toList();
            view =
                    whole && lines.size() > 1
                            ? view.withPanel(lines)
                            : view.withAnswer(lines.isEmpty() ? "" : lines.getFirst());
            int left = pending.decrementAndGet();
            assert left >= 0;
        });
    }
}
