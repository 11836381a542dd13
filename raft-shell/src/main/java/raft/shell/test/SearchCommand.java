package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import raft.harness.cluster.ClusterKind;
import raft.harness.faults.Promise;
import raft.harness.judge.CommandRecord;
import raft.harness.plan.RequestedSettings;
import raft.harness.search.CampaignFolder;
import raft.harness.search.Deadline;
import raft.harness.search.SearchOptions;
import raft.harness.search.SearchResult;
import raft.harness.search.engine.Search;
import raft.harness.search.shards.ShardFolders;
import raft.harness.subject.Choice;
import raft.harness.subject.Subject;
import raft.harness.subject.Subjects;
import raft.harness.workload.Workloads;
import raft.shell.command.Candidates;
import raft.shell.command.ClusterOption;
import raft.shell.command.HasVerdict;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.SecondsOption;
import raft.shell.live.Session;
import raft.shell.subject.MaxOutageOption;
import raft.shell.subject.ProgramOptions;
import raft.shell.subject.ProjectFile;
import raft.shell.subject.SubjectOptions;
import raft.shell.subject.WaiveOption;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code ./raft search}: turns the options into a {@link Search}. */
@Command(
        name = "search",
        preprocessor = ProjectFile.class,
        mixinStandardHelpOptions = true,
        description = "Search many runs for bugs, and shrink those that fail",
        footer = {
            "Examples:",
            "  ./raft search --budget 10m",
            "  ./raft search --bin ./my-node",
            "  ./raft search --run './my-node {index}' --port '800{index}' --client c.py",
            "  ./raft search --compose compose.yml --client client.py",
            "  ./raft search --system etcd",
            "  ./raft search --count 1000000 --on swarm     all machines of a Docker Swarm"
        })
public final class SearchCommand
        implements HasVerdict, Callable<Integer>, OptionGroups, InSession, ProjectFile.User {
    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "number of seeds (default: as many as fit into --budget; without a budget, stop"
                            + " after 1000 seeds or five failures)")
    @Nullable Integer count;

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
            description =
                    "real time for the search (default: no limit; 2m for --run and containers, or"
                            + " more if they are slow)")
    int budget;

    @Option(
            names = "--no-shrink",
            description =
                    "do not shrink failures; saves up to three minutes for each kind of failure")
    boolean noShrink;

    @Option(
            names = "--continue",
            description =
                    "go on where the last such search in --store has stopped, as a nightly run does"
                            + " (docs/search.md)")
    boolean continues;

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            converter = SecondsOption.class,
            defaultValue = "60",
            description =
                    "how long clients send requests in each run, on the nodes' clocks (default:"
                            + " 60s; with --bin: 5s)")
    int seconds;

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do (default: each seed chooses; with --bin: register)")
    @Nullable String workload;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            description = "use only these families or kinds of faults, such as partition,kill")
    @Nullable String faults;

    @Option(
            names = "--cluster",
            paramLabel = "docker|sim",
            description =
                    "run the lab's own node in Docker or in the simulator (default: sim); see"
                            + " docs/modes.md")
    @Nullable ClusterOption cluster;

    @Option(
            names = "--node-image",
            paramLabel = "IMAGE",
            description = "your node as a container image; without --on, --image means the same")
    @Nullable String nodeImage;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "0",
            description = "cluster size (default: the search chooses)")
    int nodes;

    @Option(
            names = "--jobs",
            defaultValue = "2",
            paramLabel = "N",
            description =
                    "number of threads in the simulator (default: 2); otherwise the maximum number"
                            + " of clusters that run at once")
    int jobs;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "where to save failures (default: histories)")
    @Nullable Path store;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "text",
            paramLabel = "text|json",
            description = "format of the result (default: text)")
    OutputForm output = OutputForm.TEXT;

    @Mixin DeadlineOption deadline = new DeadlineOption();
    @Mixin SubjectOptions tested = new SubjectOptions();

    @Mixin TimeOptions time = new TimeOptions();

    @Mixin WaiveOption waive = new WaiveOption();
    @Mixin MaxOutageOption maxOutage = new MaxOutageOption();

    @Mixin ShardOptions shards = new ShardOptions();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;
    private final CommandRecord record = new CommandRecord();
    private String fromFile = "";

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    @Override
    public void tookOptions(String line) {
        fromFile = line;
    }

    @Override
    public CommandRecord record() {
        return record;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Deadline end = deadline.stop(session != null && session.isInteractive());
        CommandLine command = spec.commandLine();
        if (!fromFile.isEmpty()) {
            SimOutput.print(command.getErr(), fromFile);
        }
        Choice choice = choice();
        validate(choice);
        Path root = store == null ? Home.histories(session) : store;
        if (!shards.isLocal()) {
            // The program of --bin may exist only in the shards' image.
            if (choice.bin() == null && !shards.isMerge()) {
                Subject elsewhere = SubjectOptions.subject(choice);
                shards.needsOwnImage = elsewhere.needsUserFiles();
                shards.withEngine = elsewhere.needsEngine();
            }
            shards.variables = choice.nodes().environment();
            return shards.collect(root, List.of(), parts -> merge(root, parts));
        }
        Subject subject = SubjectOptions.subject(choice);
        subject.prepare(choice.bin() == null ? List.of("n1") : List.of("n1", "n2", "n3"));
        SearchOptions options = options(subject, root, end);
        // A nightly run ends its search with SIGTERM, and still needs the results.
        try (Stopping stop =
                continues
                        ? new Stopping(session, record::exitStatus)
                        : Stopping.of(subject, session, command.getErr(), record::exitStatus)) {
            SearchResult result;
            try (var console =
                    new SearchConsole(
                            command, () -> stop.isRequested() || end.hasPassed(), output)) {
                result = Search.run(subject, options, console, record);
            }
            if (isGiven("--print-results")) {
                result.folder().findings().packRuns();
            }
            return shards.ended(result.folder().path(), conclude(result));
        }
    }

    private Choice choice() {
        Choice choice = tested.choice(nodeImage, cluster, List.of());
        if (nodeImage == null && shards.isLocal() && choice.bin() == null) {
            choice = tested.choice(shards.image, cluster, List.of());
        }
        return choice.leavesClusterOpen() ? choice.withCluster(ClusterKind.SIM) : choice;
    }

    private void validate(Choice choice) {
        boolean isOfUser = !choice.isSimulation();
        require(
                (count == null || count >= 1) && jobs >= 1 && jobs <= 256,
                "--count and --jobs must be at least 1, --jobs at most 256");

        int secondsMin = isOfUser ? 1 : 5;
        require(
                seconds >= secondsMin && seconds <= SearchOptions.SECONDS_MAX,
                "--time-limit must be between " + secondsMin + "s and 3600s");
        checkWorkload(
                choice.bin() != null ? new ProgramOptions().workload(workload) : workload,
                isOfUser);
        require(
                nodes == 0 || isOfUser,
                "for the lab's own node in the simulator, each seed chooses the size; leave --nodes"
                        + " out, or add --cluster docker");
    }

    private void checkWorkload(@Nullable String name, boolean isOfUser) {
        if (name == null) {
            return;
        }
        try {
            var _ = Workloads.parse(name);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        String refusal = isOfUser ? "" : Subjects.whyNotOurNode(name);
        require(refusal.isEmpty(), refusal);
    }

    private SearchOptions options(Subject subject, Path root, Deadline end) {
        require(
                !subject.choice().isSimulation() || waive.waived().isEmpty(),
                "the lab's own node needs no --waive in the simulator; leave it out");
        require(
                !subject.mode().runsInMemory() || maxOutage.limit() == null,
                "--max-outage needs nodes with sockets in a search; leave it out, or use 'raft"
                        + " test'");
        require(
                maxOutage.limit() == null || !waive.waived().contains(Promise.PROGRESS),
                RequestedSettings.OUTAGE_NEEDS_PROGRESS);
        require(nodes <= 0 || subject.nodes().isEmpty(), Subjects.FIXED_NODES);
        SearchOptions.Builder options = SearchConsole.options(subject, root);
        options.nodes = nodes;
        options.workload = workload == null ? null : ProgramOptions.ownName(workload);
        options.time = isGiven("--time-limit") ? Duration.ofSeconds(seconds) : null;
        options.faults = faults;

        options.mode = time.mode;
        options.waived = waive.waived();
        options.maxOutage = maxOutage.limit();
        options.firstSeed = firstSeed;
        options.namesSeed = isGiven("--seed");
        options.count = count == null ? 0 : count;
        options.shard = shards.shard;
        options.budget = budget();
        options.deadline = end;
        options.isOfSeries = continues;
        options.jobs = isGiven("--jobs") ? jobs : 0;
        // The simulator shrinks after its budget, which a series must keep.
        options.shrinking =
                noShrink || (continues && subject.mode().runsInMemory()) ? Duration.ZERO : null;
        options.failsFast = shards.failFast;
        // A command that names its seeds gets exactly those.
        options.retries = Stream.of("--seed", "--count", "--shard").noneMatch(this::isGiven);
        SearchOptions built = options.build(subject);
        String refusal = Search.whyNot(subject, built);
        require(refusal.isEmpty(), refusal);
        return built;
    }

    /** If the deadline is its only limit, a search uses all the time until then. */
    private Duration budget() {
        return deadline.limit != null && budget == 0 && count == null
                ? deadline.limit
                : Duration.ofSeconds(budget);
    }

    private int merge(Path root, ShardFolders parts) throws IOException {
        SearchResult merged = CampaignFolder.merge(root, parts, record);
        if (output == OutputForm.TEXT) {
            merged.folder()
                    .findings()
                    .read()
                    .forEach(finding -> FindingView.print(finding, null, spec.commandLine()));
        }
        return conclude(merged);
    }

    private int conclude(SearchResult result) throws IOException {

        CommandLine command = spec.commandLine();
        boolean hasLimit =
                count != null || !budget().isZero() || shards.failFast || !shards.isLocal();
        SearchReport.printEnd(
                result, hasLimit, output == OutputForm.TEXT ? command.getOut() : command.getErr());
        if (output == OutputForm.JSON) {
            SearchReport.printJson(result, command.getOut(), command.getErr());
        } else {
            SimOutput.pointToRemedies(command.getOut(), result.outcome());
        }
        return record.exitStatus();
    }

    private void require(boolean holds, String words) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), words);
        }
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
    }
}
