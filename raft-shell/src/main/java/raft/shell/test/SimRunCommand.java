package raft.shell.test;

import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.harness.bin.ProgramRuns;
import raft.harness.coverage.Coverage;
import raft.harness.coverage.CoverageSummary;
import raft.harness.files.ShellWords;
import raft.harness.judge.Rules;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.Simulation;
import raft.harness.report.ShortPath;
import raft.harness.search.Campaign;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Minimiser;
import raft.harness.search.ScenarioFile;
import raft.harness.search.Showed;
import raft.harness.search.Shrunk;
import raft.harness.shards.Shard;
import raft.harness.shards.ShardFolders;
import raft.harness.sim.NodeCode;
import raft.harness.sim.SimRun;
import raft.harness.storms.SearchOptions;
import raft.harness.subject.Programs;
import raft.harness.subject.Subject;
import raft.shell.command.Candidates;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OwnPrograms;
import raft.shell.command.ProgressLine;
import raft.shell.command.SecondsOption;
import raft.shell.live.Session;
import raft.shell.subject.ProgramOptions;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.RunOptions;
import raft.shell.subject.SubjectOptions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code ./raft sim run}: searches many seeds for failures. For each of up to three broken rules,
 * it shrinks the run of the first seed that broke the rule.
 *
 * <p>The exit status is 1 if something failed. It is 2 if a check ended without a verdict, a shard
 * is missing, a kind of operation of a program succeeded in no run, or a large search never reached
 * one of the situations that {@link Coverage} counts.
 */
@Command(
        name = "run",
        preprocessor = ProjectFile.class,
        mixinStandardHelpOptions = true,
        description = "Search many runs; a seed picks the cluster and faults of each",
        footer = {
            "Examples:",
            "  ./raft sim run --budget 10m",
            "  ./raft sim run --bin ./my-node",
            "  ./raft sim run --run './my-node {index}' --port '800{index}' --client c.py",
            "  ./raft sim run --count 1000000 --on swarm     all machines of a Docker Swarm"
        })
public class SimRunCommand implements Callable<Integer>, InSession, ProjectFile.User {
    /** With this many one-minute runs, every situation in {@link Coverage} should occur often. */
    private static final int ENOUGH_SEEDS = 2_000;

    /** Without --count or --budget, a search stops after this many failures. */
    private static final int ENOUGH_FAILURES = 5;

    private static final int FULL_SECONDS = 60;

    /** Number of failures whose scenario is saved, so that later versions can repeat them. */
    private static final int SAVED_MAX = 100;

    private static final int SHRUNK_MAX = 3;
    private static final int SHRINK_SECONDS = 20;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "number of seeds (default: as many as fit into --budget; without a budget, stop"
                            + " after 1000 seeds or five failures)")
    @Nullable Integer givenCount;

    private int count;

    @Option(
            names = "--seed",
            defaultValue = "1",
            paramLabel = "N",
            description = "the first seed (default: 1)")
    long firstSeed;

    @Option(
            names = "--budget",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "0",
            description = "real time for the search (default: no limit; 2m for nodes in real time)")
    int budget;

    @Option(
            names = "--no-shrink",
            description = "do not shrink failures; saves up to 20 s for each kind of failure")
    boolean noShrink;

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "60",
            description =
                    "how long clients send requests, in simulated time (default: 60s; with --bin:"
                            + " 5s)")
    int seconds;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do (default: each seed chooses; with --bin: register)")
    @Nullable String workload;

    @Option(
            names = "--bug",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description =
                    "our node with a planted bug: an id such as L1, or a JSON file with your own"
                            + " bug (docs/runs.md)")
    @Nullable String bug;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "0",
            description = "with --bin or --run: cluster size (default: each seed chooses)")
    int nodes;

    @Option(
            names = "--jobs",
            defaultValue = "2",
            paramLabel = "N",
            description =
                    "number of threads (default: 2), or the most clusters in real time at once")
    int jobs;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "where to save failures (default: histories)")
    @Nullable Path store;

    @Mixin RunOptions sockets = new RunOptions();

    @Mixin WaiveOption waive = new WaiveOption();

    @Mixin ShardOptions shards = new ShardOptions();

    @Mixin ProgramOptions programs = new ProgramOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    /** Null for our own node. */
    private @Nullable ProgramRuns runs;

    private @Nullable ProgressLine progress;

    private String fromFile = "";
    private int failureCount;

    private final TreeMap<String, CampaignFolder.Failure> firstOfRule = new TreeMap<>();

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    /** Returns the option for a printed command, if the user has named the store. */
    private String storeWords() {
        Path named = store == null && session != null ? session.store() : store;
        return named == null ? "" : " --store " + ShortPath.argument(named);
    }

    @Override
    public void tookOptions(String line) {
        fromFile = line;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!fromFile.isEmpty()) {
            SimOutput.print(spec.commandLine().getErr(), fromFile);
        }
        count = givenCount != null ? givenCount : budget > 0 ? Integer.MAX_VALUE : 1000;
        if (count < 1 || jobs < 1 || jobs > 256) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--count and --jobs must be at least 1, --jobs at most 256");
        }
        seconds =
                programs.isGiven() && !isGiven("--time-limit")
                        ? ProgramRuns.SEARCH_MILLIS / 1000
                        : seconds;
        int secondsMin = isOfUser() ? 1 : 5;
        if (seconds < secondsMin || seconds > 3600) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--time-limit must be between " + secondsMin + "s and 3600s");
        }
        SimArguments.checkWorkload(
                spec, programs.isGiven() ? programs.workload(workload) : workload, isOfUser());
        if (nodes != 0 && !isOfUser()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes needs --bin or --run; for our own node, each seed chooses the size");
        }
        Path root = store == null ? Home.histories(session) : store;
        Subject command =
                sockets.isGiven()
                        ? SubjectOptions.subject(sockets.choice(programs.given(), bug))
                        : null;
        if (!shards.isLocal()) {
            shards.needsOwnImage = command != null;
            return shards.collect(root, List.of(), parts -> merge(root, parts));
        }
        Subject subject = command == null && programs.isGiven() ? programs.prepared(bug) : command;
        if (subject != null && subject.searchesInRealTime()) {
            return searchInRealTime(subject, root);
        }
        if (command != null || !waive.waived().isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "these options need --run, or --bin with a program in real time");
        }
        if (subject instanceof Programs virtual) {
            runs = virtual.runs();
        }
        NodeCode code = runs == null ? SimArguments.code(spec, bug) : runs.code();
        if (runs != null) {
            checkRepeats(runs);
        }
        OwnPrograms.ofUser().add(programs.with(bug));
        CampaignFolder folder = CampaignFolder.create(root, firstSeed, Instant.now());
        Campaign.Totals totals = search(code, folder);
        folder.ended(parameters(), totals);
        // Print the summary first, because shrinking takes a while.
        int status = sum(folder, totals, List.of());
        shrink(code, folder);
        return shards.ended(folder.path(), status);
    }

    private boolean isOfUser() {
        return programs.isGiven() || sockets.isGiven();
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }

    private int searchInRealTime(Subject subject, Path root)
            throws IOException, InterruptedException {
        String refusal = StormCampaign.whyNot(subject, shards, nodes, workload, waive.waived());
        if (!refusal.isEmpty()) {
            throw new ParameterException(spec.commandLine(), refusal);
        }
        boolean hasLimit = givenCount != null || budget > 0;
        SearchOptions asked =
                new SearchOptions(
                        StormSearching.sizes(subject, nodes),
                        workload == null ? null : ProgramOptions.ownName(workload),
                        isGiven("--time-limit") ? Duration.ofSeconds(seconds) : null,
                        waive.waived(),
                        firstSeed,
                        givenCount == null ? Integer.MAX_VALUE : givenCount,
                        shards.shard,
                        budget > 0
                                ? Duration.ofSeconds(budget)
                                : hasLimit ? Duration.ofDays(365) : StormCampaign.BUDGET,
                        isGiven("--jobs") ? jobs : StormSearching.WIDTH_MAX,
                        noShrink ? Duration.ZERO : StormSearching.SHRINKING,
                        shards.failFast
                                ? SearchOptions.End.ANY_FINDING
                                : hasLimit
                                        ? SearchOptions.End.NO_FINDING
                                        : SearchOptions.End.DEEP_FINDING);
        return new StormCampaign(subject, root, spec.commandLine()).run(asked, shards, session);
    }

    /** Searches until the end, or until the first Ctrl-C. The second one ends the process. */
    private Campaign.Totals search(NodeCode code, CampaignFolder folder)
            throws InterruptedException {
        AtomicBoolean stopped = new AtomicBoolean();
        Object before =
                Signals.register(
                        "INT",
                        () -> {
                            if (stopped.getAndSet(true)) {
                                System.exit(ExitStatus.FAILURE);
                            }
                            show("waiting for the last runs; press Ctrl-C again to quit now");
                        });
        try {
            return Campaign.run(
                    code,
                    firstSeed,
                    count,
                    shards.shard,
                    Duration.ofSeconds(budget),
                    jobs,
                    stopped::get,
                    this::scenario,
                    (seed, result) -> failed(folder, code, seed, result),
                    this::show);
        } finally {
            Signals.unregister("INT", before);
            clear();
        }
    }

    private int merge(Path root, ShardFolders parts) throws IOException {
        CampaignFolder.Merged merged = CampaignFolder.merge(root, parts);
        CampaignFolder.Parameters parameters = merged.parameters();
        bug = parameters.plant();
        workload = parameters.workload();
        seconds = parameters.workSeconds();
        if (parameters.program() != null) {
            programs.setDefault(parameters.program());
        }
        merged.failures().forEach(failure -> print(failure, parameters));
        for (CampaignFolder.Failure failure : firstFailures()) {
            long seed = failure.seed();
            if (Files.exists(merged.folder().plan(seed))) {
                print(
                        "the plan of seed "
                                + seed
                                + " for --plan: "
                                + ShortPath.of(merged.folder().plan(seed)));
            }
            Path file = merged.folder().scenario(seed);
            if (Files.exists(file)) {
                print("seed " + seed + " shrunk:");
                print("  ./raft sim replay " + ShortPath.argument(file) + options());
            }
        }
        return sum(merged.folder(), merged.totals(), merged.missing());
    }

    /** Runs the first seed twice and warns if the events differ. */
    private void checkRepeats(ProgramRuns program) {
        String difference = program.difference(scenario(firstSeed));
        if (!difference.isEmpty()) {
            SimOutput.print(
                    spec.commandLine().getErr(), "a seed does not repeat the run: " + difference);
        }
    }

    private Scenario scenario(long seed) {
        ProgramRuns program = runs;
        if (program != null) {
            return program.scenario(seed, nodes, seconds * 1000L, programs.workload(workload));
        }
        return Scenario.ofSeed(seed, seconds * 1000L, workload);
    }

    private CampaignFolder.Parameters parameters() {
        return new CampaignFolder.Parameters(
                firstSeed,
                count,
                seconds,
                bug,
                workload,
                programs.given(),
                shards.shard,
                Home.commit(),
                Runtime.version().toString());
    }

    /** Returns the command-line options that select the planted bug or the program. */
    private String options() {
        return programs.with(bug).words();
    }

    private String workloadWords() {
        return workload == null ? "" : " --workload " + ShellWords.quoted(workload);
    }

    private boolean failed(CampaignFolder folder, NodeCode code, long seed, SimRun.Result result) {
        String run =
                Seed.here(seed)
                        + (seconds == FULL_SECONDS ? "" : " --time-limit " + seconds + "s")
                        + workloadWords()
                        + programs.nodeWords(nodes)
                        + options();
        CampaignFolder.Failure failure =
                new CampaignFolder.Failure(
                        seed,
                        programs.words(scenario(seed)),
                        result.judgment().rule().name(),
                        result.judgment().words(),
                        Long.toHexString(result.digest()),
                        ShellWords.lab("sim replay ") + run,
                        ShellWords.lab("shell -c ")
                                + ShellWords.doubleQuoted("load " + run + "; goto violation; why"),
                        Simulation.name());
        print(failure, parameters());
        try {
            if (failureCount < SAVED_MAX) {
                ScenarioFile.write(
                        folder.wholeScenario(seed),
                        scenario(seed),
                        Showed.of(result, programs.with(bug)).by(code.program()));
            }
            folder.failed(failure);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        failureCount++;
        return !shards.failFast && !hasEnoughFailures();
    }

    private boolean hasEnoughFailures() {
        return givenCount == null && budget == 0 && failureCount >= ENOUGH_FAILURES;
    }

    private void print(CampaignFolder.Failure failure, CampaignFolder.Parameters parameters) {
        print("seed " + failure.seed() + ": " + failure.scenario());
        failure.what().lines().forEach(line -> print("  " + line));
        print(
                "  repeat it: "
                        + failure.repeat()
                        + "   (commit "
                        + parameters.commit()
                        + ", java "
                        + parameters.java()
                        + ")");
        print("  explain it: " + failure.explain());
        // A run in which the simulator itself failed cannot be shrunk.
        if (!Rules.named(failure.rule()).equals(Rules.SIMULATOR)) {
            firstOfRule.merge(
                    failure.rule(),
                    failure,
                    (one, other) -> one.seed() <= other.seed() ? one : other);
        }
    }

    private synchronized void print(String line) {
        clear();
        SimOutput.print(spec.commandLine().getOut(), line);
    }

    /** Shows the progress until the next line is printed. */
    private synchronized void show(String words) {
        if (progress == null) {
            progress = ProgressLine.onStandardError(spec.commandLine().getErr(), "");
        }
        progress.show(words, Integer.getInteger("raft.terminal.columns", 80));
    }

    private synchronized void clear() {
        if (progress != null) {
            progress.clear();
        }
    }

    /** Returns the failures to shrink: the first of each rule, for up to three rules. */
    private List<CampaignFolder.Failure> firstFailures() {
        return firstOfRule.values().stream().limit(SHRUNK_MAX).toList();
    }

    /** Returns the time for shrinking each failure. */
    protected int shrinkSeconds() {
        return noShrink ? 0 : SHRINK_SECONDS;
    }

    private void shrink(NodeCode code, CampaignFolder folder)
            throws IOException, InterruptedException {
        if (shrinkSeconds() == 0) {
            return;
        }
        for (CampaignFolder.Failure found : firstFailures()) {
            long seed = found.seed();
            Scenario scenario = scenario(seed);
            SimRun.Result failure = SimRun.run(scenario, code, null);
            String other = found.showed().difference(failure, programs.with(bug));
            if (!other.isEmpty()) {
                print("seed " + seed + " was not shrunk. " + other);
                continue;
            }
            SimOutput.print(
                    spec.commandLine().getErr(),
                    "shrinking seed " + seed + " for up to " + shrinkSeconds() + " s");
            Path file = folder.scenario(seed);
            Shrunk small =
                    Shrunk.of(scenario, failure, code, programs.with(bug), shrinkSeconds(), file);
            String difference = small.difference();
            print(
                    "seed "
                            + seed
                            + " shrunk: "
                            + Minimiser.size(scenario)
                            + " -> "
                            + Minimiser.size(small.scenario()));
            print(
                    "  ./raft sim replay "
                            + ShortPath.argument(file)
                            + options()
                            + (difference.isEmpty()
                                    ? "   (a second run gave the same events)"
                                    : "   (a second run gave other events: " + difference + ")"));
        }
    }

    private int sum(CampaignFolder folder, Campaign.Totals totals, List<Shard> missing) {
        Coverage coverage = totals.coverage();
        boolean incomplete = false;
        if (coverage != null && !programs.isGiven()) {

            incomplete =
                    bug == null
                            && totals.seedCount() >= ENOUGH_SEEDS
                            && seconds >= FULL_SECONDS
                            && !coverage.never().isEmpty();
            if (incomplete) {
                print(
                        "some situations never occurred, although this many seeds should reach all"
                                + " of them");
            }
        }
        if (coverage != null) {
            CoverageSummary.lines(coverage, "search longer").forEach(this::print);
        }
        SimOutput.printWrapped(spec.commandLine().getOut(), totals.messages().lines());
        if (!missing.isEmpty()) {
            print(ShardFolders.words(missing));
        }
        print(
                totals.words()
                        + (hasEnoughFailures() ? "; stopped early, use --count for more" : ""));
        // Our own node must serve reads and writes at the end of every run.
        if (coverage != null && programs.isGiven() && totals.failureCount() == 0) {
            incomplete = warnOfUntested(coverage.neverSucceeded());
        }
        print("Saved in " + ShortPath.of(folder.path()));
        if (totals.failureCount() > 0) {
            print("To explain: " + explanation());
            return ExitStatus.VIOLATION;
        }
        return totals.unknownSeeds().isEmpty() && !incomplete && missing.isEmpty()
                ? ExitStatus.VALID
                : ExitStatus.UNKNOWN;
    }

    /** A failure in real time cannot be replayed, so only its own run explains it. */
    private String explanation() {
        return firstFailures().stream()
                .filter(failure -> Showed.REAL_TIME.equals(failure.simulation()))
                .map(CampaignFolder.Failure::explain)
                .findFirst()
                .orElse(ShellWords.lab("why") + storeWords());
    }

    /** Returns whether there are such kinds of operation. */
    private boolean warnOfUntested(List<String> kinds) {
        if (!kinds.isEmpty()) {
            print(
                    "NOT ENOUGH EVIDENCE: no "
                            + String.join(" or ", kinds)
                            + " succeeded in any run.");
            print("Run more seeds, or find the cause in a run without faults:");
            print("  " + ShellWords.lab("test --faults none") + workloadWords() + options());
        }
        return !kinds.isEmpty();
    }
}
