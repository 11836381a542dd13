package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.harness.run.PlantedBug;
import raft.harness.search.PlantedBugScore;
import raft.shell.command.Candidates;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.OutputForm;
import raft.shell.command.SecondsOption;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** {@code ./raft sim score}: counts the planted bugs that the simulation finds. */
@Command(
        name = "score",
        mixinStandardHelpOptions = true,
        header = "Measure how many mutants the lab finds",
        description = {
            "Measure how many mutants the lab finds. A mutant is the lab's own node with a"
                + " deliberate bug. Some harmless changes are tried too, and must not be reported"
                + " as bugs. In the table, 'sim s' is simulated seconds; 'ops' and 'faults' give"
                + " the size of the shrunk run."
        },
        footer = {"Examples:", "  ./raft sim score", "  ./raft sim score --bug C1,L1,mine.json"})
final class SimScoreCommand implements Callable<Integer> {
    /**
     * Maximum processor time for one bug. It is generous, so that a slow machine gets the same
     * score.
     */
    private static final int SECONDS_EACH = 300;

    private static final int SECONDS_EACH_IN_BUDGET = 60;

    private static final int SHRINK_SECONDS = 3;

    @Option(
            names = "--bug",
            split = ",",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description = "only these mutants: ids, or JSON files with your own (default: all)")
    @Nullable List<String> bugs;

    @Option(
            names = "--count",
            defaultValue = "1200",
            paramLabel = "N",
            description = "maximum number of seeds per mutant (default: 1200)")
    int count;

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "0",
            description = "real time for all mutants together (default: no limit)")
    int budget;

    @Option(
            names = "--no-shrink",
            description = "do not shrink the failing runs; saves up to 3 s per mutant")
    boolean noShrink;

    @Option(
            names = "--jobs",
            defaultValue = "2",
            paramLabel = "N",
            description = "number of threads (default: 2)")
    int jobs;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    OutputForm output = OutputForm.TEXT;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        List<String> ids = bugs == null ? PlantedBug.ids() : bugs;
        try {
            ids.forEach(PlantedBug::named);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        List<PlantedBugScore.Line> lines =
                PlantedBugScore.run(
                        ids,
                        Home.nodeSources(),
                        count,
                        secondsEach(),
                        noShrink ? 0 : SHRINK_SECONDS,
                        budget,
                        jobs,
                        line ->
                                SimOutput.print(
                                        spec.commandLine().getErr(),
                                        line.bug() + ": " + found(line)));
        if (output == OutputForm.JSON) {
            lines.forEach(
                    line -> SimOutput.print(out, JsonMapper.shared().writeValueAsString(line)));
            return lines.stream().allMatch(PlantedBugScore.Line::right)
                    ? ExitStatus.VALID
                    : ExitStatus.VIOLATION;
        }
        SimOutput.print(out, "bug   seeds  sim s   cpu s  ops faults  what");
        for (PlantedBugScore.Line line : lines) {
            SimOutput.print(
                    out,
                    String.format(
                            Locale.ROOT,
                            "%-4s %6d %6.0f %7.1f %4s %6s  %s%s | %s",
                            line.bug(),
                            line.seedCount(),
                            line.simulatedSeconds(),
                            line.seconds(),
                            line.operationCount() < 0 ? "-" : line.operationCount(),
                            line.faultCount() < 0 ? "-" : line.faultCount(),
                            line.right() ? "" : "WRONG: ",
                            line.title(),
                            found(line)));
        }
        List<PlantedBugScore.Line> tried =
                lines.stream().filter(PlantedBugScore.Line::tried).toList();
        long planted = tried.stream().filter(line -> !line.benign()).count();
        long caught = tried.stream().filter(l -> !l.benign() && l.right()).count();
        long alarms = tried.stream().filter(l -> l.benign() && !l.right()).count();
        SimOutput.print(
                out,
                String.format(
                                "detection score: %d of %d bugs caught, %d of %d harmless edits"
                                        + " reported as bugs",
                                caught, planted, alarms, tried.size() - planted)
                        + (tried.size() == lines.size()
                                ? ""
                                : "; bugs or edits that could not be tried: "
                                        + (lines.size() - tried.size()))
                        + (lines.size() == ids.size()
                                ? ""
                                : "; bugs or edits skipped for lack of time: "
                                        + (ids.size() - lines.size())));
        return caught == planted && alarms == 0 ? ExitStatus.VALID : ExitStatus.VIOLATION;
    }

    /** Returns the time limit per bug, so that a few hard bugs cannot use up the budget. */
    private int secondsEach() {
        return budget == 0 ? SECONDS_EACH : Math.clamp(budget / 20, 2, SECONDS_EACH_IN_BUDGET);
    }

    private static String found(PlantedBugScore.Line line) {
        return !line.tried() ? line.words() : line.rule().isEmpty() ? "nothing found" : line.rule();
    }
}
