package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.search.Deadline;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.replay.ReplayLauncher;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.search.replay.ReplayResult;
import raft.harness.support.files.ShellWords;
import raft.shell.command.DurationOption;
import raft.shell.command.HasVerdict;
import raft.shell.command.OutputForm;
import raft.shell.command.ProjectFindings;
import raft.shell.history.NamedRun;
import raft.shell.live.UsageException;
import raft.shell.subject.SavedSubject;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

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
            "The last line is the result, such as CAME BACK or FIXED (docs/replay.md)."
        },
        footer = {
            "Examples:",
            "  ./raft replay",
            "  ./raft replay --debug",
            "  ./raft replay double-vote.json --budget 5m",
            "  ./raft replay 42 --bug L1 --events"
        })
public final class ReplayCommand extends SavedFailureCommand implements HasVerdict {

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

    private final CommandRecord record = new CommandRecord();
    private Deadline end = Deadline.NEVER;
    private boolean wasStopped;

    @Override
    public CommandRecord record() {
        return record;
    }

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

        for (String name : kept.byName().keySet()) {
            SimOutput.print(out, "Kept finding " + name + ": " + kept.named(name).title());
            boolean isAccepted = kept.named(name).accepted() != null;
            ReplayTarget target = target(kept.playable(name));
            if (debug.isWanted()) {
                return run(target);
            }
            ReplayResult result =
                    replay(
                            target,
                            isFolder ? kept : ProjectFindings.read(histories.root()),
                            isFolder && kept.isAccepted(name));
            if (result == null) {
                return record.exitStatus();
            }
            if (isAccepted && result.kind() == ReplayResult.Kind.FIXED) {
                kept.noteFix(name);
                SimOutput.print(
                        out,
                        "To end its acceptance: "
                                + ShellWords.lab("findings keep " + ShellWords.quoted(name)));
            }
            if (wasStopped && !name.equals(kept.byName().lastKey())) {
                SimOutput.print(
                        out,
                        "NOT ENOUGH EVIDENCE: the other findings got no time; raise --deadline.");
                return record.exitStatus();
            }
        }
        record.end();
        return record.exitStatus();
    }

    @Override
    int run(ReplayTarget target) throws IOException, InterruptedException {
        if (debug.isWanted()) {
            return showsEvents(target)
                    ? debug.run(
                            target.subject(),
                            target.source(),
                            target.options(histories.root(), budget),
                            spec.commandLine())
                    : record.exitStatus();
        }
        var _ = replay(target, ProjectFindings.read(histories.root()), false);
        record.end();
        return record.exitStatus();
    }

    /** Returns false if two runs of the test case differ. */
    private boolean showsEvents(ReplayTarget target) throws IOException, InterruptedException {
        PrintWriter words = histories.json() ? histories.err() : histories.out();
        if (events.show(target, words)) {
            return true;
        }
        record.add(Outcome.UNKNOWN, "");
        SimOutput.print(
                words,
                ReplayResult.Kind.DIVERGED.heading() + ": two runs of this test case differ.");
        return false;
    }

    /** Returns null if the replay has not come to the end of its first run. */
    private @Nullable ReplayResult replay(
            ReplayTarget target, KeptFindings kept, boolean acceptsOwn)
            throws IOException, InterruptedException {
        ReplayOptions options = target.options(histories.root(), budget);
        if (!showsEvents(target)) {
            return null;
        }
        OutputForm form = form();
        var judging = new ReplayLauncher.Judging(record.part(), kept, acceptsOwn);
        try (Stopping stop = new Stopping(session, record::exitStatus)) {
            ReplayResult result;
            BooleanSupplier isStopped = () -> stop.isRequested() || end.hasPassed();
            try (var console = new SearchConsole(spec.commandLine(), isStopped, form)) {
                SavedSubject.notices(target.subject()).forEach(console::tell);
                result =
                        ReplayLauncher.run(
                                target.subject(), target.source(), options, console, judging);
            }
            wasStopped = isStopped.getAsBoolean();
            if (result != null) {
                new ReplayOutput(new TestOutput(spec.commandLine(), session, form), result).print();
            }
            return result;
        }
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
        record.add(ending.outcome(), "");
        record.end();
        return record.exitStatus();
    }
}
