package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import raft.harness.faults.FaultChoice;
import raft.harness.faults.FaultKind;
import raft.harness.faults.FaultPlan;
import raft.harness.faults.Storm;
import raft.harness.files.ShellWords;
import raft.harness.plan.Pace;
import raft.harness.plan.PlanFile;
import raft.harness.plan.Policy;
import raft.harness.plan.Scenario;
import raft.harness.plan.Seed;
import raft.harness.plan.SimOptions;
import raft.harness.workload.Workload;
import raft.harness.workload.Workloads;
import raft.shell.command.Candidates;
import raft.shell.command.DurationOption;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The options of {@code test} for the clients and the faults. */
final class LoadOptions {
    private static final String USUAL_FAULTS = Policy.USUAL_FAULTS;
    private static final double RATE_MIN = 0.001;
    private static final double FEW_PER_SECOND = 20;

    /**
     * In real time, only clients can notice a lost write. With few keys, the next write covers it
     * before anybody reads it.
     */
    private static final String STORM_WORKLOAD = "register:keys=40,repeat=on";

    private static final String PROGRAM_WORKLOAD = "register:repeat=on";

    /** Some clients hang on a deposed leader, and others must write to its successor. */
    private static final int STORM_CLIENTS = 40;

    private static final double STORM_RATE = 100;

    @Option(
            names = {"-w", "--workload"},
            defaultValue = "register",
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do (default: register)")
    String workload = "register";

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            completionCandidates = Candidates.Faults.class,
            description = "what to break (default: partition,kill,pause,clock, where supported)")
    @Nullable String givenFaults;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "repeat the faults of an earlier run (plan.json)")
    @Nullable Path plan;

    @Option(
            names = "--time-limit",
            defaultValue = "60s",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "how long clients send requests (default: 60s)")
    Duration time = Duration.ofSeconds(60);

    @Option(
            names = "--rate",
            defaultValue = "200",
            paramLabel = "N",
            description =
                    "total requests per second (default: 200; 100 if faults are used with"
                            + " --system, --image or --compose, or for a storm in real time)")
    double rate;

    @Option(
            names = "--concurrency",
            defaultValue = "10",
            paramLabel = "N",
            converter = MaelstromOptions.Concurrency.Reader.class,
            description =
                    "number of clients; 2n means two per node (default: 10; 20 if faults are used"
                            + " with --system, --image or --compose; 40 for a storm in real time)")
    MaelstromOptions.Concurrency clients = new MaelstromOptions.Concurrency(10, false);

    // The default is short on purpose. A write hangs if its leader is cut off. To expose a stale
    // read, clients must give up and write to the new leader while the old one still answers reads.
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "longest wait for an answer (default: 500ms); a --bin program in real time"
                            + " always gets at least 1s")
    @Nullable Duration givenTimeout;

    @Option(
            names = "--fault-length",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long each fault lasts, and each pause between two (default: 4.5s)")
    @Nullable Duration faultLength;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    String faults = USUAL_FAULTS;
    int concurrency;
    private int nodeCount;
    Duration timeout = Duration.ofMillis(500);

    /** The run to repeat, or null. */
    private @Nullable Scenario scenario;

    /** Maps Maelstrom's options to ours. */
    void settle(ProgramTest programs, int nodes) {
        MaelstromOptions maelstrom = programs.maelstrom;
        if (programs.isGiven() && rate == 0) {
            rate = RATE_MIN; // In Maelstrom, 0 means a cluster without clients.
        }
        nodeCount = nodes;
        concurrency = clients.of(nodes);
        workload = maelstrom.withKeys(MaelstromOptions.workload(workload));
        if (maelstrom.nemesis != null) {
            givenFaults = maelstrom.nemesis.isBlank() ? "none" : maelstrom.nemesis;
        }
    }

    /** Fills in what the user has left open. Call it again once the program is known. */
    void choose(Policy policy, ProgramTest programs) {
        // As in Maelstrom, a promise of availability comes without faults that nobody asked for.
        faults =
                givenFaults != null
                        ? givenFaults
                        : programs.maelstrom.availability != null
                                ? "none"
                                : programs.isRealTime()
                                                && !repeatsEarlierRun(programs)
                                                && nodeCount >= 3
                                                && programs.maelstrom.intervalMillis() == null
                                                && faultLength == null
                                        ? Storm.LABEL
                                        : (repeatsEarlierRun(programs)
                                                        ? policy.without(
                                                                List.of(FaultKind.Family.CLOCK))
                                                        : policy)
                                                .usualFaults();
        timeout =
                programs.isGiven()
                        ? programs.timeout(givenTimeout)
                        : Objects.requireNonNullElse(givenTimeout, timeout);
        ParseResult given = spec.commandLine().getParseResult();
        boolean storms = programs.isRealTime() && faults.equals(Storm.LABEL);
        if (programs.isGiven()
                && scenario == null
                && programs.search == null
                && List.of(Scenario.REGISTER, PROGRAM_WORKLOAD, STORM_WORKLOAD).contains(workload)
                && !given.hasMatchedOption("--workload")) {
            workload = storms ? STORM_WORKLOAD : PROGRAM_WORKLOAD;
        }
        if (!faults.equals("none") && scenario == null) {
            if (!given.hasMatchedOption("--rate")) {
                rate = storms ? STORM_RATE : policy.load().rate();
            }
            if (!given.hasMatchedOption("--concurrency")) {
                concurrency = storms ? STORM_CLIENTS : policy.load().clients();
            }
        }
    }

    /**
     * Adapts all that the user has not set to a slow cluster.
     *
     * @param requestCount number of faults or families of them that the run must inject
     * @return the chosen options
     */
    List<String> adapt(Pace pace, int requestCount) {
        ParseResult given = spec.commandLine().getParseResult();
        List<String> chosen = new ArrayList<>();
        if (pace.hasSlowWrites() && givenTimeout == null) {
            timeout = Duration.ofMillis(pace.timeoutMillis());
            ShellWords.add(chosen, "--timeout", ShellWords.seconds(timeout));
        }
        // Even clients that all wait for their timeout must reach half the rate.
        double possible =
                Math.min(
                        pace.rate(),
                        (double) Math.max(1, concurrency * 1_000L / timeout.toMillis()));
        if (pace.hasSlowWrites() && !given.hasMatchedOption("--rate") && possible < rate) {
            rate = possible;
            ShellWords.add(chosen, "--rate", plain(rate));
        }
        // The few requests must meet on one key.
        if (rate < FEW_PER_SECOND && workload.equals("register")) {
            workload += ":keys=1";
            ShellWords.add(chosen, "--workload", workload);
        }
        if (requestCount > 0 && plan == null && !given.hasMatchedOption("--fault-length")) {
            faultLength = Duration.ofMillis(pace.faultMillis(timeout.toMillis()));
            ShellWords.add(chosen, "--fault-length", ShellWords.seconds(faultLength));
        }
        Duration needed =
                faultLength == null
                        ? Duration.ZERO
                        : faultLength.multipliedBy(2L * requestCount).plusSeconds(2);
        if (!given.hasMatchedOption("--time-limit") && needed.compareTo(time) > 0) {
            time = needed;
            ShellWords.add(chosen, "--time-limit", time.toSeconds() + "s");
        }
        return chosen;
    }

    boolean namesRate() {
        return spec.commandLine().getParseResult().hasMatchedOption("--rate");
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    /** Copies the parameters of a scenario. */
    void repeat(Scenario saved) {
        scenario = saved;
        workload = saved.workload();
        time = Duration.ofNanos(saved.runNanos());
        rate = saved.rate();
        concurrency = saved.concurrency();
        givenTimeout = Duration.ofNanos(saved.operationTimeoutNanos());
    }

    /**
     * @throws IllegalArgumentException with one sentence that says what is wrong
     */
    void validate() {
        require(
                !time.isZero() && time.compareTo(Duration.ofHours(24)) <= 0,
                "--time-limit must be more than 0 and at most 24h");
        require(
                rate > 0 && rate <= 1_000_000,
                "--rate must be positive and at most 1000000, got " + rate);
        require(
                concurrency >= 1 && concurrency <= 1000,
                "--concurrency must be between 1 and 1000, got " + concurrency);
        require(givenTimeout == null || !givenTimeout.isZero(), "--timeout must be more than 0");
        require(
                faultLength == null || faultLength.toMillis() >= 50,
                "--fault-length must be at least 50ms");
        var _ = FaultChoice.parse(faults);
    }

    private static void require(boolean holds, String words) {
        if (!holds) {
            throw new IllegalArgumentException(words);
        }
    }

    /**
     * Returns whether more clusters may run at the same time: only in a long storm that the user
     * has not asked for by name.
     */
    boolean leavesRoomBeside() {
        return givenFaults == null
                && faults.equals(Storm.LABEL)
                && plan == null
                && scenario == null
                && time.toSeconds() >= 30;
    }

    Workload makeWorkload(long seed) {
        return scenario == null
                ? Workloads.parse(workload).make(seed, concurrency, rate)
                : scenario.makeWorkload();
    }

    /**
     * Returns the plan to repeat, or null if the seed decides the faults.
     *
     * @param hasSpare whether the cluster can have an extra node, which a plan may name
     */
    @Nullable FaultPlan savedPlan(List<String> members, boolean hasSpare) {
        if (scenario != null) {
            return scenario.plan();
        }
        if (plan == null) {
            return null;
        }
        try {
            FaultPlan read = PlanFile.read(plan, members);
            return hasSpare ? read : read.without(FaultPlan.spareBeside(members));
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    e instanceof NoSuchFileException
                            ? plan + " does not exist"
                            : String.valueOf(e.getMessage()),
                    e);
        }
    }

    /** Returns the scenario that repeats a finished run. */
    Scenario scenario(SimOptions options, FaultPlan played) {
        return new Scenario(
                options,
                played,
                time.toMillis() * 1_000_000,
                rate,
                concurrency,
                timeout.toMillis() * 1_000_000,
                workload,
                scenario == null ? null : scenario.script());
    }

    /**
     * The command that repeats a program's run of an earlier release names all these options, but
     * not the faults. It had no clock faults.
     */
    private boolean repeatsEarlierRun(ProgramTest programs) {
        return programs.isGiven() && looksPrinted();
    }

    /** Returns whether the command has all options of one that the lab prints to repeat a run. */
    boolean looksPrinted() {
        return Stream.of(
                        "--workload",
                        "--time-limit",
                        "--rate",
                        "--concurrency",
                        "--seed",
                        "--timeout")
                .allMatch(spec.commandLine().getParseResult()::hasMatchedOption);
    }

    List<String> words(Seed seed) {
        List<String> words = new ArrayList<>(List.of("--workload", workload));
        ShellWords.add(words, "--faults", plan == null && scenario == null ? faults : null);
        ShellWords.add(
                words,
                "--time-limit",
                time.toMillisPart() == 0 ? time.toSeconds() + "s" : time.toMillis() + "ms");
        ShellWords.add(words, "--rate", plain(rate));
        ShellWords.add(words, "--concurrency", concurrency);
        ShellWords.add(words, "--seed", seed);
        ShellWords.add(words, "--timeout", timeout.toMillis() + "ms");
        ShellWords.add(
                words,
                "--fault-length",
                faultLength == null ? null : ShellWords.seconds(faultLength));
        ShellWords.add(words, "--plan", plan);
        return words;
    }
}
