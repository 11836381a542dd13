package raft.shell.history;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.EventLine;
import raft.checker.Verdict;
import raft.checker.history.FieldMap;
import raft.checker.history.HistoryFile;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.Statistics;
import raft.harness.explain.why.FaultSpan;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.FaultTotals;
import raft.harness.judge.Outcome;
import raft.harness.run.RunFolder;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.ShellWords;
import raft.shell.command.Candidates;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.HasVerdict;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** {@code history import}: another tool's history as a run of this lab. */
@Command(
        name = "import",
        mixinStandardHelpOptions = true,
        header = "Check another tool's history and save it as a run",
        description = {
            "Check another tool's history and save it as a run.",
            "Reads the same files and folders as 'check'. Each history becomes a run."
        },
        footer = {"Example: raft history import jepsen/history.edn --model register"})
final class ImportCommand implements HasVerdict, Callable<Integer> {
    @Parameters(
            paramLabel = "FILE|DIR|-",
            arity = "1..*",
            description = "history files, folders, or - for standard input")
    private List<String> names = List.of();

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            completionCandidates = Candidates.ModelNames.class,
            description = "check against this model (default: detected)")
    private @Nullable String model;

    @Option(
            names = "--name",
            defaultValue = "imported",
            paramLabel = "TEXT",
            description = "save in this subfolder of --store (default: imported)")
    private String name = "imported";

    @Option(
            names = "--timeout",
            defaultValue = "60s",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "give up checking after this long (default: 60s)")
    private Duration timeout = Duration.ofSeconds(60);

    @Mixin private MeaningOptions meaningOptions = new MeaningOptions();

    @Mixin private Histories histories = new Histories();

    private final CommandRecord record = new CommandRecord();

    @Override
    public CommandRecord record() {
        return record;
    }

    @Override
    public Integer call() throws IOException {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,60}")) {
            throw histories.usage("--name must be a plain folder name, got '" + name + "'");
        }
        List<Path> files =
                names.stream()
                        .flatMap(given ->
                                HistoryFiles.in(HistoryFiles.find(given, histories.runs()))
                                        .stream())
                        .toList();
        if (files.size() == 1) {
            importOne(files.getFirst());
        } else {
            importAll(files);
        }
        record.end();
        return record.exitStatus();
    }

    private void importAll(List<Path> files) throws IOException {
        histories.checkAmong(files);
        for (Path file : files) {
            if (!histories.json()) {
                histories.out().println(file + ":");
            }
            try {
                importOne(file);
            } catch (UsageException e) {
                histories.err().println("raft: " + e.getMessage());
                record.addStatus(ExitStatus.USAGE);
            }
        }
    }

    private void importOne(Path given) throws IOException {
        if (given.toString().equals("-")) {
            try (var input = StandardInput.copy()) {
                importFile(input.file(), given);
            }
            return;
        }
        if (!Files.isRegularFile(given)) {
            throw new UsageException(
                    given
                            + (Files.isDirectory(given)
                                    ? ": this folder contains no history"
                                    : " does not exist or is not a file"));
        }
        importFile(given, given);
    }

    /**
     * @param given what the user called the file
     */
    private void importFile(Path file, Path given) throws IOException {
        HistoryCheck.Result checked = histories.check(file, meaningOptions, model, timeout);
        record.add(checked.outcome(), given.toString());
        histories.tellLayout(given, checked);
        if (checked.model().isEmpty() && checked.verdict() instanceof Verdict.Unknown unknown) {
            histories
                    .err()
                    .println(
                            "raft: nothing was imported: "
                                    + unknown.reason()
                                    + "; raise --timeout");
            return;
        }
        String modelName = checked.model();
        List<String> words =
                new ArrayList<>(List.of(ShellWords.LAB, "history", "import", given.toString()));
        words.addAll(List.of("--model", modelName, "--name", name));
        words.addAll(meaningOptions.words(FieldMap.NONE));
        String command = ShellWords.line(words);
        RunFolder folder;
        Results results;
        try (var source = HistoryFile.open(file, checked.meaning().reading())) {
            folder = RunFolder.create(histories.root(), name, checked.seed(), Instant.now());
            // The check has already printed the warnings.
            source.copyTo(folder.historyFile(), read -> header(read, checked), warning -> {});
        }
        try (HistoryIndex index = HistoryIndex.open(folder.historyFile())) {
            folder.save(
                    SavedRun.TEST,
                    FileFormat.TEST,
                    parameters(
                            index.header(),
                            file.equals(given) ? file.toAbsolutePath() : given,
                            command));
            results = results(checked, index, folder, command);
        }
        folder.save(SavedRun.RESULTS, FileFormat.RESULTS, results);
        if (histories.json()) {
            histories.out().println(histories.toJson(results));
        } else {
            histories
                    .out()
                    .println(
                            results.verdict()
                                    + ": "
                                    + results.operations()
                                    + " operations, "
                                    + modelName
                                    + checked.promiseClause());
            results.reasons().forEach(reason -> histories.out().println("  " + reason));
            checked.remarkLines(histories.width()).forEach(histories.out()::println);
            if (results.explanation() != null) {
                TextLines.wrap("", results.explanation(), histories.width() - 2)
                        .forEach(line -> histories.out().println("  " + line));
            }
            histories.out().println("Saved in " + folder.path());
        }
    }

    private HistoryHeader header(HistoryHeader read, HistoryCheck.Result checked) {
        String workload = read.workload().isEmpty() ? name : read.workload();
        return checked.applied(
                new HistoryHeader(
                        read.schema(),
                        read.run(),
                        workload,
                        read.model(),
                        read.nodes(),
                        read.seed()));
    }

    private Map<String, Object> parameters(HistoryHeader header, Path origin, String command) {
        Map<String, Object> parameters = new LinkedHashMap<>();
        parameters.put("run", header.run());
        parameters.put("cluster", "import");
        parameters.put("system", "imported");
        parameters.put("nodes", header.nodes().size());
        parameters.put("workload", header.workload());
        parameters.put("faults", List.of());
        parameters.put("seed", header.seed());
        parameters.put("importedFrom", origin.toString());
        parameters.put("repeat", command);
        return parameters;
    }

    private Results results(
            HistoryCheck.Result checked, HistoryIndex index, RunFolder folder, String command) {
        Verdict verdict = checked.verdict();
        Statistics statistics = Statistics.of(index);
        Verdict.Explanation why =
                verdict instanceof Verdict.Violation violation ? violation.explanation() : null;
        Outcome outcome = checked.outcome();

        Map<String, Map<String, Long>> counts = new LinkedHashMap<>();
        statistics
                .functions()
                .forEach((f, c) ->
                        counts.put(
                                f,
                                new TreeMap<>(
                                        Map.of(
                                                "invoke",
                                                c.invoked(),
                                                "ok",
                                                c.ok(),
                                                "fail",
                                                c.failed(),
                                                "info",
                                                c.unknown()))));
        return new Results(
                outcome.label(),
                statistics.operations(),
                index.hasTimes() ? statistics.seconds() : 0,
                -1,
                folder.path().toString(),
                null,
                why == null ? null : why.summary(),
                why == null ? null : EventLine.all(why.events()),
                Results.eventsOf(why),
                Results.wrongAnswer(why),
                Results.isolation(checked.model()),
                checked.invariant(),
                Results.AnomalyResult.of(why),
                verdict instanceof Verdict.Unknown unknown ? List.of(unknown.reason()) : List.of(),
                List.of(),
                checked.invariant() == null ? outcome.label() : "not-checked",
                checked.seconds(),
                List.of(),
                counts,
                statistics.errors(),
                statistics.overlappedShare(),
                FaultSpan.of(index).stream().map(ImportCommand::fault).toList(),
                List.of(),
                new Results.Availability(
                        -1,
                        statistics.gaps().isEmpty() ? 0 : statistics.gaps().getFirst().millis(),
                        -1,
                        null,
                        null),
                command,
                List.of(),
                List.of(),
                checked.notes(),
                List.of(),
                List.of(),
                null,
                List.of(),
                null,
                Map.of(),
                List.of(),
                FaultTotals.NONE);
    }

    private static Results.FaultResult fault(FaultSpan span) {
        return new Results.FaultResult(
                0,
                span.kind(),
                span.action(),
                null,
                millis(span.askedNanos()),
                millis(span.installedNanos()),
                millis(span.healAskedNanos()),
                millis(span.healedNanos()),
                span.status(),
                span.evidence(),
                span.healed() ? "installed" : "never",
                span.healEvidence(),
                -1,
                -1,
                null,
                null,
                -1);
    }

    private static long millis(long nanos) {
        return nanos < 0 ? -1 : nanos / 1_000_000;
    }
}
