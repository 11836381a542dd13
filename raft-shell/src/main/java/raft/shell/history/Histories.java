package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.checker.Budget;
import raft.checker.Checker;
import raft.checker.history.FieldLayout;
import raft.checker.history.HistoryIndex;
import raft.checker.history.Reading;
import raft.checker.history.RunTime;
import raft.checker.model.Models;
import raft.harness.explain.query.ClientNames;
import raft.harness.explain.report.NodeLogLines;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.TerminalSize;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Shared by all commands on recorded runs: finds a run by name and prints the command's output. */
public final class Histories implements InSession {

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "folder with the saved runs (default: histories)")
    private @Nullable Path folder;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    private OutputForm output = OutputForm.TEXT;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private final Set<String> warned = new HashSet<>();
    private @Nullable Session session;
    private List<Path> siblings = List.of();
    private @Nullable FieldLayout layout;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    public Path root() {
        if (folder != null) {
            return folder;
        }
        return Home.histories(session);
    }

    public boolean json() {
        return output == OutputForm.JSON;
    }

    public PrintWriter out() {
        return spec.commandLine().getOut();
    }

    public PrintWriter err() {
        return spec.commandLine().getErr();
    }

    public ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }

    /** Returns the width of the terminal. */
    public int width() {
        return TerminalSize.tableColumns(
                session == null ? TerminalSize.columns() : session.columns());
    }

    public RunList runs() {
        return new RunList(root());
    }

    /**
     * Returns the folder of the run that {@code word} names. If {@code word} names a history file
     * or another folder with one, returns that file.
     *
     * <p>In a shell with a cluster, "latest" is the shell's own run, not a newer run of another
     * process.
     *
     * @throws ParameterException if none matches, or more than one
     */
    public Path find(String word) {
        LiveCluster up = session == null ? null : session.clusterOrNull();
        if (up != null && folder == null && word.equals("latest")) {
            return up.folder();
        }
        try {
            List<Path> inFolder = inFolder(word);
            Path found = inFolder.size() == 1 ? inFolder.getFirst() : runs().find(word);
            if (Files.isDirectory(found)) {
                new SavedRun(found).requireKnownFormat();
            }
            return found;
        } catch (IOException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the runs and other histories in the folder that a word names; none if it names a run
     * of the lab.
     */
    public List<Path> inFolder(String word) throws IOException {
        Path path = Path.of(word);
        if (!Files.isDirectory(path)
                || SavedRun.isOne(path)
                || runs().findSearch(word) != null
                || (HistoryFiles.ofRun(path) == null && namesRun(word))) {
            return List.of();
        }
        return HistoryFiles.in(path).stream()
                .filter(Files::isRegularFile)
                .map(Histories::runOrFile)
                .toList();
    }

    /** A run of the lab may have broken a rule that its history does not show. */
    private static Path runOrFile(Path history) {
        return Files.exists(history.resolveSibling(SavedRun.RESULTS))
                        && history.endsWith(SavedRun.HISTORY)
                ? history.resolveSibling("")
                : history;
    }

    private boolean namesRun(String word) {
        try {
            runs().find(word);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns the nodes' log lines between two times; none if {@code word} names a history file.
     *
     * @param word names the run
     */
    List<NodeLogLines.Line> logs(String word, long fromNanos, long toNanos) {
        Path found = find(word);
        return Files.isDirectory(found)
                ? NodeLogLines.between(
                        found, fromNanos, toNanos, problem -> err().println("raft: " + problem))
                : List.of();
    }

    /** Prints a line of a node's log as part of a list of history events. */
    void print(NodeLogLines.Line line) {
        out().println(
                        ListCommand.cut(
                                String.format(
                                        Locale.ROOT,
                                        "%18s %7s %s%s",
                                        RunTime.millis(line.timeNanos()),
                                        line.node(),
                                        line.isWarning() ? "! " : "| ",
                                        line.text()),
                                width()));
    }

    /**
     * Returns the history file in the run folder {@code found}, or {@code found} itself if it is
     * not a folder.
     */
    public static Path file(Path found) {
        return Files.isDirectory(found) ? found.resolve(SavedRun.HISTORY) : found;
    }

    /**
     * Opens the history that the user names, and prints warnings about damaged lines.
     *
     * @throws ParameterException if it cannot be read at all
     */
    public HistoryIndex open(String word) {
        return open(word, Reading.PLAIN);
    }

    /** As {@link #open(String)}; {@code reading} applies to the formats of other tools. */
    public HistoryIndex open(String word, Reading reading) {
        Path file = file(find(word));
        try {
            HistoryIndex history = HistoryIndex.open(file, reading);
            history.warnings().forEach(warning -> warn(file, warning));
            return history;
        } catch (NoSuchFileException e) {
            Path folder = file.toAbsolutePath().getParent();
            throw usage(
                    file
                            + " does not exist: "
                            + (folder == null ? "" : SavedRun.whyNoHistory(folder)));
        } catch (IOException e) {
            var importing =
                    new CheckingCommand(List.of("history", "import"), null, new MeaningOptions());
            throw usage(named(file, importing.withRemedy(e, file)));
        }
    }

    /** Returns the names of the clients in the history that the user has named. */
    ClientNames clients(String word, HistoryIndex history) {
        Path file = file(find(word)).toAbsolutePath();
        return file.endsWith(SavedRun.HISTORY)
                ? new SavedRun(file.resolveSibling("")).clients(history)
                : SavedRun.clients(history, 0);
    }

    /**
     * Checks a history file, and prints warnings about what was left out.
     *
     * @param model null for the model that the file names or suggests
     * @throws UsageException if it cannot be read, or is ambiguous
     */
    public HistoryCheck.Result check(
            Path file, MeaningOptions options, @Nullable String model, Duration timeout) {
        var command = new CheckingCommand(spec, model, options);
        try {
            return new Interpretation(
                            file,
                            file.toString(),
                            options.meaning(model == null ? null : Models.named(model)),
                            new Budget(
                                    timeout,
                                    Math.max(
                                            Budget.DEFAULT.memoryBytes(),
                                            Runtime.getRuntime().maxMemory() / 2)),
                            warning -> warn(file, warning),
                            Checker.Progress.NONE)
                    .among(new SiblingFiles(siblings, command))
                    .run(false);
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageException(named(file, command.withRemedy(e, file)));
        }
    }

    /** Names all files that this command is going to {@link #check}. */
    public void checkAmong(List<Path> files) {
        siblings = List.copyOf(files);
    }

    /** Says how a file of flat records was read: in a line now, or later in {@link #toJson}. */
    public void tellLayout(Path file, HistoryCheck.Result checked) {
        layout = checked.layout();
        if (layout != null && !json()) {
            LayoutLines.of(StandardInput.shown(file), layout, width()).forEach(out()::println);
        }
    }

    /** Returns a command's result as JSON, with the layout of the checked file if it has one. */
    public String toJson(Object result) {
        JsonMapper mapper = JsonMapper.shared();
        if (layout == null) {
            return mapper.writeValueAsString(result);
        }
        ObjectNode object = mapper.valueToTree(result);
        return mapper.writeValueAsString(object.putPOJO(LayoutLines.JSON_FIELD, layout));
    }

    private void warn(Path file, String warning) {
        if (warned.add(named(file, warning))) {
            err().println("raft: " + named(file, warning));
        }
    }

    private static String named(Path file, String message) {
        return message.startsWith(file + ":") ? message : file + ": " + message;
    }

    /** Says why the file that {@code --file} names could not be written. */
    static IOException cannotWrite(Path file, IOException cause) {
        String why =
                switch (cause) {
                    case NoSuchFileException _ -> "its folder does not exist; create it";
                    case AccessDeniedException _ ->
                            "permission denied; change its folder's permissions";
                    default -> cause.getMessage() + "; free some space";
                };
        return new IOException(
                "cannot write " + file + ": " + why + ", or choose another place with --file",
                cause);
    }
}
