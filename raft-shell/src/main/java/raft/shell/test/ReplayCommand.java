package raft.shell.test;

import com.google.common.collect.Comparators;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.replay.ReplayLauncher;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.OutputForm;
import raft.shell.history.NamedRun;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * {@code ./raft replay}: finds a saved run or file and its nodes, and hands them to {@link
 * ReplayLauncher}.
 */
@Command(
        name = "replay",
        mixinStandardHelpOptions = true,
        header = "Repeat a saved run or finding, and check a fix",
        description = {
            "Repeat a saved run on the program in this project. If its finding does not show,"
                    + " also try variations of its faults, because a fix may be incomplete.",
            "The last line is CAME BACK, FIXED, NOT SHOWN or DIVERGED (docs/replay.md)."
        },
        footer = {
            "Examples:",
            "  ./raft replay",
            "  ./raft replay --debug",
            "  ./raft replay double-vote.json --budget 5m",
            "  ./raft replay 42 --bug L1 --events"
        })
public final class ReplayCommand extends SavedFailureCommand {

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long to try (default: as many runs as are needed to confirm a fix)")
    private @Nullable Duration budget;

    @Mixin private DeadlineOption deadline = new DeadlineOption();
    @Mixin private DebugOptions debug = new DebugOptions();
    @Mixin private EventOptions events = new EventOptions();

    private volatile int status = ExitStatus.FAILURE;
    private @Nullable ReplayResult lastResult;
    private Deadline end = Deadline.NEVER;
    private boolean wasStopped;

    @Override
    void begin() {
        debug.check(session != null && session.isInteractive(), histories.json(), budget != null);
        if (debug.isWanted() && deadline.limit != null) {
            throw new UsageException(
                    "a debugger waits for you, so it has no deadline; leave --deadline out");
        }
        end = deadline.stop(session != null && session.isInteractive());
    }

    @Override
    int run(NamedRun named) throws IOException, InterruptedException {
        if (named instanceof NamedRun.Kept(KeptFindings kept, boolean isFolder)) {
            return replayKept(kept, isFolder);
        }
        Path journey = named.session();
        return journey == null ? run(target(named)) : replaySession(journey);
    }

    /** In a whole folder, an accepted finding may show, and a regression test need only pass. */
    private int replayKept(KeptFindings kept, boolean isFolder)
            throws IOException, InterruptedException {
        if (kept.byName().isEmpty() || (isFolder && debug.isWanted())) {
            throw new UsageException(
                    kept.byName().isEmpty()
                            ? run + " has no finding; add one with 'raft findings keep'"
                            : "--debug needs one finding; name its file");
        }
        PrintWriter out = histories.json() ? histories.err() : histories.out();
        Outcome worst = Outcome.VALID;
        for (String name : kept.byName().keySet()) {
            SimOutput.print(out, "Kept finding " + name + ": " + kept.named(name).title());
            lastResult = null;
            int own = run(target(kept.playable(name)));
            ReplayResult result = lastResult;
            if (result == null) {
                return own;
            }
            boolean isAccepted = kept.named(name).accepted() != null;
            if (isAccepted && result.kind() == ReplayResult.Kind.FIXED) {
                kept.noteFix(name);
                SimOutput.print(
                        out,
                        "To end its acceptance: "
                                + ShellWords.lab("findings keep " + ShellWords.quoted(name)));
            }
            AcceptedFinding accepted = isFolder ? covering(kept, result) : null;
            if (accepted != null) {
                SimOutput.print(out, accepted.line());
            }
            // Nobody claims that an open finding is fixed, so its replay owes no evidence.
            boolean isOpen = isFolder && isAccepted && result.outcome().isInconclusive();
            worst =
                    Comparators.max(
                            worst, accepted != null || isOpen ? Outcome.VALID : result.outcome());
            if (wasStopped) {
                return Comparators.max(worst, Outcome.UNKNOWN).exitStatus();
            }
        }
        return worst.exitStatus();
    }

    /** Returns null unless acceptances cover all that the replay has shown. */
    private static @Nullable AcceptedFinding covering(KeptFindings kept, ReplayResult result)
            throws IOException {
        AcceptedFinding accepted = null;
        for (ReplayRun failed :
                Stream.of(result.other(), result.shown()).filter(Objects::nonNull).toList()) {
            RunResult saved = failed.saved();
            accepted = saved == null ? null : kept.covering(saved.folder());
            if (accepted == null) {
                return null;
            }
        }
        return accepted;
    }

    @Override
    int run(ReplayTarget target) throws IOException, InterruptedException {
        Subject subject = target.subject();
        SavedFailure source = target.source();
        ReplayOptions options = target.options(histories.root(), budget);
        PrintWriter words = histories.json() ? histories.err() : histories.out();
        if (!events.show(target, words)) {
            SimOutput.print(
                    words,
                    ReplayResult.Kind.DIVERGED.heading() + ": two runs of this test case differ.");
            return ExitStatus.UNKNOWN;
        }
        if (debug.isWanted()) {
            return debug.run(subject, source, options, spec.commandLine());
        }
        OutputForm form = form();
        try (Stopping stop = new Stopping(session, () -> status)) {
            ReplayResult result;

            BooleanSupplier isStopped = () -> stop.isRequested() || end.hasPassed();
            try (var console = new SearchConsole(spec.commandLine(), isStopped, form)) {
                SavedSubject.notices(subject).forEach(console::tell);
                result = ReplayLauncher.run(subject, source, options, console);
            }
            status = result.outcome().exitStatus();
            lastResult = result;
            wasStopped = isStopped.getAsBoolean();
            new ReplayOutput(new TestOutput(spec.commandLine(), session, form), result).print();
        }
        return status;
    }

    private int replaySession(Path file) throws IOException, InterruptedException {
        if (debug.isWanted()) {
            throw new UsageException("a saved session has no debugger; leave --debug out");
        }
        if (histories.json()) {
            throw new UsageException(
                    "the replay of a session has no JSON output; leave --output out");
        }
        SessionReplay.Ending ending =
                new SessionReplay(events.prints, events.checks)
                        .play(file, nodes.given(), consent, histories.out());
        SimOutput.print(histories.out(), ending.lastLine());
        return ending.outcome().exitStatus();
    }
}
