package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.Outcome;
import raft.harness.search.SavedFailure;
import raft.harness.search.triage.FailureShrinker;
import raft.harness.support.files.FileTools;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.history.NamedRun;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

/** {@code ./raft shrink}: hands a saved failure to {@link FailureShrinker}. */
@Command(
        name = "shrink",
        mixinStandardHelpOptions = true,
        header = "Remove the faults that a failure does not need",
        description = {
            "Make the failure of any test or search smaller, and save it as the latest run.",
            "The status is 1 after shrinking, and 2 if the failure does not show again."
        },
        footer = {"Examples:", "  ./raft shrink", "  ./raft shrink 8 --bug M1 --file small.json"})
public final class ShrinkCommand extends SavedFailureCommand {
    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long to shrink (default: 60s; up to 10m for a test in real time)")
    private @Nullable Duration budget;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "also write the small test case or fault schedule to this file")
    private @Nullable Path file;

    private volatile int status = ExitStatus.FAILURE;

    @Override
    void begin() {
        if (file != null && Files.isDirectory(file)) {
            throw new UsageException("--file " + file + " is a folder; name a file in it");
        }
    }

    @Override
    int run(NamedRun named) throws IOException, InterruptedException {
        if (named.session() != null) {
            throw new UsageException(
                    "a session of the shell has no fault schedule to shrink; edit its script"
                            + " instead");
        }
        if (named instanceof NamedRun.Kept kept && kept.isFolder()) {
            throw new UsageException("'shrink' needs one finding; name its file");
        }
        ReplayTarget target = target(named);
        SavedFailure source = target.source();
        requireOtherFile(Stream.of(Path.of(run), source.scenarioFile(), source.planFile()));
        if (source.hasPassed()) {
            throw new UsageException(
                    ShortPath.of(source.path()) + " has no violation; name the run of a finding");
        }
        return run(target);
    }

    private void requireOtherFile(Stream<@Nullable Path> inputs) throws IOException {
        for (Path input : inputs.filter(Objects::nonNull).filter(Files::exists).toList()) {
            if (file != null && Files.exists(file) && Files.isSameFile(input, file)) {
                throw new UsageException(
                        "shrinking would overwrite " + file + "; name another file with --file");
            }
        }
    }

    @Override
    int run(ReplayTarget target) throws IOException, InterruptedException {
        try (Stopping stop = Stopping.of(target.subject(), session, histories.err(), () -> status);
                var console = new SearchConsole(spec.commandLine(), stop::isRequested, form())) {
            SavedSubject.notices(target.subject()).forEach(console::tell);
            FailureShrinker.Shrunk shrunk =
                    new FailureShrinker(
                                    target.source(),
                                    target.options(histories.root(), budget),
                                    console)
                            .shrink(target.subject());
            status = shrunk == null ? ExitStatus.UNKNOWN : ExitStatus.VIOLATION;
            if (shrunk == null) {
                printNotShown(target.source(), console);
            } else {
                print(shrunk, console);
            }
        }
        return status;
    }

    private void printNotShown(SavedFailure source, SearchConsole console) {
        console.print(
                source.hasFailed()
                        ? "The failure did not show again, so nothing was shrunk."
                        : "This run does not fail, so there is nothing to shrink.");
        if (histories.json()) {
            SimOutput.print(
                    histories.out(),
                    JsonMapper.shared()
                            .createObjectNode()
                            .put("verdict", Outcome.UNKNOWN.label())
                            .toString());
        } else if (source.hasFailed()) {
            SimOutput.print(histories.out(), "To check a fix: " + RepeatCommand.of(source.path()));
        }
    }

    static String sizes(FailureShrinker.Shrunk shrunk) {
        return shrunk.isSmaller()
                ? "Shrunk from " + shrunk.before() + " to " + shrunk.after() + "."
                : "No smaller run has failed, so it stays at " + shrunk.after() + ".";
    }

    private void print(FailureShrinker.Shrunk shrunk, SearchConsole console) throws IOException {
        console.found(shrunk.finding(), shrunk.recorded());
        console.print(sizes(shrunk));
        if (histories.json()) {
            SimOutput.print(
                    histories.out(), TestOutput.json(shrunk.finding(), histories.err()).toString());
        }
        if (file != null) {
            Files.createDirectories(file.toAbsolutePath().getParent());
            FileTools.writeText(file, Files.readString(shrunk.schedule()));
            SimOutput.print(
                    histories.json() ? histories.err() : histories.out(),
                    "To repeat the file: " + RepeatCommand.of(file));
        }
    }
}
