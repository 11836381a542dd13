package raft.shell;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.EventLine;
import raft.checker.Verdict;
import raft.checker.history.History;
import raft.checker.history.HistoryHeader;
import raft.checker.history.HistoryIndex;
import raft.checker.history.HistoryPart;
import raft.checker.history.HistoryWriter;
import raft.checker.history.Reading;
import raft.checker.model.Isolation;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.RunSummary;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.explain.why.Diagnosis;
import raft.harness.judge.Outcome;
import raft.harness.search.CampaignFolder;
import raft.harness.search.SavedFinding;
import raft.harness.search.nightly.SavedNight;
import raft.harness.support.files.FileTools;
import raft.shell.command.Candidates;
import raft.shell.command.Consent;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.history.Histories;
import raft.shell.history.HistoryCheck;
import raft.shell.history.MeaningOptions;
import raft.shell.history.NamedRun;
import raft.shell.history.StandardInput;
import raft.shell.live.UsageException;
import raft.shell.subject.SimulatedNodeOptions;
import raft.shell.test.SessionReplay;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * {@code ./raft why}: shows the {@link Diagnosis} of a violation. A run that saved no history is
 * repeated for that.
 */
@Command(
        name = "why",
        mixinStandardHelpOptions = true,
        header = "Explain a violation",
        description = "Explain a violation: what went wrong, in which step, and where to look.",
        footer = {"Examples:", "  ./raft why", "  ./raft why latest --save stale-read"})
public final class WhyCommand implements Callable<Integer> {

    /** Number of recent runs in which to look for a violation. */
    private static final int RUNS_SEARCHED = 500;

    @Parameters(
            paramLabel = "RUN",
            arity = "0..1",
            description =
                    "a recorded run, search or nightly run, a history file or folder, a test case"
                            + " or a saved session (default: the newest violation)")
    private @Nullable String run;

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            completionCandidates = Candidates.ModelNames.class,
            description = "check against this model (default: the history's own)")
    private @Nullable String model;

    @Option(
            names = "--timeout",
            defaultValue = "60s",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "answer \"unknown\" after this long (default: 60s)")
    private Duration timeout = Duration.ofSeconds(60);

    @Option(
            names = "--save",
            paramLabel = "PREFIX",
            description =
                    "write the contradicting operations to PREFIX.jsonl and the explanation to"
                            + " PREFIX.md")
    private @Nullable String save;

    @Mixin private SimulatedNodeOptions nodes = new SimulatedNodeOptions();
    @Mixin private MeaningOptions meaningOptions = new MeaningOptions();

    @Mixin private Consent consent = new Consent();

    @Mixin private Histories histories = new Histories();

    @Override
    public Integer call() throws IOException, InterruptedException {
        NamedRun named = run == null || run.equals("-") ? null : NamedRun.of(run, histories);
        boolean isRepeated =
                named instanceof NamedRun.TestCase || named instanceof NamedRun.SavedSession;
        if (isRepeated && needsHistory()) {
            throw new UsageException(
                    run + " has no history to check again or to save; give only the file");
        }
        if (!isRepeated && nodes.given() != null) {
            throw new UsageException(
                    "--bin and --bug need a test case or a saved session; a recorded run names its"
                            + " own nodes");
        }
        return switch (named) {
            case null -> run == null ? explainNewest() : explainStandardInput();
            case NamedRun.TestCase(Path file) -> testCases().ofFile(file, nodes.given());
            case NamedRun.SavedSession(Path file) -> explainSession(file);
            case NamedRun.Nightly(SavedNight night) -> explainNight(night);
            case NamedRun.Search(CampaignFolder search) -> explainSearch(search);
            case NamedRun.Several(List<Path> files) -> explainFirst(files);
            case NamedRun.Recorded _ -> explain(Objects.requireNonNull(run));
            case NamedRun.Kept _ ->
                    throw new UsageException(
                            "a kept finding has no history; replay it, and then explain 'latest'");
        };
    }

    private TestCaseExplainer testCases() {
        return new TestCaseExplainer(histories, consent);
    }

    private boolean needsHistory() {
        return checksAgain() || save != null;
    }

    private int explainStandardInput() throws IOException {
        try (var input = StandardInput.copy()) {
            return explain(input.file().toString());
        }
    }

    private int explainSession(Path file) throws IOException, InterruptedException {
        PrintWriter words = histories.json() ? histories.err() : histories.out();
        Outcome outcome =
                new SessionReplay(/* events= */ false, /* check= */ false)
                        .play(file, nodes.given(), consent, words)
                        .outcome();
        if (histories.json()) {
            histories
                    .out()
                    .println(
                            histories.toJson(
                                    Map.of(
                                            "verdict",
                                            outcome.label(),
                                            "repeat",
                                            RepeatCommand.of(file))));
        }
        return ExitStatus.of(outcome);
    }

    private int explainSearch(CampaignFolder search) throws IOException, InterruptedException {
        List<SavedFinding> findings = search.findings().read();
        CampaignFolder.Found failure = CampaignFolder.lastFailure(search.path());
        if (failure != null
                && findings.stream().noneMatch(SavedFinding::hasRun)
                && !needsHistory()) {
            return testCases().ofSearch(failure);
        }
        if (findings.isEmpty()) {
            return output().nothing(
                            search.verdict(),
                            "the search has no finding with a run, so there is nothing to explain");
        }
        return explain(firstFinding(findings).toString());
    }

    /**
     * Explains the newest violation. If the newest run belongs to a night, only that night counts.
     */
    private int explainNewest() throws IOException, InterruptedException {
        List<RunSummary> runs =
                histories.runs().newest(RUNS_SEARCHED).runs().stream()
                        .filter(one -> !one.isSearch())
                        .toList();
        SavedNight night =
                runs.isEmpty()
                        ? null
                        : SavedNight.around(histories.root().resolve(runs.getFirst().name()));
        RunSummary newest =
                night != null
                        ? runs.getFirst()
                        : SavedNight.withoutCanaries(histories.root(), runs).stream()
                                .filter(one -> one.verdict().equals(Outcome.VIOLATION.label()))
                                // A search makes its most serious finding the latest run.
                                .min(Comparator.comparing(one -> !isLatest(one)))
                                .orElse(null);
        CampaignFolder.Found searched = CampaignFolder.newestFailure(histories.root());
        // --model, --initial and --save need a history, but a search may have recorded none.
        if (searched != null && !needsHistory() && (newest == null || isNewer(searched, newest))) {
            return testCases().ofSearch(searched);
        }
        if (night != null) {
            return explainNight(night);
        }
        if (newest != null
                && !histories.json()
                && !newest.equals(runs.getFirst())
                && !isLatest(newest)) {
            histories.out().println("The newest violation is in " + newest.name() + ".");
            histories.out().println();
        }
        return explain(newest == null ? "latest" : newest.name());
    }

    private int explainNight(SavedNight night) throws IOException {
        List<Path> findings = night.findings();
        if (findings.isEmpty()) {
            return output().nothing(night.verdict(), night.whyNoFinding(), night.remarks());
        }
        findings.stream()
                .skip(1)
                .forEach(other ->
                        histories
                                .err()
                                .println("Another finding: " + RepeatCommand.explaining(other)));
        return explain(findings.getFirst().toString());
    }

    /** Explains the first violation among the histories of a folder. */
    private int explainFirst(List<Path> files) throws IOException {
        int status = ExitStatus.VALID;
        int validCount = 0;
        histories.checkAmong(files);
        for (Path file : files) {
            try {
                SavedRun saved =
                        Files.isDirectory(file) && !checksAgain()
                                ? new SavedRun(histories.find(file.toString()))
                                : null;
                Outcome outcome =
                        saved != null && saved.isFinished()
                                ? verdict(saved)
                                : check(file).outcome();
                if (outcome == Outcome.VIOLATION) {
                    histories.err().println("The first violation is in " + file + ".");
                    return explain(file.toString());
                }
                validCount += outcome == Outcome.VALID ? 1 : 0;
                status = ExitStatus.ofBoth(status, ExitStatus.of(outcome));
            } catch (UsageException e) {
                histories.err().println("raft: " + e.getMessage());
                status = ExitStatus.ofBoth(status, ExitStatus.USAGE);
            }
        }
        output().nothing(
                        validCount == files.size() ? Outcome.VALID : Outcome.UNKNOWN,
                        "%d of %d histories are valid, and no violation was found"
                                .formatted(validCount, files.size()));
        return status;
    }

    private int explain(String name) throws IOException {
        Path found = histories.find(name);
        SavedRun files = new SavedRun(Files.isDirectory(found) ? found : found.resolveSibling("-"));
        if (files.parameters().plantedBug() != null && !histories.json()) {
            output().say(files.parameters().plantedWords());
        }
        if (!Files.exists(files.history()) && hasReasons(files)) {
            return output().printReasons(files);
        }
        // Only the check shows how to read another tool's file, so it comes first.
        HistoryCheck.Result checked = Files.isDirectory(found) ? null : check(found);
        if (checked != null) {
            histories.tellLayout(found, checked);
        }
        if (checked != null && !(checked.verdict() instanceof Verdict.Violation)) {
            return output().nothing(checked);
        }
        Reading reading = checked == null ? Reading.PLAIN : checked.meaning().reading();
        try (HistoryIndex history = histories.open(name, reading)) {
            // The recorded counterexample is for the recorded model. Broken rules always count.
            Counterexample why = checksAgain() ? null : Counterexample.of(files, history);
            List<DetectedFailure> failures = DiagnosedRun.failures(files, history, why);
            if (failures.isEmpty() && !checksAgain() && hasReasons(files)) {
                return output().printReasons(files);
            }
            if (failures.isEmpty() || checksAgain()) {
                checked = checked == null ? check(found) : checked;
                Verdict verdict = checked.verdict();
                if (failures.isEmpty() && !(verdict instanceof Verdict.Violation)) {
                    return output().nothing(checked);
                }
                switch (verdict) {
                    case Verdict.Valid ignored -> {}
                    case Verdict.Unknown unknown ->
                            histories.err().println("raft: " + unknown.reason());
                    case Verdict.Violation violation -> {
                        why = Counterexample.of(violation.explanation(), history);
                    }
                }
            }
            HistoryHeader header =
                    checked == null ? history.header() : checked.applied(history.header());
            DiagnosedRun diagnosedRun =
                    Objects.requireNonNull(DiagnosedRun.of(files, history, header, why));
            why = diagnosedRun.example();
            if (save != null && why != null) {
                keep(
                        why,
                        diagnosedRun.diagnosis(),
                        files,
                        why.standingAlone(header, history),
                        history.part(),
                        save);
            } else if (save != null) {
                histories
                        .err()
                        .println(
                                "raft: --save wrote nothing, because no operations contradict each"
                                        + " other");
            }
            if (histories.json()) {
                output().printExplanation(diagnosedRun, files, Isolation.promiseOf(header.model()));
            } else {
                output().print(diagnosedRun, files, checked == null ? List.of() : checked.notes());
                if (why != null && (checked != null || files.parameters().isImported())) {
                    histories.out().println();
                    output().say(
                                    "Verdict: the history is not "
                                            + Isolation.promiseOf(header.model())
                                            + ".");
                }

                output().printRepeat(files);
            }
            return ExitStatus.VIOLATION;
        }
    }

    private WhyOutput output() {
        return new WhyOutput(histories);
    }

    private Path firstFinding(List<SavedFinding> findings) {
        SavedFinding first =
                findings.stream()
                        .filter(SavedFinding::hasRun)
                        .findFirst()
                        .orElseThrow(() ->
                                new UsageException(
                                        "the run of this search's finding is not at "
                                                + findings.getFirst().evidence()
                                                + "; copy it there, or search again"));
        findings.stream()
                .filter(other -> !other.equals(first) && Files.exists(other.evidence()))
                .forEach(other -> histories.err().println("Another finding: " + other.explain()));
        return first.evidence();
    }

    private boolean isLatest(RunSummary one) {
        try {
            return Files.isSameFile(
                    histories.root().resolve("latest"), histories.root().resolve(one.name()));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isNewer(CampaignFolder.Found searched, RunSummary recorded) {
        return SavedRun.started(searched.folder()).compareTo(recorded.started()) > 0;
    }

    /** Returns whether the run's verdict has other reasons than the answers in its history. */
    private static boolean hasReasons(SavedRun files) {
        if (!files.isFinished()) {
            return false;
        }
        return switch (verdict(files)) {
            case ERROR, INSUFFICIENT_EVIDENCE -> true;
            case VIOLATION ->
                    files.results().explanation() == null && !files.results().reasons().isEmpty();
            case VALID, UNKNOWN -> false;
        };
    }

    private static Outcome verdict(SavedRun files) {
        return Outcome.of(files.results().verdict());
    }

    /**
     * Checks the history file. Its {@link HistoryIndex} is not used, because the index leaves out
     * unreadable lines.
     */
    private HistoryCheck.Result check(Path found) {
        return histories.check(Histories.file(found), meaningOptions, model, timeout);
    }

    /** Returns whether the user asks for another check than the recorded one. */
    private boolean checksAgain() {
        return model != null || meaningOptions.isGiven();
    }

    private static void keep(
            Counterexample why,
            Diagnosis diagnosis,
            SavedRun files,
            History proof,
            @Nullable HistoryPart part,
            String prefix)
            throws IOException {
        Path file = Path.of(prefix + ".jsonl");
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        HistoryWriter.write(file, proof, part);
        StringBuilder words = new StringBuilder();
        words.append("# ").append(Path.of(prefix).getFileName()).append("\n\n");
        words.append(why.summary()).append("\n\n## Its events\n\n```\n");
        EventLine.all(why.events()).forEach(line -> words.append(line).append('\n'));
        words.append("```\n\n## What the cluster was doing\n\n");
        words.append(diagnosis.situation()).append(diagnosis.situation().isEmpty() ? "" : "\n\n");
        diagnosis.surroundings().forEach(line -> words.append("* ").append(line).append('\n'));
        if (files.hasSeed()) {
            words.append("\n## Origin\n\n");
            words.append("* cluster: ").append(files.parameters().cluster());
            words.append("\n* seed: ").append(files.parameters().seed());
            if (files.parameters().plantedBug() != null) {
                words.append("\n* mutant: ").append(files.parameters().plantedBug());
            }
            words.append("\n* operations in the whole history: ")
                    .append(files.results().operations());
            words.append("\n* to run it again: `").append(RepeatCommand.of(files)).append("`\n");
        }
        FileTools.writeText(Path.of(prefix + ".md"), words);
    }
}
