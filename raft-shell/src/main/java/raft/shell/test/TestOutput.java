package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.explain.report.DiagnosedRun;
import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.RunGaps;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.explain.report.SideBySideRunResults;
import raft.harness.explain.report.TerminalSummary;
import raft.harness.faults.FaultChoice;
import raft.harness.faults.GoalCounts;
import raft.harness.faults.Promise;
import raft.harness.judge.CoverageTotals;
import raft.harness.judge.FindingSignature;
import raft.harness.judge.Outcome;
import raft.harness.judge.Overheard;
import raft.harness.plan.RequestedSettings;
import raft.harness.plan.Settings;
import raft.harness.plan.coverage.Coverage;
import raft.harness.plan.coverage.CoverageSummary;
import raft.harness.search.SavedFinding;
import raft.harness.search.engine.MissedGoalExplainer;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.subject.Subject;
import raft.harness.support.files.FileFormat;
import raft.harness.support.files.ShellWords;
import raft.shell.command.OutputForm;
import raft.shell.live.Session;
import raft.shell.subject.SavedSubject;
import raft.shell.view.DiagnosisView;
import raft.shell.view.ExplanationView;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What {@code ./raft test} prints: results on standard output, and all else on standard error. */
record TestOutput(CommandLine command, @Nullable Session session, OutputForm form) {

    /** What follows the explanation: the report, the next commands, and the prompt. */
    private static final int COMMAND_LINES = 8;

    void tell(String line) {
        say(command.getErr(), line);
    }

    /** Prints what limits a valid verdict. With JSON, it goes to standard error. */
    void printCaveats(List<String> sentences) {
        PrintWriter to = form == OutputForm.JSON ? command.getErr() : command.getOut();
        TextLines.wrapEach(sentences, columns()).forEach(line -> say(to, line));
    }

    /**
     * Prints what a run of a saved plan has shown instead of its finding, or has left unchecked.
     */
    void printAboutPlan(RequestedSettings.Faults faults, Results results) {
        FindingSignature finding = faults.finding();
        Overheard.Reading messages = results.messages();
        boolean hasPassed = Outcome.of(results.verdict()) == Outcome.VALID;
        String caveat = "";
        if (finding != null) {
            caveat =
                    hasPassed
                            ? finding.caveat(messages)
                            : finding.otherFinding(results.signatures());
        } else if (hasPassed
                && faults.planFile() != null
                && messages != null
                && !messages.rulesOff().isEmpty()) {
            caveat =
                    "The schedule names no violation. This pass says nothing about the invariants"
                            + " that were off: "
                            + String.join(", ", messages.rulesOff())
                            + ".";
        }
        printCaveats(caveat.isEmpty() ? List.of() : List.of(caveat));
    }

    /** Prints the last words of a command whose runs of a plan have all passed. */
    void printPassesOfPlan(int runCount) {
        String passes =
                runCount == 1
                        ? "One pass of a schedule proves"
                        : runCount + " passes of a schedule prove";
        printCaveats(
                List.of(
                        passes
                                + " little: a bug may need another timing of the same faults. To"
                                + " check a fix, use 'raft replay'."));
    }

    static String summary(Settings settings) {
        Path plan = settings.asked().faults().planFile();
        String faults =
                plan == null
                        ? settings.faults().names().replace(FaultChoice.OPTIONAL, "")
                        : "from " + plan;
        return "workload "
                + settings.load().workload()
                + ", faults "
                + faults
                + ", seed "
                + settings.seed();
    }

    /**
     * Prints the end of a test, after all its runs. Without accepted findings, its last run has
     * said it all.
     */
    void printVerdict(Results last, Outcome outcome, List<AcceptedFinding> accepted) {
        if (form == OutputForm.JSON) {
            ObjectNode json = json(last).put("verdict", outcome.label());
            if (!accepted.isEmpty() && outcome != Outcome.VIOLATION) {
                json.putPOJO("accepted", accepted.getFirst());
            }
            SimOutput.print(command.getOut(), json.toString());
        } else if (outcome != Outcome.of(last.verdict())) {
            String reason =
                    switch (outcome) {
                        case VALID -> "the test found only accepted findings.";
                        case INSUFFICIENT_EVIDENCE ->
                                "accepted findings have cut every run short; fix or waive them.";
                        case UNKNOWN, ERROR, VIOLATION ->
                                "the test has no certain verdict; run it again.";
                    };
            printCaveats(List.of(outcome.heading() + ": " + reason));
        }
    }

    /** Prints one run as text. */
    void print(OneTest test, Results results, Outcome outcome, boolean isLastTest) {
        PrintWriter out = command.getOut();
        ProgramTest program = test.request.program();
        if (form == OutputForm.TEXT) {
            boolean listsGoals =
                    outcome == Outcome.VALID
                            && program != null
                            && test.settings.members().size() > 1
                            && !results.faults().isEmpty();
            printSummary(results, !listsGoals);
            ProgramAdvice advice =
                    program == null ? null : new ProgramAdvice(program.tested, test.settings);
            Path run = Path.of(results.run());
            if (outcome == Outcome.VIOLATION) {
                if (!test.request.subject().choice().isOwnNode()
                        && (test.request.subject().mode().runsInMemory()
                                || !results.faults().isEmpty())) {
                    out.println(
                            "Make it smaller: "
                                    + ShellWords.lab("shrink ")
                                    + ShortPath.argument(run));
                }
                out.println("To explain: " + RepeatCommand.explaining(run));

                if (results.signatures().size() == 1
                        && results.signatures().getFirst().isOnlyStale()
                        && isOfUser(test.request.subject())) {
                    say(
                            out,
                            "If your store does not guarantee fresh reads yet, go on with --waive"
                                    + " fresh-reads.");
                }
            }
            if (listsGoals) {
                coverageLines(test, results).forEach(out::println);
            }
            String more =
                    outcome == Outcome.VALID && isLastTest && advice != null
                            ? advice.searchMore(results)
                            : "";
            if (!more.isEmpty()) {
                out.println(more);
            }
            Subject subject = test.request.subject();
            if (!subject.choice().isOwnNode()
                    && !subject.mode().runsInMemory()
                    && subject.choice().binArguments().isEmpty()
                    && isLastTest
                    && test.settings.members().size() > 1
                    && results.operations() > 0
                    && test.settings.plan() == null) {
                out.println(
                        (outcome == Outcome.VIOLATION
                                        ? "To look for more: "
                                        : "One run proves little. Search more: ")
                                + searchCommand(subject, test.settings));
            }
        }
        out.flush();
    }

    /** Prints the verdict of a run, with a short explanation of its violation. */
    void printSummary(Results results) {
        printSummary(results, false);
    }

    private void printSummary(Results results, boolean namesGoals) {
        DiagnosedRun diagnosedRun = diagnosedRun(results, command.getErr());
        int width = columns();
        int room =
                DiagnosisView.SCREEN_LINES
                        - COMMAND_LINES
                        - Math.ceilDiv(TerminalSummary.verdictLine(results).length(), width);
        TerminalSummary.lines(
                        results,
                        diagnosedRun == null
                                ? List.of()
                                : ExplanationView.brief(
                                        diagnosedRun,
                                        !TerminalSummary.tells(results, diagnosedRun),
                                        width,
                                        room),
                        RunGaps.of(
                                results,
                                new SavedRun(Path.of(results.run())).parameters(),
                                namesGoals),
                        lines -> TextLines.wrapEach(lines, width))
                .forEach(line -> say(command.getOut(), line));
        if (diagnosedRun != null && diagnosedRun.trigger() != null) {
            debugLine(Path.of(results.run())).forEach(command.getOut()::println);
        }
    }

    /** Returns nothing unless a debugger can reach the nodes of this run. */
    static Stream<String> debugLine(Path run) {
        return Stream.of(RepeatCommand.debugging(new SavedRun(run)))
                .filter(words -> !words.isEmpty())
                .map("To debug: "::concat);
    }

    ObjectNode json(Results results) {
        ObjectNode json = JsonMapper.shared().valueToTree(results);
        addDiagnosis(json, diagnosedRun(results, command.getErr()));
        CoverageTotals messages = CoverageTotals.of(results.messages());
        if (messages.orNull() != null) {
            json.set(CoverageTotals.FIELD, JsonMapper.shared().valueToTree(messages));
        }
        return json;
    }

    private static @Nullable DiagnosedRun diagnosedRun(Results results, PrintWriter err) {
        return results.verdict().equals(Outcome.VIOLATION.label())
                ? explained(Path.of(results.run()), err)
                : null;
    }

    /**
     * Explains a run with a violation, or returns null. A bug in the explanation must not hide
     * that.
     */
    static @Nullable DiagnosedRun explained(Path run, PrintWriter err) {
        try {
            return DiagnosedRun.of(run);
        } catch (RuntimeException e) {
            err.println("raft: the explanation crashed, please report it: " + e);
            return null;
        }
    }

    private static List<String> coverageLines(OneTest test, Results results) {
        Coverage coverage = new Coverage();
        coverage.goals().addAll(GoalCounts.of(results.situations()));
        var advisor =
                new MissedGoalExplainer(
                        test.request.subject(),
                        test.request.subject().mode(),
                        test.settings.members().size(),
                        test.settings.asked().waived(),
                        coverage.goals());
        coverage.advise(advisor::needs);
        return CoverageSummary.lines(coverage, "a search may");
    }

    private int columns() {
        return session == null ? TerminalSize.columns() : session.columns();
    }

    private static boolean isOfUser(Subject subject) {
        return !subject.choice().isOwnNode() && subject.choice().system() == null;
    }

    private static void addDiagnosis(ObjectNode json, @Nullable DiagnosedRun diagnosedRun) {
        if (diagnosedRun != null) {
            json.set("diagnosis", JsonMapper.shared().valueToTree(diagnosedRun.diagnosis()));
        }
    }

    /** Returns the results of a finding's run, with what its search knows about it. */
    static ObjectNode json(SavedFinding finding, PrintWriter err) {
        ObjectNode json =
                JsonMapper.shared().createObjectNode().put("verdict", Outcome.VIOLATION.label());
        if (finding.hasRun()) {
            new SavedRun(finding.evidence()).resultsJson().forEachEntry(json::set);
            json.remove(FileFormat.FIELD);
            addDiagnosis(json, explained(finding.evidence(), err));
        }
        // A merge has moved the run.
        String run = SavedRun.results(json).run();
        if (run.isEmpty() || !Files.exists(Path.of(run))) {
            json.put("run", finding.hasRun() ? finding.evidence().toString() : "");
        }
        return json.put("finding", finding.title())
                .putPOJO("signature", finding.signature())
                .putPOJO("preconditions", finding.preconditions())
                .put("count", finding.count())
                .put("repeat", finding.repeat())
                .put("explain", finding.explain());
    }

    /** Prints the results of two systems or images in one table. */
    void compare(String one, Results first, String other, Results second) {
        if (form == OutputForm.TEXT) {
            SideBySideRunResults.lines(one, first, other, second)
                    .forEach(command.getOut()::println);
            command.getOut().flush();
        }
    }

    /**
     * Prints a line. On a terminal, a long line is broken between words. A line with a path stays
     * whole, so that the user can copy it.
     */
    private void say(PrintWriter to, String line) {
        if (session == null || !TerminalSize.isOfTerminal() || line.contains("/")) {
            to.println(line);
        } else {
            TextLines.wrapEach(List.of(line), columns()).forEach(to::println);
        }
        to.flush();
    }

    /** Returns the command that searches what a test has tested. */
    private static String searchCommand(Subject subject, Settings settings) {
        List<String> words = new ArrayList<>(List.of("search"));
        if (SavedSubject.optionsFileOf(subject.choice()) == null) {
            words.addAll(subject.arguments());
            int count = settings.members().size();
            ShellWords.add(
                    words, "--nodes", count == 5 || !subject.nodes().isEmpty() ? null : count);
        }
        ShellWords.add(
                words,
                "--waive",
                settings.asked().waived().isEmpty()
                        ? null
                        : Promise.labels(settings.asked().waived()));
        ShellWords.add(words, "--max-outage", settings.asked().maxOutage());
        return ShellWords.lab(ShellWords.line(words));
    }
}
