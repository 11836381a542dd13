package raft.shell.test;

import com.google.common.collect.Comparators;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.RepeatCommand;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.report.ShortPath;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeImplementation;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.RunResult;
import raft.harness.search.SavedFailure;
import raft.harness.search.SavedFinding;
import raft.harness.search.kept.AcceptedFinding;
import raft.harness.search.kept.KeptFindings;
import raft.harness.search.nightly.SavedNight;
import raft.harness.search.replay.ReplayLauncher;
import raft.harness.search.replay.ReplayOptions;
import raft.harness.search.replay.ReplayResult;
import raft.harness.search.replay.ReplayRun;
import raft.harness.subject.Subject;
import raft.harness.support.files.ShellWords;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.shell.command.Consent;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.ProjectFindings;
import raft.shell.history.Histories;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.ProgramOptions;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SavedSubject;
import raft.shell.subject.SubjectOptions;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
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
            "  ./raft replay double-vote.json --budget 5m"
        })
public final class ReplayCommand implements Callable<Integer>, InSession {

    private static final String LATEST = "latest";

    @Parameters(
            paramLabel = "RUN",
            defaultValue = LATEST,
            description =
                    "a recorded run or search, a kept finding or their folder, or a copy of a run's"
                            + " plan.json or scenario.json (default: latest)")
    private String run = LATEST;

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long to try (default: as many runs as are needed to confirm a fix)")
    private @Nullable Duration budget;

    @Mixin private DeadlineOption deadline = new DeadlineOption();
    @Mixin private DebugOptions debug = new DebugOptions();
    @Mixin private Consent consent = new Consent();
    @Mixin private Histories histories = new Histories();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;
    private volatile int status = ExitStatus.FAILURE;
    private @Nullable ReplayResult lastResult;
    private Deadline end = Deadline.NEVER;
    private boolean wasStopped;

    /** The options of the project's file that a copy of a plan may need. */
    private static final class ProjectOptions {
        @Mixin LoadOptions load = new LoadOptions();
        @Mixin TimeOptions time = new TimeOptions();

        @Option(
                names = {"--nodes", "--size"},
                converter = MaelstromOptions.Nodes.Reader.class)
        MaelstromOptions.@Nullable Nodes nodes;
    }

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        debug.check(session != null && session.isInteractive(), histories.json(), budget != null);
        if (debug.isWanted() && deadline.limit != null) {
            throw new UsageException(
                    "a debugger waits for you, so it has no deadline; leave --deadline out");
        }
        end = deadline.stop(session != null && session.isInteractive());
        SavedFailure source;
        try {
            KeptFindings kept = kept();
            if (kept != null) {
                return replayKept(kept);
            }
            Path found = find();
            Path journey = Files.isDirectory(found) ? found.resolve(RepeatCommand.JOURNEY) : found;
            if (ScenarioFile.hasField(journey, "decisions") && JourneyFile.isOne(journey)) {
                if (debug.isWanted()) {
                    throw new UsageException("a saved session has no debugger; leave --debug out");
                }
                return replaySession(journey);
            }
            source = source(found);
            // After a replay that has passed, the user still asks about the same finding.
            Path replayed = run.equals(LATEST) ? source.replayed() : null;
            source = replayed == null ? source : source(replayed);
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        try {
            return replay(source);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the kept findings that the user has named, or null. */
    private @Nullable KeptFindings kept() throws IOException {
        Path named = Path.of(run);
        if (Files.isDirectory(named)
                && named.toAbsolutePath().normalize().endsWith(KeptFindings.FOLDER)) {
            return KeptFindings.read(named, histories.root());
        }
        Path file =
                Files.exists(named)
                        ? named
                        : ProjectFindings.project()
                                .resolve(KeptFindings.FOLDER)
                                .resolve(run + ".json");
        return Files.isRegularFile(file) && KeptFindings.isOne(file)
                ? KeptFindings.ofFile(file, histories.root())
                : null;
    }

    /** In a whole folder, an accepted finding may show, and a regression test need only pass. */
    private int replayKept(KeptFindings kept) throws IOException, InterruptedException {
        boolean isFolder = Files.isDirectory(Path.of(run));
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
            int own = replay(source(kept.playable(name)));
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

    private int replay(SavedFailure source) throws IOException, InterruptedException {
        Subject subject = SubjectOptions.subject(SavedSubject.of(source, consent));
        ProjectOptions project = new ProjectOptions();
        if (source.run() == null && source.scenarioFile() == null) {
            ProjectFile.fill(project);
        }
        MaelstromOptions maelstrom = new MaelstromOptions();
        int nodes = project.nodes == null ? 0 : maelstrom.settleNodes(project.nodes);
        var options =
                new ReplayOptions(
                        histories.root(),
                        OneTest.context(subject),
                        budget,
                        project.load.asked(maelstrom, Math.max(1, nodes)),
                        nodes,
                        project.time.mode);
        if (debug.isWanted()) {
            return debug.run(subject, source, options, spec.commandLine());
        }
        OutputForm form = histories.json() ? OutputForm.JSON : OutputForm.TEXT;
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
        if (histories.json()) {
            throw new UsageException(
                    "the replay of a session has no JSON output; leave --output out");
        }
        Journey saved = JourneyFile.read(file);
        ProgramOptions programs = new ProgramOptions();
        String bug = programs.useNodesOf(file, null, consent);
        if (bug == null && !programs.isGiven()) {
            bug = saved.plant();
            consent.require(new NodeImplementation(null, bug), file);
        }
        NodeCode code =
                programs.isGiven() ? programs.runs(null).code() : SimArguments.code(spec, bug);
        SessionReplay.Ending ending =
                new SessionReplay(false, false, programs.isGiven())
                        .play(saved, code, histories.out());
        SimOutput.print(histories.out(), ending.lastLine());
        return ending.outcome().exitStatus();
    }

    private static SavedFailure source(Path found) throws IOException {
        Path folder = Files.isDirectory(found) ? found : found.toAbsolutePath().resolveSibling("");
        boolean isOfRun =
                (found.endsWith(SavedRun.PLAN) || found.endsWith(ScenarioFile.NAME))
                        && Files.exists(folder.resolve(SavedRun.TEST));
        if (Files.isDirectory(found) || isOfRun) {
            // The link 'latest' moves with each run of the replay.
            SavedRun saved =
                    new SavedRun(Files.isSymbolicLink(folder) ? folder.toRealPath() : folder);
            if (!RepeatCommand.canReplay(saved)) {
                String own = RepeatCommand.of(saved);
                throw new UsageException(
                        ShortPath.of(folder)
                                + " has no fault schedule to replay; "
                                + (own.isEmpty()
                                        ? "'check' judges its history again"
                                        : "it was made by: " + own));
            }
            return SavedFailure.ofRun(saved);
        }
        if (ScenarioFile.isOne(found)) {
            return SavedFailure.ofScenario(found);
        }
        if (!ScenarioFile.hasField(found, "faults")) {
            throw new UsageException(
                    found
                            + " is not a fault schedule, a test case or a saved session; name one,"
                            + " or the folder of a run");
        }
        return SavedFailure.ofPlan(found);
    }

    /** A search or a night stands for its first finding. */
    private Path find() throws IOException {
        SavedNight night = SavedNight.find(histories.root(), run);
        if (night != null) {
            return night.findings().stream()
                    .findFirst()
                    .orElseThrow(() ->
                            new UsageException(
                                    "the nightly run "
                                            + run
                                            + " has no saved finding to replay; name one of"
                                            + " its runs"));
        }
        Path search = histories.runs().findSearch(run);
        if (search == null) {
            return histories.find(run);
        }
        return CampaignFolder.at(search).distinctFindings().stream()
                .map(SavedFinding::evidence)
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() ->
                        new UsageException(
                                "the search "
                                        + run
                                        + " has no saved finding to replay; search again"));
    }
}
