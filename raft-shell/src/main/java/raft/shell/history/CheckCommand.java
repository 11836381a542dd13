package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.checker.Budget;
import raft.checker.EventLine;
import raft.checker.ExplanationText;
import raft.checker.Verdict;
import raft.checker.history.FieldLayout;
import raft.checker.history.HistoryEvent;
import raft.checker.history.HistoryWriter;
import raft.checker.model.Isolation;
import raft.checker.model.Model;
import raft.checker.model.Models;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.subject.follow.FollowedCluster;
import raft.shell.command.Candidates;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.HasVerdict;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.ProgressLine;
import raft.shell.command.SizeOption;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code ./raft check}: checks recorded histories.
 *
 * <p>With several histories, the command returns the worst exit status, see {@link CommandRecord}.
 */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        header = "Check histories for linearizability or another model",
        description =
                "Check recorded histories against a model. Default: the latest run; inside the"
                        + " shell, its running cluster.",
        footer = {
            "Reads your own JSON or CSV, and the files of Jepsen, Porcupine and etcd's tests.",
            "Examples:",
            "  cat client-*.csv | ./raft check - --fields start=t0,end=t1",
            "  ./raft check --model eventual-counter store/g-counter/latest",
            "  ./raft check --model snapshot-isolation transactions.edn",
            "  ./raft check --model my.pkg.MyModel --model-path my-models.jar history.jsonl"
        })
public final class CheckCommand implements HasVerdict, Callable<Integer>, InSession {
    private static final int WIDTH = 80;
    private static final String NOT_READABLE = "not readable";
    private static final String CHECKER_ERROR = "with a checker error";

    /** For each word of the summary: how many histories ended that way. */
    private final Map<String, Integer> counts = new HashMap<>();

    private @Nullable Session session;
    private List<Path> siblings = List.of();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(
            paramLabel = "RUN|FILE|DIR|-",
            arity = "0..*",
            description = "runs, history files, folders, or - for standard input")
    private List<String> names = List.of();

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            completionCandidates = Candidates.ModelNames.class,
            description =
                    "the data type: register, queue, set-full, bank, … or your Java class (default:"
                            + " from the history)")
    private @Nullable String modelName;

    @Option(
            names = "--model-path",
            paramLabel = "JAR",
            description = "jar or folder with your own model class")
    private @Nullable String modelPath;

    @Option(
            names = "--consistency-models",
            paramLabel = "LEVEL",
            hidden = true,
            description = "elle-cli's name for the level of transactions")
    private @Nullable String levelName;

    @Mixin private MeaningOptions meaningOptions = new MeaningOptions();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "60s",
            converter = DurationOption.class,
            description = "answer \"unknown\" after this long (default: 60s)")
    private Duration timeout = Duration.ofSeconds(60);

    @Option(
            names = "--memory",
            paramLabel = "SIZE",
            defaultValue = "1g",
            converter = SizeOption.class,
            description = "memory for the check (default: 1g)")
    private long memoryBytes;

    @Option(names = "--show-order", description = "if the history is valid, print a linearization")
    private boolean showOrder;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "text|json",
            defaultValue = "text",
            description = "format of the result (default: text)")
    private OutputForm output = OutputForm.TEXT;

    /** Whether this shell is still recording the checked history. */
    private boolean soFar;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    private final CommandRecord record = new CommandRecord();

    @Override
    public CommandRecord record() {
        return record;
    }

    @Override
    public Integer call() {
        List<Path> histories = new ArrayList<>();
        List<Path> skipped = new ArrayList<>();
        if (names.isEmpty()) {
            histories.add(latest());
        }
        for (String name : names) {
            histories.addAll(HistoryFiles.in(HistoryFiles.find(name, runs()), skipped::add));
        }
        if (!skipped.isEmpty()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "raft: skipped %s whose name is not that of a history (%s%s); to check such a file, name it"
                                    .formatted(
                                            skipped.size() == 1
                                                    ? "1 file"
                                                    : skipped.size() + " files",
                                            skipped.size() == 1 ? "" : "first: ",
                                            skipped.getFirst()));
        }
        if (timeout.isZero()) {
            throw usage("--timeout must be more than 0");
        }
        var budget = new Budget(timeout, memoryBytes);
        Model model = null;
        try {
            if (modelName != null) {
                model = ModelLoader.load(modelName, modelPath == null ? "" : modelPath);
            }
            if (levelName != null
                    && model != null
                    && !model.equals(Models.LIST_APPEND)
                    && Isolation.of(model) == null) {
                throw usage(
                        "--consistency-models is for transactions on lists, not for "
                                + model.name());
            }
            model = levelName == null ? model : Isolation.parse(levelName).model();
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        Meaning meaning = meaningOptions.meaning(model);
        PrintWriter out = spec.commandLine().getOut();
        counts.clear();
        siblings = histories;
        for (Path one : histories) {
            checkOne(one, meaning, budget, out);
            out.flush();
        }
        if (histories.size() > 1 && output == OutputForm.TEXT) {
            out.println(summary());
            out.flush();
        }
        record.end();
        return record.exitStatus();
    }

    /** Returns the history that this shell records, otherwise that of the latest run. */
    private Path latest() {
        LiveCluster up = session == null ? null : session.clusterOrNull();
        FollowedCluster played = up == null ? null : up.played();
        if (played != null) {
            return Path.of(played.host().record(), SavedRun.HISTORY);
        }
        soFar = up != null;
        if (up != null) {
            return up.historyFile();
        }
        try {
            return HistoryFiles.in(runs().find("latest")).getFirst();
        } catch (IOException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private RunList runs() {
        return new RunList(Home.histories(session));
    }

    /** Returns a line such as "12 histories: 10 valid, 1 violation, 1 not readable". */
    private String summary() {
        return counts.values().stream().mapToInt(n -> n).sum()
                + " histories: "
                + Stream.of(
                                label(Outcome.VALID),
                                label(Outcome.VIOLATION),
                                label(Outcome.INSUFFICIENT_EVIDENCE),
                                label(Outcome.UNKNOWN),
                                NOT_READABLE,
                                CHECKER_ERROR)
                        .filter(counts::containsKey)
                        .map(label -> counts.get(label) + " " + label)
                        .collect(Collectors.joining(", "));
    }

    private static String label(Outcome outcome) {
        return outcome == Outcome.INSUFFICIENT_EVIDENCE ? "not enough evidence" : outcome.label();
    }

    private ParameterException usage(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }

    private void checkOne(Path given, Meaning meaning, Budget budget, PrintWriter out) {
        if (given.toString().equals("-")) {
            checkStandardInput(meaning, budget, out);
        } else if (Files.isDirectory(given)) {
            PrintWriter err = spec.commandLine().getErr();
            failed(out, err, given, "this folder contains no history", ExitStatus.USAGE);
        } else {
            checkFile(given, given, meaning, budget, out);
        }
    }

    private void checkStandardInput(Meaning meaning, Budget budget, PrintWriter out) {
        Path name = Path.of("-");
        PrintWriter err = spec.commandLine().getErr();
        try (var input = StandardInput.copy()) {
            checkFile(input.file(), name, meaning, budget, out);
        } catch (IOException e) {
            failed(out, err, name, "standard input cannot be read: " + e, ExitStatus.USAGE);
        }
    }

    /**
     * @param file the file to read
     * @param shown its name in messages
     */
    private void checkFile(Path file, Path shown, Meaning meaning, Budget budget, PrintWriter out) {
        PrintWriter err = spec.commandLine().getErr();
        List<String> warnings = new ArrayList<>();
        var command = new CheckingCommand(spec, modelName, meaningOptions);
        try (var progress = ProgressLine.onStandardError(err, shown.toString())) {
            var check =
                    new Interpretation(
                            file,
                            shown.toString(),
                            meaning,
                            budget,
                            warning -> {
                                err.println("raft: " + warning);
                                warnings.add(warning);
                            },
                            progress);
            HistoryCheck.Result result =
                    check.among(new SiblingFiles(siblings, command)).run(showOrder);
            record.add(result.outcome(), shown.toString());
            progress.clear();
            print(out, shown, result, warnings);
            counts.merge(label(result.outcome()), 1, Integer::sum);

        } catch (NoSuchFileException e) {
            failed(out, err, shown, "no file or run has this name", ExitStatus.USAGE);
        } catch (IOException | IllegalArgumentException e) {
            String problem = command.withRemedy(e, file).replace(file + ":", shown + ":");
            failed(out, err, shown, problem, ExitStatus.USAGE);
        } catch (IllegalStateException | OutOfMemoryError e) {
            failed(out, err, shown, "the checker failed: " + e, ExitStatus.FAILURE);
        }
    }

    private void failed(PrintWriter out, PrintWriter err, Path file, String problem, int status) {
        counts.merge(status == ExitStatus.USAGE ? NOT_READABLE : CHECKER_ERROR, 1, Integer::sum);
        if (output == OutputForm.JSON) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("file", file.toString());
            object.put("verdict", Outcome.ERROR.label());
            object.put("error", problem);
            out.println(new JsonMapper().writeValueAsString(object));
        }
        boolean named = problem.startsWith(file + ":");
        err.println("raft: " + (named ? problem : file + ": " + problem));
        err.flush();
        record.addStatus(status);
    }

    private void print(
            PrintWriter out, Path file, HistoryCheck.Result result, List<String> warnings) {
        if (output == OutputForm.JSON) {
            out.println(new JsonMapper().writeValueAsString(object(file, result, warnings)));
            return;
        }
        FieldLayout layout = result.layout();
        if (layout != null) {
            LayoutLines.of(file, layout, WIDTH).forEach(out::println);
        }
        String head =
                String.format(
                        Locale.ROOT,
                        "%s: %%s (%d operations, %s, %.3f s)",
                        soFar
                                ? "what has been recorded so far"
                                : file.toString().replace("%", "%%"),
                        result.verdict().operationCount(),
                        result.model(),
                        result.seconds());
        String verdict = head.formatted(label(result.outcome())) + result.promiseClause();
        // A script may expect the verdict on one line.
        (session != null && session.isInteractive()
                        ? TextLines.wrap("", verdict, session.columns())
                        : List.of(verdict))
                .forEach(out::println);
        switch (result.verdict()) {
            case Verdict.Valid ignored -> {}
            case Verdict.Unknown unknown -> out.println("  " + unknown.reason());
            case Verdict.Violation violation -> {
                for (String line : ExplanationText.lines(violation.explanation())) {
                    out.println(line.isEmpty() ? "" : "  " + line);
                }
            }
        }
        result.remarkLines(WIDTH).forEach(out::println);
        if (!result.order().isEmpty()) {
            out.println("  an order of the operations that explains all answers:");
            EventLine.all(result.order()).forEach(line -> out.println("    " + line));
        }
    }

    private static Map<String, Object> object(
            Path file, HistoryCheck.Result result, List<String> warnings) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("file", file.toString());
        object.put("model", result.model());
        object.put("promise", result.promise());
        object.put("operations", result.verdict().operationCount());
        object.put("seconds", result.seconds());
        object.put("verdict", result.outcome().label());
        if (result.layout() != null) {
            object.put(LayoutLines.JSON_FIELD, result.layout());
        }

        if (result.isPart()) {
            object.put("part", true);
        }
        switch (result.verdict()) {
            case Verdict.Valid ignored -> {}
            case Verdict.Unknown unknown -> object.put("reason", unknown.reason());
            case Verdict.Violation violation -> {
                object.put("explanation", violation.explanation().summary());
                object.put("events", lines(violation.explanation().events()));
                Results.AnomalyResult anomaly = Results.AnomalyResult.of(violation.explanation());
                if (anomaly != null) {
                    object.put("anomaly", anomaly);
                }
                Verdict.DeadEnd end = violation.explanation().deadEnd();
                if (end != null) {
                    object.put("deadEnd", deadEnd(end));
                }
            }
        }
        if (!result.order().isEmpty()) {
            object.put("linearization", lines(result.order()));
        }
        if (!result.remarks().isEmpty()) {
            object.put("remarks", result.remarks());
        }
        if (!warnings.isEmpty()) {
            object.put("warnings", warnings);
        }
        return object;
    }

    private static Map<String, Object> deadEnd(Verdict.DeadEnd end) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("event", end.at().index());
        object.put("shortened", end.isShortened());
        object.put("possibleCount", end.possibleCount());
        object.put(
                "possible",
                end.possible().stream()
                        .map(p -> Map.of("state", p.state(), "order", lines(p.order())))
                        .toList());
        return object;
    }

    private static List<Object> lines(List<HistoryEvent> events) {
        var mapper = new JsonMapper();
        List<Object> lines = new ArrayList<>();
        for (HistoryEvent event : events) {
            lines.add(mapper.readValue(HistoryWriter.line(event), Map.class));
        }
        return lines;
    }
}
