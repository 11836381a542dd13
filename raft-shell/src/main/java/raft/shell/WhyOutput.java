package raft.shell;

import raft.checker.Verdict;
import raft.checker.history.HistoryWriter;
import raft.harness.explain.report.Counterexample;
import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.NodeStartupOutput;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.judge.Outcome;
import raft.harness.judge.Rule;
import raft.harness.judge.Rules;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.shell.command.ExitStatus;
import raft.shell.history.Histories;
import raft.shell.history.HistoryCheck;
import raft.shell.view.ExplanationView;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Prints the answers of {@link WhyCommand}, as text or JSON. */
final class WhyOutput {
    private final Histories histories;

    WhyOutput(Histories histories) {
        this.histories = histories;
    }

    int printReasons(SavedRun files) throws IOException {
        Outcome verdict = Outcome.of(files.results().verdict());
        List<String> reasons = new ArrayList<>(files.results().whyNotValid());
        reasons.addAll(files.results().stuckNodes());
        reasons.addAll(files.results().selfTest());
        if (histories.json()) {
            printJson(
                    Map.of(
                            "verdict",
                            verdict.label(),
                            "reasons",
                            reasons,
                            "reason",
                            String.join("; ", reasons)));
        } else {
            histories
                    .out()
                    .println(
                            switch (verdict) {
                                case VIOLATION -> "The nodes broke an invariant:";
                                case ERROR -> "The test itself failed:";
                                default -> "Nothing wrong was found, but too little was tested:";
                            });
            reasons.forEach(reason -> histories.out().println("  " + reason));
            NodeStartupOutput.of(files.folder()).lines(reasons).forEach(histories.out()::println);
            printRepeat(files);
        }
        return ExitStatus.of(verdict);
    }

    int nothing(HistoryCheck.Result checked) {
        Verdict verdict = checked.verdict();

        return verdict instanceof Verdict.Unknown unknown
                ? nothing(checked.outcome(), unknown.reason(), checked.remarks())
                : nothing(
                        Outcome.VALID,
                        "all "
                                + verdict.operationCount()
                                + " operations are "
                                + checked.promise()
                                + ", so there is nothing to explain",
                        checked.remarks());
    }

    int nothing(Outcome outcome, String words) {
        return nothing(outcome, words, List.of());
    }

    int nothing(Outcome outcome, String words, List<String> remarks) {

        if (histories.json()) {
            printJson(Map.of("verdict", outcome.label(), "reason", words, "remarks", remarks));
        } else {
            histories.out().println(words);
            remarks.forEach(this::say);
        }
        return ExitStatus.of(outcome);
    }

    void printExplanation(DiagnosedRun diagnosedRun, SavedRun files, String promise)
            throws IOException {
        List<DetectedFailure> failures = diagnosedRun.failures();
        Counterexample why = diagnosedRun.example();
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("verdict", Outcome.VIOLATION.label());
        object.put("explanation", why == null ? failures.getFirst().words() : why.summary());
        List<String> names = failures.stream().map(one -> one.rule().name()).toList();
        String digest = showed(files).digest();
        // The failure of a search in virtual time has the same fields with and without its run.
        boolean isOfSeed = digest != null && files.parameters().fromSearch();
        object.put(
                "rules", isOfSeed ? names : failures.stream().map(DetectedFailure::rule).toList());
        // A failure of the history has no rule of its own.
        Rule ofHistory =
                why != null && why.anomaly() != null ? Rules.ISOLATION : Rules.LINEARIZABILITY;
        String checked =
                promise.equals("linearizable") || ofHistory.equals(Rules.ISOLATION)
                        ? ofHistory.name()
                        : promise;
        object.put(
                "ruleNames",
                names.stream().map(name -> name.isEmpty() ? checked : name).distinct().toList());
        if (files.parameters().plantedBug() != null) {
            object.put("plantedBug", files.parameters().plantedBug());
        }
        if (why != null) {
            object.put("promise", promise);
        }
        object.put("repeat", RepeatCommand.of(files));
        if (digest != null) {
            object.put("digest", digest);
        }
        object.put(
                "events",
                why == null
                        ? List.of()
                        : why.events().stream()
                                .map(e -> JsonMapper.shared().readTree(HistoryWriter.line(e)))
                                .toList());
        if (why != null && why.anomaly() != null) {
            object.put("anomaly", why.anomaly());
        }
        object.put("answers", why == null ? List.of() : why.answers());
        object.put("reasons", files.results().reasons());
        object.put("situation", diagnosedRun.diagnosis().situation());
        object.put(
                "surroundings",
                Stream.concat(
                                diagnosedRun.diagnosis().surroundings().stream(),
                                files.results().stuckNodes().stream())
                        .toList());
        object.put("diagnosis", diagnosedRun.diagnosis());
        printJson(object);
    }

    /**
     * @param notes the assumptions of a check that has just run
     */
    void print(DiagnosedRun diagnosedRun, SavedRun files, List<String> notes) {
        // Most warnings are about exceptions, and count only if the nodes' output is gone.
        List<String> warnings =
                diagnosedRun.diagnosis().exceptions().isEmpty()
                        ? files.results().warnings()
                        : List.of();
        List<String> untold =
                Stream.concat(notes.stream(), warnings.stream())
                        .distinct()
                        .filter(note ->
                                !(diagnosedRun.diagnosis().words() + diagnosedRun.proof())
                                        .contains(note))
                        .toList();
        ExplanationView.lines(diagnosedRun, true, untold, histories.width())
                .forEach(histories.out()::println);
        List<String> more = new ArrayList<>(files.results().stuckNodes());
        more.addAll(diagnosedRun.otherFindings());
        if (!more.isEmpty()) {
            histories.out().println();
            histories.out().println("Other findings:");
            more.forEach(line ->
                    TextLines.wrap("  ", line, histories.width())
                            .forEach(histories.out()::println));
        }
    }

    private void printJson(Map<String, ?> object) {
        histories.out().println(histories.toJson(object));
    }

    void say(String sentence) {
        TextLines.wrap("", sentence, histories.width()).forEach(histories.out()::println);
    }

    void printRepeat(SavedRun files) throws IOException {
        String repeat = RepeatCommand.of(files);

        if (!repeat.isEmpty()) {
            histories.out().println();
            histories.out().println("To repeat: " + repeat);
        }
        Showed showed = showed(files);

        if (showed.digest() != null) {
            histories
                    .out()
                    .println(
                            "To go back in time, type in './raft': load "
                                    + ShortPath.argument(files.folder()));
        }
        if (showed.isFailureElsewhere() && !showed.simulation().equals(Showed.REAL_TIME)) {
            say("Another version of the lab saved this run, so a replay may differ.");
        }
    }

    private static Showed showed(SavedRun files) throws IOException {
        Path scenario = files.folder().resolve(ScenarioFile.NAME);
        return Files.exists(scenario) ? ScenarioFile.showed(scenario) : Showed.NOTHING;
    }
}
