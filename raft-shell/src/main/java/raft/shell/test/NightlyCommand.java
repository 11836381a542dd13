package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.cluster.ClusterKind;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.run.PlantedBug;
import raft.harness.search.nightly.Cell;
import raft.harness.search.nightly.GitHubActions;
import raft.harness.search.nightly.Night;
import raft.harness.search.nightly.NightMerge;
import raft.harness.search.nightly.NightOptions;
import raft.harness.search.nightly.NightRun;
import raft.harness.search.nightly.NightSummary;
import raft.harness.search.nightly.ProgramVersion;
import raft.harness.search.nightly.Retention;
import raft.harness.search.shards.Shard;
import raft.harness.search.shards.ShardFolders;
import raft.harness.subject.ProgramDigest;
import raft.harness.subject.ProgramParts;
import raft.harness.subject.Subject;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;
import raft.shell.command.Candidates;
import raft.shell.command.DurationOption;
import raft.shell.command.HasVerdict;
import raft.shell.command.Home;
import raft.shell.command.OwnProcess;
import raft.shell.command.ProgressLine;
import raft.shell.command.ProjectFindings;
import raft.shell.command.ShutdownHook;
import raft.shell.history.Histories;
import raft.shell.history.ListCommand;
import raft.shell.subject.ProjectFile;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * {@code ./raft nightly}: runs a matrix of tests within a time budget. One such series of tests is
 * called a night.
 */
@Command(
        name = "nightly",
        preprocessor = ProjectFile.class,
        mixinStandardHelpOptions = true,
        header = "Search and test until the time budget is used up",
        description = {
            "Run searches and tests, round after round with new seeds, until the budget is used"
                    + " up.",
            "One such series of tests is called a nightly run.",
            "To resume an interrupted one, run the same command again within 12 hours.",
            "A changed program starts a new nightly run."
        },
        footer = {
            "--workload, --cluster and --nodes take comma-separated lists.",
            "Each combination gets a search, and then a test.",
            "Examples:",
            "  ./raft nightly --budget 8h",
            "  ./raft nightly --system etcd --budget 2h",
            "  ./raft nightly --bin ./my-node",
            "  ./raft nightly --cluster sim --nodes 3,5 --budget 20m",
            "  ./raft nightly --workload counter:keys=1,hot=80 --workload queue --rounds 1",
            "  ./raft nightly --faults partition,kill --shard 1/3     first of three machines",
            "  ./raft nightly --budget 8h --on swarm                  on a Docker Swarm"
        })
public final class NightlyCommand
        implements HasVerdict, Callable<Integer>, OptionGroups, ProjectFile.User {
    /** {@code --score} uses 1/16 of the budget. */
    private static final int SCORE_SHARE = 16;

    @Option(
            names = "--budget",
            defaultValue = "8h",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "total time for all tests (default: 8h)")
    private Duration budget = Duration.ofHours(8);

    @Option(
            names = "--time-limit",
            defaultValue = "60s",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "how long clients send requests in each test (default: 60s; less if the budget"
                            + " is small)")
    private Duration time = Duration.ofSeconds(60);

    @Option(
            names = "--rate",
            defaultValue = "200",
            paramLabel = "N",
            description = "total requests per second (default: 200; 100 for other stores)")
    private double rate;

    @Option(
            names = "--seed",
            defaultValue = "0",
            paramLabel = "N",
            description = "seed for the whole nightly run (default: random)")
    private long seed;

    @Option(
            names = "--rounds",
            defaultValue = "1000000",
            paramLabel = "N",
            description = "test each combination at most N times (default: no limit)")
    private int rounds;

    @Option(
            names = "--canary",
            defaultValue = "auto",
            paramLabel = "BUG",
            completionCandidates = Candidates.Bugs.class,
            description =
                    "a mutant (deliberate bug) that the lab must find first, to show that its"
                            + " checks work; 'none' skips this (default: L1 in Docker, C6 in the"
                            + " simulator)")
    private String canary = "auto";

    @Option(
            names = "--score",
            description = "also measure how many mutants the lab finds; uses 1/16 of the budget")
    private boolean score;

    @Option(names = "--fresh", description = "start a new nightly run instead of resuming one")
    private boolean fresh;

    @Option(
            names = "--keep-nights",
            defaultValue = "30",
            paramLabel = "N",
            description =
                    "delete valid runs after N nightly runs (default: 30); only the first valid run"
                        + " of each combination keeps its history; up to three runs of each failure"
                        + " stay for ever")
    private int keepNights;

    @Mixin private MatrixOptions combinations = new MatrixOptions();
    @Mixin private ShardOptions shards = new ShardOptions();

    @Mixin private Histories histories = new Histories();

    /** Whether {@code --fail-fast} is set and a violation was found. */
    private boolean failed;

    private final AtomicBoolean stop = new AtomicBoolean();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable Process running;
    private final CommandRecord record = new CommandRecord();

    private String fromFile = "";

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
        long begunNanos = System.nanoTime();
        if (!fromFile.isEmpty()) {
            tell(fromFile);
        }
        if (!shards.isLocal()) {
            return shards.collect(histories.root(), sharedOptions(), this::merge);
        }
        Subject subject = combinations.subject(shards.image);
        // Show mistakes in the options before any node starts.
        var _ = options(subject);
        combinations.askClient(subject, histories.root(), this::tell);
        NightOptions options = options(subject);
        if (!combinations.whyNoSearch().isEmpty()) {
            tell("This nightly run only tests: " + combinations.whyNoSearch() + ".");
        }
        if (!options.subject().unserved().isEmpty()) {
            tell(options.subject().unservedWords());
        }
        // Ctrl-C interrupts the night and stops the running test. Results so far are kept.
        Thread hook = new Thread(this::stopAndWait, "stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try (ProgressLine line = ProgressLine.onStandardError(histories.err(), "")) {
            var start =
                    new Night.Start(
                            fresh,
                            !combinations.isGiven("--time-limit"),
                            Duration.ofNanos(System.nanoTime() - begunNanos),
                            () -> version(subject),
                            ProjectFindings.read(histories.root()).acceptances());
            NightSummary summary = run(subject, options, start, new Screen(line));
            line.clear();
            end(summary);
            if (summary.finished()) {
                thinOldNights();
            }

            print(summary);
            if (options.shard().equals(Shard.ALL)) {
                report(summary);
            }
            return shards.ended(folder(summary), record.exitStatus());
        } finally {
            histories.out().flush();
            histories.err().flush();
            ended.countDown();
            ShutdownHook.remove(hook);
        }
    }

    private NightSummary run(
            Subject subject, NightOptions options, Night.Start start, Screen screen)
            throws IOException, InterruptedException {
        try {
            return Night.run(
                    histories.root(),
                    options,
                    start,
                    (arguments, log, limit) -> launch(subject, arguments, log, limit),
                    screen);
        } catch (IOException e) {

            throw new IOException(
                    "the nightly run cannot be saved in %s: %s; free some space or allow writing there, or choose another folder with --store"
                            .formatted(histories.root().resolve("nightly"), e.getMessage()),
                    e);
        }
    }

    /** The night has its verdict, which a problem with older nights must not change. */
    private void thinOldNights() {
        try {
            Retention.thinOldNights(histories.root(), keepNights);
        } catch (IOException e) {
            tell(
                    "raft: warning: the valid runs of old nightly runs cannot be deleted: "
                            + e.getMessage());
        }
    }

    private void tell(String line) {
        histories.err().println(line);
        histories.err().flush();
    }

    private int merge(ShardFolders parts) throws IOException {
        NightSummary summary = NightMerge.merge(histories.root(), parts, this::print);
        end(summary);
        print(summary);
        report(summary);
        return record.exitStatus();
    }

    private void end(NightSummary summary) {
        record.add(summary.outcome(), summary.line());
        record.end();
    }

    private void report(NightSummary summary) throws IOException {
        GitHubActions.report(System.getenv(), histories.root(), summary, histories.err());
    }

    private Path folder(NightSummary summary) {
        return histories.root().resolve("nightly").resolve(summary.night());
    }

    /**
     * Returns options that all shards need in addition to the user's. All shards must use the same
     * seed. By default, shards use the simulation, which needs no Docker engine.
     */
    private List<String> sharedOptions() throws IOException, InterruptedException {
        List<String> more = new ArrayList<>();
        if (!shards.isMerge()) {
            Subject subject = combinations.subject(null);
            if (subject.choice().leavesClusterOpen()) {
                more.add("--cluster=sim");
            }
            shards.variables = subject.choice().nodes().environment();
            shards.needsOwnImage = subject.needsUserFiles();
            if (seed == 0) {
                more.add("--seed=" + ThreadLocalRandom.current().nextInt(1, 1_000_000_000));
            }
            List<Cell> matrix = options(subject).matrix();
            shards.shardsMax = matrix.size();
            shards.withEngine = matrix.stream().anyMatch(Cell::isInContainers);
        }
        return more;
    }

    /** Shows the progress of the night on the terminal. */
    private final class Screen implements Night.Observer {
        private final ProgressLine line;

        Screen(ProgressLine line) {
            this.line = line;
        }

        @Override
        public void begins(Path folder, boolean resumed) {
            tell(
                    (resumed ? "Continuing the nightly run in " : "Starting a nightly run in ")
                            + folder);
        }

        @Override
        public void starts(Night.Now now, NightSummary soFar) {
            // A resumed night may have a violation already.
            if (soFar.outcome() == Outcome.VIOLATION) {
                record.add(Outcome.VIOLATION, soFar.line());
            }
            line.show(now.toString(), now.toString(), histories.width());
        }

        @Override
        public void ends(NightRun run) {
            line.clear();
            print(run);
            if (run.isViolation() && !run.passed()) {
                record.add(Outcome.VIOLATION, run.why());
                failed |= shards.failFast;
            }
        }

        @Override
        public boolean stopRequested() {
            return stop.get() || failed;
        }
    }

    private NightOptions options(Subject subject) {
        require(!budget.isZero(), "--budget must be more than 0");
        require(!time.isZero(), "--time-limit must be more than 0");
        require(rounds >= 1, "--rounds must be at least 1, got " + rounds);
        require(keepNights >= 1, "--keep-nights must be at least 1, got " + keepNights);
        require(rate > 0, "--rate must be positive, got " + rate);
        List<String> kinds = combinations.kinds(subject, shards.isLocal());
        List<Cell> matrix = combinations.matrix(subject, kinds, shards.count());
        require(
                shards.shard.of() <= matrix.size(),
                "--shard: this matrix has only " + matrix.size() + " combinations");
        long shareMillis = score ? budget.toMillis() / SCORE_SHARE : 0;
        return new NightOptions(
                matrix,
                budget.toMillis() - shareMillis,
                time.toMillis(),
                combinations.isGiven("--rate") ? rate : subject.policy().load().rate(),
                seed,
                rounds,
                kinds.stream().flatMap(kind -> canary(kind).stream()).toList(),
                shareMillis,
                shards.shard,
                (subject.identity().isEmpty()
                                ? ""
                                : ShellWords.line(subject.arguments()) + ", with the lab of ")
                        + source(),
                combinations.tested(subject));
    }

    private ProgramVersion version(Subject subject) {
        ProgramParts parts = subject.parts();
        if (!subject.choice().isOwnNode()) {
            return new ProgramVersion(
                    parts.commit(), ProgramDigest.of(parts, this::tell).checksum());
        }
        List<Path> paths =
                Stream.concat(Stream.of(Home.nodeJar()), parts.paths().stream()).toList();
        String commit = Home.commit();
        return new ProgramVersion(
                commit.equals(Home.UNKNOWN) ? "" : commit,
                ProgramDigest.of(new ProgramParts(null, paths, List.of(), ""), this::tell)
                        .checksum());
    }

    /** Returns the lab's Git commit. In a release, or without a commit, returns the version. */
    private static String source() {
        String commit = Home.commit();
        return Home.isRelease() || commit.equals(Home.UNKNOWN)
                ? Home.version()
                : "commit " + commit;
    }

    /**
     * Returns the canary for this kind of cluster, if any: a planted bug that a working harness
     * finds within seconds.
     */
    private List<NightOptions.Canary> canary(String kind) {
        // A subject without containers must not need Docker for the canary.
        boolean hasContainers = ClusterKind.ofLabel(kind).isInContainers();
        String cluster = (hasContainers ? ClusterKind.DOCKER : ClusterKind.SIM).label();
        if (canary.equals("none")) {
            return List.of();
        }
        if (canary.equals("auto")) {
            return List.of(new NightOptions.Canary(hasContainers ? "L1" : "C6", cluster));
        }
        try {
            return List.of(new NightOptions.Canary(PlantedBug.named(canary).id(), cluster));
        } catch (IllegalArgumentException e) {
            throw histories.usage(String.valueOf(e.getMessage()));
        }
    }

    private void require(boolean holds, String words) {
        if (!holds) {
            throw histories.usage(words);
        }
    }

    private Night.Finished launch(Subject subject, List<String> arguments, Path log, Duration limit)
            throws IOException, InterruptedException {
        var builder = new ProcessBuilder(OwnProcess.command(arguments));
        // The arguments have only the names of secret variables.
        for (var variable : subject.choice().nodes().environment().entrySet()) {
            if (SecretVariables.isSecret(variable.getKey(), variable.getValue())) {
                builder.environment().put(variable.getKey(), variable.getValue());
            }
        }
        Process process =
                builder.redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        running = process;
        if (stop.get()) {
            // If Ctrl-C came before `running` was set, the shutdown hook has not ended the test.
            process.toHandle().destroy();
        }
        try (var out = process.inputReader(StandardCharsets.UTF_8)) {
            // Read in another thread, so that a hanging test cannot block the night.
            StringBuilder text = new StringBuilder();
            Thread reader =
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    out.lines().forEach(line -> text.append(line).append('\n'));
                                } catch (java.io.UncheckedIOException e) {
                                    // The process was killed.
                                }
                            });
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                // Process.destroy would close the pipe, in which the test still reports its
                // findings.
                process.toHandle().destroy();
                if (!process.waitFor(60, TimeUnit.SECONDS)) {
                    process.destroyForcibly().waitFor();
                }
                reader.join(Duration.ofSeconds(5));
                return new Night.Finished(text.toString(), -1);
            }
            reader.join(Duration.ofSeconds(30));
            return new Night.Finished(text.toString(), process.exitValue());
        } finally {
            running = null;
        }
    }

    private void stopAndWait() {
        stop.set(true);
        Process process = running;
        if (process != null) {
            process.toHandle().destroy();
        }
        try {
            boolean saved = ended.await(45, TimeUnit.SECONDS);
            if (!saved) {
                System.err.println("raft: gave up waiting for the nightly run to end");
            }
            // Without this, the JVM would return the signal's status and hide a violation.
            Runtime.getRuntime().halt(record.exitStatus());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void print(NightRun run) {
        PrintWriter out = histories.out();
        if (histories.json()) {
            out.println(JsonMapper.shared().writeValueAsString(run));
        } else {
            String result =
                    run.isCanary()
                            ? run.passed() ? "found" : "missed"
                            : run.accepted() != null && run.passed()
                                    ? "accepted"
                                    : ListCommand.shortVerdict(run.verdict());
            String test =
                    run.label()
                            + (run.isCanary()
                                    ? ": mutant " + run.plantedBug()
                                    : run.searchedSeeds() > 0
                                            ? ", " + run.searchedSeeds() + " seeds"
                                            : "");
            String line =
                    String.format(
                            Locale.ROOT,
                            "%-12s %4.0f s  %s",
                            result,
                            run.wallSeconds(),
                            test + (run.repetition() > 0 ? ", repeated" : ""));
            out.println(ListCommand.cut(line, histories.width()));
            if (!run.passed()) {
                String known =
                        run.known() ? "Known failure: " : run.hasComeBack() ? "Came back: " : "";
                out.println(ListCommand.cut("  " + known + run.why(), histories.width()));
                if (run.diagnosis() != null) {
                    run.details().stream()
                            .flatMap(detail ->
                                    TextLines.wrap("  ", detail, histories.width()).stream())
                            .forEach(out::println);
                }
                if (run.firstSeen() != null) {
                    out.println("  First seen in " + run.firstSeen().words() + ".");
                }
                out.println("  " + run.explain());
            }
        }
        out.flush();
    }

    private void print(NightSummary summary) {
        PrintWriter out = histories.out();
        if (histories.json()) {
            out.println(JsonMapper.shared().writeValueAsString(summary));
            return;
        }
        out.println();
        SimOutput.printWrapped(out, summary.messageLines());
        out.println(Outcome.of(summary.verdict()).heading());
        out.println(summary.line());
        summary.problems().forEach(out::println);
        SimOutput.printWrapped(out, summary.remarks());
        SimOutput.printWrapped(out, summary.gaps());
        if (!summary.advice().isEmpty()) {
            SimOutput.printWrapped(out, List.of(summary.advice()));
        }
        SimOutput.pointToRemedies(out, Outcome.of(summary.verdict()));
        out.println(folder(summary).resolve("index.html"));
    }
}
