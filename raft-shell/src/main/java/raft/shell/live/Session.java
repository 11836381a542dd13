package raft.shell.live;

import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryHeader;
import raft.harness.cluster.Cluster;
import raft.harness.files.FileFormat;
import raft.harness.files.Scrubber;
import raft.harness.files.Secrets;
import raft.harness.files.ShellWords;
import raft.harness.run.Parameters;
import raft.harness.run.RunFolder;
import raft.harness.sim.travel.Decision;
import raft.harness.sim.travel.Journey;
import raft.harness.sim.travel.JourneyFile;
import raft.harness.subject.Subject;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The state that commands of one shell share: the cluster, the folder of recorded runs, and the
 * terminal's width.
 *
 * <p>Commands run one at a time, but events of the cluster come from other threads.
 */
public final class Session implements AutoCloseable {
    /**
     * How the cluster was started.
     *
     * @param command the shell command that starts the same cluster again
     * @param bug id of the planted bug that its nodes have
     * @param program the value of {@code --bin}; null for our own node
     * @param subject what runs in the cluster, if this shell has started it with 'up'
     */
    public record Origin(
            String command,
            @Nullable String bug,
            @Nullable String program,
            @Nullable Subject subject) {
        public Origin(String command, @Nullable String bug, @Nullable String program) {
            this(command, bug, program, null);
        }
    }

    /**
     * A moment of a simulated run, saved by the command 'branch': the run's {@link Decision}s, and
     * the event number at that moment.
     */
    public record Kept(List<Decision> decisions, long event) {
        public Kept {
            decisions = List.copyOf(decisions);
        }
    }

    /** File in the run's folder from which a simulated session can be replayed. */
    public static final String JOURNEY = "journey.json";

    private final Path usualStore;
    private volatile @Nullable Path store;
    private final Map<String, Kept> branches = new TreeMap<>();
    private volatile Consumer<News> announce;
    private volatile @Nullable LiveCluster cluster;
    private volatile boolean interactive;
    private volatile boolean hasKeyboard;
    private @Nullable Origin origin;

    /** The folder of a run that other processes can follow. */
    private @Nullable RunFolder followable;

    private volatile Secrets secrets = new Secrets();

    private final AtomicReference<@Nullable Runnable> onInterrupt = new AtomicReference<>();
    private volatile Runnable showAtOnce = () -> {};
    private volatile @Nullable Terminal terminal;
    private volatile int columns = 80;
    private volatile boolean colour;

    /**
     * @param histories the folder of all runs
     * @param announce receives one line per event of the cluster
     */
    public Session(Path histories, Consumer<News> announce) {
        this.usualStore = histories;
        this.announce = announce;
    }

    public Path histories() {
        return Objects.requireNonNullElse(store, usualStore);
    }

    /** Returns the folder of all runs if the user has named it, otherwise null. */
    public @Nullable Path store() {
        return store;
    }

    public void setStore(Path folder) {
        store = folder;
    }

    /**
     * Returns whether a user types at the prompt. In scripts, the time of a simulated cluster
     * stands still between commands.
     */
    public boolean isInteractive() {
        return interactive;
    }

    public void setInteractive(boolean now) {
        interactive = now;
    }

    /** Returns whether a command may read an answer from standard input. The prompt owns that. */
    public boolean canAsk() {
        return hasKeyboard && !interactive;
    }

    public void setKeyboard(boolean has) {
        hasKeyboard = has;
    }

    /** Returns the terminal's width. */
    public int columns() {
        return columns;
    }

    public void setColumns(int count) {
        // A dumb terminal reports 0.
        columns = count <= 0 ? 80 : Math.max(20, count);
    }

    public boolean isColour() {
        return colour;
    }

    public void setColour(boolean on) {
        colour = on;
    }

    public Consumer<News> announcer() {
        return announce;
    }

    public void setAnnounce(Consumer<News> told) {
        announce = told;
    }

    public void announce(News news) {
        announce.accept(news);
    }

    public void announce(String line) {
        announce(News.plain(line));
    }

    // ---- The cluster ----

    /**
     * Returns the cluster that is up.
     *
     * @throws UsageException if there is none
     */
    public LiveCluster cluster() {
        LiveCluster up = cluster;
        if (up == null) {
            throw new UsageException(
                    "no cluster is up; start one with 'up', or 'up sim' without Docker");
        }
        return up;
    }

    /** Returns the cluster that is up, or null. */
    public @Nullable LiveCluster clusterOrNull() {
        return cluster;
    }

    /** Returns the moments saved by 'branch', by name. */
    public Map<String, Kept> branches() {
        return branches;
    }

    public @Nullable Origin origin() {
        return origin;
    }

    /**
     * Returns the name if the cluster has such a node.
     *
     * @throws UsageException if the node does not exist
     */
    public String node(String name) {
        List<String> nodes = cluster().nodes();
        if (!nodes.contains(name)) {
            throw new UsageException(
                    "there is no node '" + name + "'; the nodes are " + String.join(", ", nodes));
        }
        return name;
    }

    /**
     * Starts a cluster and its recording. Calls {@link #down} first.
     *
     * @param version the version of the lab, for test.json
     * @param kind "docker", "sim" or "bin"
     * @throws IOException if the run's folder cannot be written
     */
    public LiveCluster take(
            String version,
            String kind,
            List<String> nodes,
            long seed,
            Origin began,
            FolderMaker maker)
            throws IOException {
        down();
        RunFolder folder = RunFolder.create(histories(), "shell", seed, Instant.now());
        String run = "s" + Long.toString(System.currentTimeMillis(), 36);
        Subject subject = began.subject();
        folder.save(
                "test.json",
                FileFormat.TEST,
                Parameters.ofSession(
                        new Parameters.Origin(
                                run,
                                kind,
                                subject != null
                                        ? subject.system()
                                        : began.program() == null ? "raft" : "bin",
                                subject == null ? null : subject.choice().image(),
                                began.program(),
                                began.bug(),
                                List.of(),
                                true,
                                new Parameters.Command(
                                        List.of(
                                                ShellWords.LAB,
                                                "shell",
                                                "-f",
                                                folder.path().resolve("session.raft").toString()),
                                        null,
                                        List.of()),
                                List.of(version, "java " + Runtime.version()),
                                subject == null
                                        ? null
                                        : Parameters.Source.here(subject.arguments())),
                        nodes.size(),
                        seed));
        secrets = subject == null ? new Secrets() : subject.choice().nodes().newSecrets();
        LiveCluster taken =
                make(
                        maker,
                        folder.path(),
                        new HistoryHeader(
                                HistoryHeader.SCHEMA, run, "shell", "store", nodes, seed));
        origin = began;
        cluster = taken;
        if (subject != null && !subject.isVirtual()) {
            folder.setRunning(true);
            followable = folder;
        }
        note(began.command());
        return taken;
    }

    private LiveCluster make(FolderMaker maker, Path folder, HistoryHeader header)
            throws IOException {
        try {
            return maker.make(folder, header);
        } catch (IOException | RuntimeException e) {
            scrub(folder);
            // The error may quote a node's last words.
            String words = String.valueOf(e.getMessage());
            if (!secrets.mask(words).equals(words)) {
                throw new IOException(secrets.mask(words), e);
            }
            throw e;
        }
    }

    /** Returns the secrets of the latest cluster. */
    public Secrets secrets() {
        return secrets;
    }

    private void scrub(Path folder) {
        Scrubber.scrub(folder, secrets, line -> announce(News.warning(line)));
    }

    /**
     * Joins a cluster of another process, or plays a run.
     *
     * @param guest gets the folder of this shell's own run
     */
    public LiveCluster follow(
            String version,
            String name,
            String kind,
            List<String> nodes,
            Function<Path, Cluster> guest)
            throws IOException {
        return take(
                version,
                kind,
                nodes,
                0,
                new Origin("attach " + ShellWords.quoted(name), null, null),
                (folder, header) ->
                        new LiveCluster(
                                _ -> guest.apply(folder),
                                folder,
                                header,
                                this::announce,
                                0,
                                false));
    }

    /**
     * Returns whether the workload fits the checker's model "store", which the shell always uses.
     */
    public static boolean canCheck(String workload) {
        return !Workloads.parse(workload).needs().contains(Workload.VERSIONS);
    }

    /** Starts the cluster after the run's folder was created. */
    @FunctionalInterface
    public interface FolderMaker {
        LiveCluster make(Path folder, HistoryHeader header) throws IOException;
    }

    /** Appends a command line to session.raft in the run's folder. */
    public void note(String line) {
        LiveCluster up = cluster;
        if (up == null) {
            return;
        }
        try {
            Path script = up.folder().resolve("session.raft");
            Files.writeString(
                    script,
                    (Files.exists(script) ? "" : FileFormat.SCRIPT.comment() + "\n") + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            announce(News.warning("your commands cannot be recorded: " + e.getMessage()));
        }
    }

    /** Stops the current cluster, if any. A cluster opened with 'attach' keeps running. */
    public void down() {
        LiveCluster up = cluster;
        String bug = origin == null ? null : origin.bug();
        cluster = null;
        origin = null;
        branches.clear();
        if (up != null) {
            keep(up, bug);
            up.close();
            scrub(up.folder());
        }
        RunFolder folder = followable;
        followable = null;
        try {
            if (folder != null) {
                folder.setRunning(false);
            }
        } catch (IOException e) {
            announce(News.warning("the run's folder cannot be written: " + e.getMessage()));
        }
    }

    /** Saves how to repeat a simulated session, for {@code load} and {@code sim replay}. */
    private void keep(LiveCluster up, @Nullable String bug) {
        if (!up.isSimulated()) {
            return;
        }
        try {
            Journey journey = up.travel(travel -> Journey.of(bug, travel));
            JourneyFile.write(up.folder().resolve(JOURNEY), journey);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | UsageException e) {
            announce(News.warning("this session cannot be saved for replay: " + e.getMessage()));
        }
    }

    // ---- Interrupts ----

    /** Sets the action of Ctrl-C. If it is null, Ctrl-C interrupts the command's thread. */
    public void onInterrupt(@Nullable Runnable action) {
        onInterrupt.set(action);
    }

    /** Runs the action of {@link #onInterrupt}. Returns false if there is none. */
    public boolean interrupt() {
        Runnable action = onInterrupt.get();
        if (action != null) {
            action.run();
            return true;
        }
        return false;
    }

    /** Sets the action of {@link #showAtOnce}. */
    public void onShowAtOnce(Runnable action) {
        showAtOnce = action;
    }

    /** Returns the terminal of the prompt, or null if there is no prompt. */
    public @Nullable Terminal terminal() {
        return terminal;
    }

    public void setTerminal(Terminal prompt) {
        terminal = prompt;
    }

    /** Shows the running command's output without buffering. For commands that run until Ctrl-C. */
    public void showAtOnce() {
        showAtOnce.run();
    }

    @Override
    public void close() {
        down();
    }
}
