package raft.shell.test;

import picocli.CommandLine;

import raft.harness.faults.Promise;
import raft.harness.files.ShellWords;
import raft.harness.plan.Settings;
import raft.harness.run.RunFolder;
import raft.harness.storms.Finding;
import raft.harness.storms.RealRunner;
import raft.harness.storms.SearchOptions;
import raft.harness.storms.SearchResult;
import raft.harness.storms.StormSearch;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.shell.command.OwnPrograms;
import raft.shell.command.ProgressLine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Runs a {@link StormSearch} for a command, and prints what it finds. */
final class StormSearching implements StormSearch.Observer {
    static final int WIDTH_MAX = 2 * Runtime.getRuntime().availableProcessors();
    static final Duration SHRINKING = Duration.ofSeconds(30);

    private static final long PROGRESS_NANOS = 5_000_000_000L;

    private final Subject subject;
    private final Path root;
    private final CommandLine command;
    private final Stopping stop;
    private final ProgressLine progress;
    private final boolean printsFindings;
    private long nextProgressNanos = System.nanoTime();

    /**
     * @param root the folder of all runs
     */
    StormSearching(
            Subject subject,
            Path root,
            CommandLine command,
            Stopping stop,
            boolean printsFindings) {
        this.printsFindings = printsFindings;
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

    SearchResult run(SearchOptions asked) throws IOException, InterruptedException {
        if (subject instanceof Programs) {
            OwnPrograms.ofUser().add(subject.choice().simulatedNodes());
        }
        try (progress) {
            SearchResult result =
                    StormSearch.run(
                            asked,
                            new RealRunner(subject, root, OneTest.VERSION.get(), this::tell),
                            this);
            if (!result.runs().isEmpty()) {
                RunFolder.pointLatest(
                        root.toAbsolutePath(), result.runs().getFirst().folder().toAbsolutePath());
            }
            return result;
        }
    }

    @Override
    public synchronized void tell(String line) {
        progress.clear();
        SearchReport.say(command.getErr(), "", line);
    }

    @Override
    public void progress(String line) {
        if (System.nanoTime() - nextProgressNanos >= 0) {
            nextProgressNanos = System.nanoTime() + PROGRESS_NANOS;
            progress.show(line, SearchReport.columns());
        }
    }

    @Override
    public void found(Finding finding) {
        if (printsFindings) {
            progress.clear();
            SearchReport.print(finding, command);
        }
    }

    @Override
    public double load() {
        return SideBySide.machineLoad();
    }

    @Override
    public boolean isStopped() {
        return stop.isRequested();
    }
}
