package raft.shell.live;

import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryHeader;
import raft.harness.cluster.Cluster;
import raft.harness.cluster.ClusterKind;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.run.SessionWaivers;
import raft.harness.subject.Subject;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.subject.follow.Playhead;
import raft.harness.subject.follow.RunningRun;
import raft.harness.support.files.FileTools;
import raft.harness.support.files.Secrets;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;
import raft.shell.view.TerminalSize;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
     * @param waivers what its nodes do not promise
     */
    public record Origin(
            String command,
            @Nullable String bug,
            @Nullable String program,
            @Nullable Subject subject,
            SessionWaivers waivers) {}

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
    public static final String JOURNEY = RepeatCommand.JOURNEY;

    private final Path usualStore;
    private volatile @Nullable Path store;
    private final Map<String, Kept> branches = new TreeMap<>();
    private final CommandRecord record = new CommandRecord();
    private volatile Consumer<News> announce;
    private volatile @Nullable LiveCluster cluster;
    private volatile boolean interactive;
    private volatile boolean hasKeyboard;
    private @Nullable Origin origin;

    private volatile @Nullable SessionFolder folder;
    private boolean judges = true;

    /** The latest cluster that a tour has used. */
    private volatile @Nullable LiveCluster lesson;

    private volatile Secrets secrets = new Secrets();

    private final AtomicReference<@Nullable Runnable> onInterrupt = new AtomicReference<>();
    private volatile Runnable showAtOnce = () -> {};
    private volatile @Nullable Terminal terminal;
    private volatile int columns = TerminalSize.USUAL_COLUMNS;
    private volatile boolean colour;

    /**
     * @param histories the folder of all runs
     * @param announce receives one line per event of the cluster
     */
    public Session(Path histories, Consumer<News> announce) {
        this.usualStore = histories;
        this.announce = announce;
    }

    /** Returns a session whose folder will be deleted, so that its clusters need no verdict. */
    public static Session temporary(Path folder) {
        Session session = new Session(folder, _ -> {});
        session.judges = false;
        return session;
    }

    /** Returns what the verdicts of its clusters say against the status 0. */
    public CommandRecord record() {
        return record;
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
        columns = TerminalSize.columns(count);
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

    /**
     * Keeps the verdict of the present cluster out of the exit status, because a tour breaks it on
     * purpose.
     */
    public void markAsLesson() {
        lesson = cluster;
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
     * Starts a cluster and its recording. It replaces the current cluster, and says so.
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
        return take(histories(), version, kind, nodes, seed, began, maker);
    }

    private LiveCluster take(
            Path root,
            String version,
            String kind,
            List<String> nodes,
            long seed,
            Origin began,
            FolderMaker maker)
            throws IOException {
        announceEnd(end(true));
        SessionFolder files =
                new SessionFolder(
                        root,
                        version,
                        kind,
                        nodes.size(),
                        seed,
                        began,
                        problem -> announce(News.warning(problem)));
        secrets = files.secrets();
        var header =
                new HistoryHeader(
                        HistoryHeader.SCHEMA,
                        files.runId(),
                        ClientNames.SESSION,
                        "store",
                        nodes,
                        seed);
        LiveCluster taken = make(maker, files, header);
        files.setRunning(true);
        files.note(began.command());
        synchronized (this) {
            origin = began;
            folder = files;
            cluster = taken;
        }
        return taken;
    }

    private LiveCluster make(FolderMaker maker, SessionFolder files, HistoryHeader header)
            throws IOException {
        try {
            return maker.make(files.path(), header);
        } catch (IOException | RuntimeException e) {
            // The error may quote a node's last words.
            String words = String.valueOf(e.getMessage());
            var _ = files.saveFailure("the cluster did not start: " + words);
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

    /**
     * Joins a cluster of another process.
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
                new Origin(
                        "attach " + ShellWords.quoted(name), null, null, null, SessionWaivers.NONE),
                (path, header) ->
                        new LiveCluster(
                                _ -> guest.apply(path), path, header, this::announce, 0, false));
    }

    /** Plays a run that has ended from its files. */
    public FollowedCluster play(String version, Path run) throws IOException {
        SavedRun saved = new SavedRun(run);
        saved.requireKnownFormat();
        List<String> nodes = RunningRun.nodesOf(run);
        if (nodes.isEmpty() || !Files.exists(saved.history())) {
            throw new UsageException(
                    run
                            + " has not recorded the states of its nodes, so it cannot be shown"
                            + " step by step; try 'history show'");
        }
        ClusterKind kind = saved.parameters().kind();
        FollowedCluster played =
                FollowedCluster.played(run.toRealPath(), kind, nodes, Playhead.of(saved.history()));
        // This session changes nothing, so it is not worth keeping.
        Path root = FileTools.temporaryFolder("raft-played");
        var _ =
                take(
                        root,
                        version,
                        kind.label(),
                        nodes,
                        0,
                        new Origin(
                                "load " + ShellWords.quoted(run.toString()),
                                null,
                                null,
                                null,
                                SessionWaivers.NONE),
                        (path, header) ->
                                new LiveCluster(_ -> played, path, header, _ -> {}, 0, false));

        return played;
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
        SessionFolder files = folder;
        if (files != null) {
            files.note(line);
        }
    }

    /**
     * Stops and judges the current cluster, if any. A cluster opened with 'attach' keeps running.
     *
     * @return the lines that tell the user its verdict
     */
    public List<String> down() {
        return end(false);
    }

    /** Synchronized, so that the hook for SIGTERM waits until another thread has saved the run. */
    private synchronized List<String> end(boolean isReplaced) {
        LiveCluster up = cluster;
        SessionFolder files = folder;
        cluster = null;
        folder = null;
        origin = null;
        branches.clear();
        if (up == null || files == null) {
            return List.of();
        }
        // An interrupted thread cannot write files.
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (!judges || up.played() != null) {
                up.close();
                return List.of();
            }
            files.saveJourney(up);
            Results results = up.closeAndJudge(files);
            if (!up.equals(lesson)) {
                record.add(SessionEnd.forStatus(results), "");
            }
            return SessionEnd.lines(up, isReplaced, results);
        } finally {
            files.setRunning(false);

            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void announceEnd(List<String> lines) {
        lines.forEach(line -> announce(new News(News.Topic.VERDICT, line)));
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

    /** Like {@link #down}, but announces the verdict. */
    @Override
    public synchronized void close() {
        announceEnd(down());
    }
}
