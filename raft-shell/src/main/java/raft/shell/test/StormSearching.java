package raft.shell.test;

import picocli.CommandLine;

import raft.checker.history.HistoryEvent;
import raft.harness.faults.Promise;
import raft.harness.files.ShellWords;
import raft.harness.plan.Asked;
import raft.harness.plan.Load;
import raft.harness.plan.Policy;
import raft.harness.plan.Settings;
import raft.harness.report.Explained;
import raft.harness.report.Results;
import raft.harness.report.ShortPath;
import raft.harness.report.Summary;
import raft.harness.run.RunFolder;
import raft.harness.storms.Finding;
import raft.harness.storms.SearchVerdict;
import raft.harness.storms.StormSearch;
import raft.harness.storms.Trial;
import raft.harness.storms.Tried;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.shell.command.ProgressLine;
import raft.shell.view.DiagnosisView;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a {@link StormSearch} for a command, and prints what it finds. */
final class StormSearching implements StormSearch.Observer {
    static final int WIDTH_MAX = 2 * Runtime.getRuntime().availableProcessors();
    static final Duration SHRINKING = Duration.ofSeconds(20);

    private static final Duration CHECK_TIME = Duration.ofSeconds(10);
    private static final long LOAD_MILLIS = 150;
    private static final int FAULTS_SHOWN_MAX = 12;

    private final Subject subject;
    private final Path root;
    private final CommandLine command;
    private final Stopping stop;
    private final ProgressLine progress;

    /**
     * @param root the folder of all runs
     */
    StormSearching(Subject subject, Path root, CommandLine command, Stopping stop) {
        this.subject = subject;
        this.root = root;
        this.command = command;
        this.stop = stop;
        this.progress = ProgressLine.onStandardError(command.getErr(), "");
    }

    /**
     * Returns the members of the small and of the large cluster.
     *
     * @param count 0 unless the user has chosen the number of nodes
     */
    static List<List<String>> sizes(Subject subject, int count) {
        return IntStream.of(subject.takesAnySize() ? 3 : 5, 5)
                .map(usual -> count == 0 ? usual : count)
                .mapToObj(
                        size ->
                                IntStream.rangeClosed(1, size)
                                        .mapToObj(number -> "n" + number)
                                        .toList())
                .toList();
    }

    /** Returns the command that searches what a test has tested. */
    static String command(Subject subject, Settings settings) {
        List<String> words = new ArrayList<>(subject.arguments());
        int count = settings.members().size();
        ShellWords.add(words, "--nodes", count == 5 ? null : count);
        ShellWords.add(
                words,
                "--waive",
                settings.asked().waived().isEmpty()
                        ? null
                        : Promise.labels(settings.asked().waived()));
        return ShellWords.lab("sim run ") + ShellWords.line(words);
    }

    StormSearch.Totals run(StormSearch.Asked asked) throws IOException, InterruptedException {
        // The first look at the load only begins a measurement.
        var _ = load();
        Thread.sleep(LOAD_MILLIS);
        try (progress) {
            StormSearch.Totals totals = StormSearch.run(asked, this::run, this);
            RunFolder.pointLatest(root.toAbsolutePath(), totals.kept().folder().toAbsolutePath());
            return totals;
        }
    }

    private Tried run(Trial trial, Consumer<HistoryEvent> events, BooleanSupplier isOver)
            throws IOException, InterruptedException {
        Load load = trial.load();
        Asked asked =
                new Asked(
                        new Asked.Clients(
                                load.workload(),
                                trial.isFirst() ? null : load.rate(),
                                load.clients(),
                                trial.isFirst() ? null : load.timeout(),
                                Duration.ZERO,
                                null),
                        new Asked.Faults(null, null, null, trial.plan(), null, false, null),
                        trial.time(),
                        null,
                        trial.waived());
        Policy usual = subject.policy();
        Policy policy =
                usual.with(Policy.Trait.IS_TRIAL, true)
                        .with(
                                Policy.Trait.TESTS_CLIENT,
                                trial.isFirst() && usual.has(Policy.Trait.TESTS_CLIENT));
        ProgramTest program =
                subject instanceof Programs bin
                        ? new ProgramTest(bin, new ProgramTestOptions())
                        : null;
        OneTest test =
                new OneTest(
                        new TestRequest(subject, program, trial.members(), asked, null),
                        Settings.of(asked, policy, trial.members(), trial.seed()),
                        policy,
                        trial.haste(),
                        events);
        return test.tried(trial, test.run(root, CHECK_TIME, List.of(), _ -> {}, stop, isOver));
    }

    @Override
    public void tell(String line) {
        progress.clear();
        say(command.getErr(), "", line);
    }

    @Override
    public void progress(String line) {
        progress.show(line, columns());
    }

    @Override
    public double load() {
        return SideBySide.machineLoad();
    }

    @Override
    public boolean isStopped() {
        return stop.isRequested();
    }

    /** Prints the findings, and what the search has covered. */
    void print(StormSearch.Totals totals) {
        PrintWriter out = command.getOut();
        int number = 0;
        for (Finding finding : totals.findings()) {
            out.println();
            out.println("Finding " + ++number + ": " + finding.kind().words());
            Explained explained = TestOutput.explained(finding.run().results(), command.getErr());
            if (explained == null) {
                say(out, "  ", finding.words());
            } else {
                DiagnosisView view = new DiagnosisView(explained.diagnosis(), columns() - 2);
                Stream.concat(view.firstScreen().stream(), view.rawProof().stream())
                        .forEach(line -> out.println(("  " + line).stripTrailing()));
                out.println();
            }
            printFaults(finding, out);
            out.println("  To explain: " + explain(finding));
            out.println("  To repeat at true speed: " + repeat(finding));
        }
        out.println();
        if (!totals.unconfirmed().isEmpty()) {
            say(
                    out,
                    "",
                    "Not counted, because it happened only with fast clocks: "
                            + totals.unconfirmed().stream()
                                    .sorted()
                                    .map(Finding.Kind::words)
                                    .collect(Collectors.joining(", "))
                            + ".");
        }
        SimOutput.printWrapped(out, conclusion(totals));
    }

    /** Returns what a search has covered, and then its verdict. */
    static List<String> conclusion(StormSearch.Totals totals) {
        List<String> lines = new ArrayList<>(totals.messages().lines());
        SearchVerdict verdict = totals.verdict();
        if (!verdict.caveat().isEmpty()) {
            lines.add((verdict.isInconclusive() ? "NOT ENOUGH: " : "Warning: ") + verdict.caveat());
        }
        lines.add(summary(totals));
        return lines;
    }

    private static void printFaults(Finding finding, PrintWriter out) {
        Trial trial = finding.run().trial();
        int count = trial.plan().faults().size() / finding.rounds();
        say(
                out,
                "  ",
                "A plan of "
                        + count
                        + (count == 1 ? " fault" : " faults")
                        + " on "
                        + trial.members().size()
                        + " nodes"
                        + (finding.rounds() > 1
                                ? ", played " + finding.rounds() + " times in a row,"
                                : "")
                        + (finding.runCount() > 1
                                ? " failed in "
                                        + finding.failedCount()
                                        + " of "
                                        + finding.runCount()
                                        + " runs"
                                : " failed")
                        + (trial.haste().speed() > 1
                                ? ", with clocks at "
                                        + trial.haste().speed()
                                        + " times their speed."
                                : ", at true speed."));
        if (count <= FAULTS_SHOWN_MAX) {
            for (Results.FaultResult fault :
                    finding.run().results().faults().stream()
                            .filter(one -> one.id() <= count)
                            .toList()) {
                out.println(
                        TextLines.fit(
                                String.format(
                                        Locale.ROOT,
                                        "    %5.1f s  %s",
                                        fault.askedMillis() / 1e3,
                                        fault.action()),
                                columns()));
            }
        }
    }

    static String explain(Finding finding) {
        return ShellWords.lab("why ") + ShortPath.argument(finding.run().folder());
    }

    static String repeat(Finding finding) {
        return finding.repeat() + " --test-count 5";
    }

    /** Returns the verdict of a search, in one line. */
    private static String summary(StormSearch.Totals totals) {
        int count = totals.findings().size();
        String verdict =
                switch (totals.verdict().outcome()) {
                    case VIOLATION ->
                            "VIOLATION: " + count + (count == 1 ? " finding" : " findings");
                    case VALID -> "No violation";
                    default -> "NOT ENOUGH EVIDENCE: nothing was found";
                };
        return String.format(
                Locale.ROOT,
                "%s in %d storms of %.0f s%s.%s",
                verdict,
                totals.stormCount(),
                totals.seconds(),
                totals.sawLeader() ? ", with " + totals.leaderCount() + " changes of leader" : "",
                totals.waived().isEmpty()
                        ? ""
                        : " "
                                + Summary.waived(
                                        totals.waived().stream()
                                                .sorted()
                                                .map(Promise::label)
                                                .toList())
                                + ".");
    }

    private static void say(PrintWriter to, String indent, String text) {
        TextLines.wrap(indent, text, columns()).forEach(to::println);
        to.flush();
    }

    private static int columns() {
        return Integer.getInteger("raft.terminal.columns", 80);
    }
}
