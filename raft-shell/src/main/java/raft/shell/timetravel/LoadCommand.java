package raft.shell.timetravel;

import com.google.common.collect.ImmutableMap;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import raft.checker.history.HistoryHeader;
import raft.checker.history.RunTime;
import raft.checker.model.Isolation;
import raft.harness.cluster.ClusterKind;
import raft.harness.explain.report.RunList;
import raft.harness.explain.report.SavedRun;
import raft.harness.explain.why.DetectedFailure;
import raft.harness.faults.Promise;
import raft.harness.judge.Judgment;
import raft.harness.judge.Outcome;
import raft.harness.plan.NodeImplementation;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.SimOptions;
import raft.harness.run.PlantedBug;
import raft.harness.run.SessionWaivers;
import raft.harness.search.SavedFailure;
import raft.harness.search.replay.RepeatedTestCase;
import raft.harness.subject.Simulated;
import raft.harness.subject.follow.EventCursor;
import raft.harness.subject.follow.FollowedCluster;
import raft.harness.support.text.Plural;
import raft.harness.virtual.bin.ProgramRuns;
import raft.harness.virtual.sim.Divergence;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.virtual.sim.ScenarioFile;
import raft.harness.virtual.sim.Showed;
import raft.harness.virtual.sim.travel.Decision;
import raft.harness.virtual.sim.travel.Decision.Act;
import raft.harness.virtual.sim.travel.Journey;
import raft.harness.virtual.sim.travel.JourneyFile;
import raft.harness.virtual.sim.travel.Recorded;
import raft.harness.virtual.sim.travel.Reenactment;
import raft.harness.virtual.sim.travel.Travel;
import raft.shell.command.Consent;
import raft.shell.command.DurationOption;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.Verb;
import raft.shell.drive.ClusterCommand;
import raft.shell.live.LiveCluster;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.subject.LabFiles;
import raft.shell.subject.ProgramOptions;
import raft.shell.view.Paint;
import raft.shell.view.TextLines;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** {@code load}: opens a simulated run, so that the user can step forwards and back in it. */
@Command(
        name = "load",
        description = "Step through a run from the simulator or from virtual time.",
        footer = {
            "",
            "With the same --time-limit, a seed gives the same run as './raft replay SEED'.",
            "Runs of the workload versioned-register cannot be loaded.",
            "",
            "Examples:",
            "  load 42",
            "  load latest                 the newest run, unless it ran in real time",
            "  load 7 --bug C6 --time-limit 10s",
            "  load --bug L1 --find        the first seed that shows this bug",
            "  load failing.json           a file from 'shrink --file' or 'save'"
        })
public final class LoadCommand extends Verb {
    private static final long SEEDS_MAX = 500;
    private static final long PROGRESS_NANOS = 2_000_000_000;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "RUN",
            description = "a seed, a file, or a recorded run")
    @Nullable String what;

    @Option(
            names = "--bug",
            paramLabel = "BUG",
            description = "a mutant: the lab's own node with a deliberate bug, for example L1")
    @Nullable String bug;

    @Option(names = "--find", description = "try seeds 1 to 500 until one fails")
    boolean find;

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            defaultValue = "60s",
            converter = DurationOption.class,
            description = "with a seed: how long clients send requests (default: 60s)")
    Duration time = Duration.ofSeconds(60);

    @Option(
            names = "--workload",
            paramLabel = "WORKLOAD",
            description =
                    "with a seed: what clients do (default: the seed chooses; with --bin:"
                            + " register)")
    @Nullable String workload;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "with a seed and --bin: cluster size (default: the seed chooses)")
    int nodes;

    @Mixin ProgramOptions programs = new ProgramOptions();

    @Mixin Consent consent = new Consent();

    /** Creates runs of the user's program; null for our own node. */
    private @Nullable ProgramRuns runs;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if ((what == null) != find) {
            throw new UsageException("name a seed, a file or a recorded run, or use --find");
        }
        Seed seed = what == null ? null : Seed.parse(what);
        if (what != null && seed == null) {
            Path named = named(what);
            if (Files.isDirectory(named)
                    && new SavedRun(named).parameters().kind() == ClusterKind.SCHEDULED) {
                return recorded(named);
            }
            Path file = file(named, what);
            bug = programs.useNodesOf(file, bug, consent);
            findProgram();
            return JourneyFile.isOne(file)
                    ? journey(JourneyFile.read(file), file)
                    : repeat(SavedFailure.ofScenario(file), what);
        }
        findProgram();
        if (seed != null && seed.isOfOtherSimulation()) {
            sayOrTell("none", seed.otherRun());
            return ExitStatus.UNKNOWN;
        }
        return seed == null
                ? found()
                : repeat(untried(seed, ofSeed(seed.number())), seed.toString());
    }

    private void findProgram() throws IOException, InterruptedException {
        if (programs.isGiven()) {
            runs = programs.runs(bug);
        }
    }

    private Scenario ofSeed(long seed) {
        try {
            return scenario(seed);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    private Scenario scenario(long seed) {
        ProgramRuns program = runs;
        return program == null
                ? Scenario.ofSeed(seed, time.toMillis(), workload)
                : program.scenario(seed, nodes, time.toMillis(), programs.workload(workload));
    }

    /** Rejects workloads that the shell cannot check. */
    private static Scenario checkable(Scenario scenario) {
        if (!Session.canCheck(scenario.workload())) {
            throw new UsageException(
                    "'load' cannot check the workload "
                            + scenario.workload()
                            + "; use './raft replay'");
        }
        return scenario;
    }

    /**
     * Opens a run of unchanged programs. Going back would start them anew, so their record is used.
     */
    private int recorded(Path folder) throws IOException, InterruptedException {
        FollowedCluster played = session().play(Home.version(), folder);
        EventCursor cursor = played.cursor();
        var _ = cursor.goTo(0);
        cluster().lookAt(played);
        SavedRun run = new SavedRun(folder);
        if (isJson()) {
            json(
                    ImmutableMap.of(
                            "seed",
                            run.parameters().seed(),
                            "nodes",
                            cluster().nodes(),
                            "events",
                            cursor.size(),
                            "verdict",
                            run.results().verdict()));
            return 0;
        }
        say(
                "loaded the record of seed "
                        + run.parameters().seed()
                        + ": "
                        + Plural.of(cursor.size(), "event"));
        DetectedFailure failure = cursor.failure();
        if (failure != null) {
            say(paint().bad("violation:"));
            say(TextLines.wrap("  ", failure.claim(), width()));
        }
        say("the run is at its start; 'step', 'back' and 'goto' move in it");
        return 0;
    }

    /** Takes a path, or a name from 'history list'. */
    private Path named(String word) {
        Path path = Path.of(word);
        if (!Files.exists(path)) {
            try {
                path = new RunList(session().histories()).find(word);
            } catch (IOException e) {
                throw new UsageException(
                        "'" + word + "' is not a seed, a file or a run: " + e.getMessage());
            }
        }
        return path;
    }

    /** Returns the file to load, given its path or a run's folder. */
    private static Path file(Path named, String word) {
        Path path = named;
        if (Files.isDirectory(path)) {
            Path journey = path.resolve(Session.JOURNEY);
            path = Files.exists(journey) ? journey : path.resolve(ScenarioFile.NAME);
        }
        if (!Files.exists(path)) {
            throw new UsageException(
                    "'" + word + "' is not a simulated run; only those can be loaded");
        }
        return path;
    }

    private NodeCode code(@Nullable String bugId) throws IOException {
        ProgramRuns program = runs;
        if (program != null) {
            return program.travelCode();
        }
        return Simulated.code(ClusterCommand.bug(bugId), LabFiles.HERE);
    }

    /** Loads the first seed that fails. */
    private int found() throws IOException, InterruptedException {
        NodeCode code = code(bug);
        long saidNanos = System.nanoTime();
        for (long seed = 1; seed <= SEEDS_MAX; seed++) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedException();
            }
            if (System.nanoTime() - saidNanos > PROGRESS_NANOS) {
                saidNanos = System.nanoTime();
                session().announce("no failure yet; trying seed " + seed + " …");
            }
            Scenario scenario = scenario(seed);
            Recorded recorded =
                    Session.canCheck(scenario.workload()) ? Recorded.of(scenario, code) : null;
            if (recorded != null && recorded.isSeenToFail()) {
                RepeatedTestCase found =
                        RepeatedTestCase.of(untried(Seed.here(seed), scenario), code);
                return begin(found, recorded, code, Seed.here(seed).toString());
            }
        }
        sayOrTell("none", "no failure in " + SEEDS_MAX + " seeds");
        return 2;
    }

    private static SavedFailure untried(Seed seed, Scenario planned) {
        return SavedFailure.ofSeed(seed, planned, Showed.NOTHING);
    }

    private int repeat(SavedFailure original, String words)
            throws IOException, InterruptedException {
        var _ = checkable(original.scenario());
        NodeCode code = code(bug);
        RepeatedTestCase found = RepeatedTestCase.of(original, code);
        Recorded run = Recorded.of(found.scenario(), code);
        return begin(found, run, code, lastingName(original, run, words));
    }

    /** Names a failed run for the session's script, so that later versions do not mistake it. */
    private static String lastingName(SavedFailure original, Recorded run, String given) {
        Seed seed = original.seed();

        return seed != null && seed.simulation() == null && run.result().failed()
                ? Seed.here(seed.number()).toString()
                : given;
    }

    private int begin(RepeatedTestCase found, Recorded run, NodeCode code, String words)
            throws IOException {
        LiveCluster up =
                take(
                        ear -> new Travel(code, run, ear),
                        run.options(),
                        Isolation.named(found.scenario().makeWorkload().model()),
                        new Session.Origin(
                                "load "
                                        + words
                                        + (bug == null ? "" : " --bug " + bug)
                                        + programs.words()
                                        + programs.nodeWords(nodes)
                                        + (workload == null ? "" : " --workload " + workload)
                                        + " --time-limit "
                                        + time.toMillis()
                                        + "ms",
                                bug,
                                programs.given(),
                                null,
                                waivers(run.options())));
        Judgment judgment = run.result().judgment();
        String note = found.difference(run.result(), programs.with(bug));
        int status = found.isMissed() ? ExitStatus.UNKNOWN : ExitStatus.VALID;
        if (isJson()) {
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("seed", run.options().seed());
            object.put("nodes", up.nodes());
            object.put("events", run.eventCount());
            object.put(
                    "verdict", (found.isMissed() ? Outcome.UNKNOWN : judgment.outcome()).label());
            object.put(
                    "finder",
                    judgment.outcome() == Outcome.UNKNOWN
                            ? Outcome.UNKNOWN.label()
                            : judgment.rule().finder());
            object.put("rule", judgment.rule().name());
            object.put("what", judgment.words());
            object.put("digest", Long.toHexString(run.result().digest()));
            if (!note.isEmpty()) {
                object.put("note", note);
            }
            json(object);
            return status;
        }
        say(
                TextLines.wrap(
                        "",
                        loaded(
                                        run.options().seed(),
                                        run.decisions(),
                                        found.scenario().plan().faults().size(),
                                        bug)
                                + ", "
                                + run.eventCount()
                                + " events in "
                                + RunTime.millis(run.endNanos()),
                        width()));
        if (!note.isEmpty()) {
            say(TextLines.wrap("", note, width()));
        }
        if (judgment.outcome() == Outcome.VALID) {
            say(paint().good("no failure was found in this run"));
        } else {
            say(paint().bad(judgment.outcome().label() + ":"));
            say(TextLines.wrap("  ", TravelCommand.brief(judgment.words()), width()));
        }
        if (run.result().failed() && !run.isSeenToFail()) {
            Paint paint = paint();
            say(
                    TextLines.wrap(
                                    "",
                                    "this failure was found only after the run, so you cannot step"
                                            + " to it; './raft replay' shows it",
                                    width())
                            .stream()
                            .map(paint::unsure)
                            .toList());
        }
        say("the run is at its start; 'goto violation' looks for a violation");
        return status;
    }

    /**
     * @param plannedCount number of faults in the run's plan; a run can end before all have begun
     */
    private static String loaded(
            long seed, List<Decision> decisions, int plannedCount, @Nullable String bugId) {
        long faultCount = decisions.stream().filter(one -> one.act() instanceof Act.Inject).count();
        PlantedBug planted = ClusterCommand.bug(bugId);
        return "loaded seed "
                + seed
                + (planted == null
                        ? ""
                        : " with bug " + planted.id() + " (" + planted.title() + ")")
                + ": "
                + count(decisions, one -> one.act() instanceof Act.Invoke, "operation")
                + ", "
                + (faultCount < plannedCount
                        ? faultCount + " of " + Plural.of(plannedCount, "scheduled fault")
                        : Plural.of(faultCount, "fault"))
                + ", "
                + count(decisions, Decision::byHand, "change")
                + " by hand";
    }

    private static String count(List<Decision> decisions, Predicate<Decision> sort, String word) {
        return Plural.of(decisions.stream().filter(sort).count(), word);
    }

    /**
     * Loads a file that the verb 'save' wrote, with the user's changes, and goes to the event where
     * it was saved.
     */
    private int journey(Journey saved, Path file) throws IOException, InterruptedException {
        if (bug == null) {
            consent.require(new NodeImplementation(null, saved.plant()), file);
        }
        String bugId = bug != null ? bug : saved.plant();
        NodeCode code = code(bugId);
        Reenactment.Result repeated = Reenactment.of(saved, code);
        Journey journey = repeated.journey();
        LiveCluster up =
                take(
                        ear -> new Travel(code, journey.options(), journey.decisions(), ear),
                        journey.options(),
                        null,
                        new Session.Origin(
                                "load " + file + programs.words(),
                                bugId,
                                programs.given(),
                                null,
                                waivers(journey.options())));
        boolean same =
                up.travel(travel ->
                        travel.goTo(journey.eventCount()) && travel.digest() == journey.digest());
        sayOrTell(
                same && !repeated.reenacted() ? "same" : "different",
                loaded(journey.options().seed(), journey.decisions(), 0, bugId)
                        + "; at event #"
                        + journey.eventCount()
                        + (repeated.reenacted()
                                ? ". " + repeated.note()
                                : same
                                        ? ", where it was saved"
                                        : ", but the events differ from the saved run. "
                                                + Divergence.ofSession(programs.isGiven())));
        return same && repeated.lost().isEmpty() ? 0 : 2;
    }

    private SessionWaivers waivers(SimOptions options) {
        Set<Promise> waived = EnumSet.noneOf(Promise.class);
        if (options.upkeep().leaseDriftPercent() >= 0) {
            waived.add(Promise.WRONG_CLOCKS);
        }
        if (runs != null && !runs.abilities().disk()) {
            waived.add(Promise.DURABILITY);
        }
        return new SessionWaivers(waived, runs == null);
    }

    private void sayOrTell(String key, String words) {
        if (isJson()) {
            json(Map.of("loaded", key, "what", words));
        } else {
            say(TextLines.wrap("", words, width()));
        }
    }

    /**
     * @param level what the run's transactions must keep; null for the shell's usual model
     */
    private LiveCluster take(
            LiveCluster.Maker maker,
            SimOptions options,
            @Nullable Isolation level,
            Session.Origin origin)
            throws IOException {
        return session()
                .take(
                        Home.version(),
                        "sim",
                        Scenario.members(options),
                        options.seed(),
                        origin,
                        (folder, header) ->
                                new LiveCluster(
                                        maker,
                                        folder,
                                        level == null
                                                ? header
                                                : new HistoryHeader(
                                                        header.schema(),
                                                        header.run(),
                                                        header.workload(),
                                                        level.label(),
                                                        header.nodes(),
                                                        header.seed()),
                                        session()::announce,
                                        0,
                                        true));
    }
}
