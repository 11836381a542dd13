package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import raft.harness.plan.RequestedSettings;
import raft.shell.command.Candidates;
import raft.shell.command.DurationOption;
import raft.shell.subject.MaxOutageOption;
import raft.shell.subject.WaiveOption;

import java.nio.file.Path;
import java.time.Duration;

/** The options of {@code test} for the clients and the faults. */
final class LoadOptions {
    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD[:K=V]",
            completionCandidates = Candidates.WorkloadNames.class,
            description = "what clients do (default: register)")
    @Nullable String workload;

    @Option(
            names = "--faults",
            paramLabel = "LIST",
            completionCandidates = Candidates.Faults.class,
            description =
                    "what to break (default: partition,kill,pause,clock, where supported; for"
                            + " --run, and for --bin in real time: storm, a random fault schedule)")
    @Nullable String faults;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description = "run this fault schedule, such as the plan.json of an earlier run")
    @Nullable Path plan;

    @Option(
            names = "--time-limit",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description = "how long clients send requests (default: 60s)")
    @Nullable Duration time;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description =
                    "total requests per second (default: 200; 100 if faults are used with --run,"
                        + " --system, --image or --compose, or for --faults storm in real time)")
    @Nullable Double rate;

    @Option(
            names = "--concurrency",
            paramLabel = "N",
            converter = MaelstromOptions.Concurrency.Reader.class,
            description =
                    "number of clients; 2n means two per node (default: 10; 20 if faults are used"
                        + " with --run, --system, --image or --compose; 40 for --faults storm in"
                        + " real time)")
    MaelstromOptions.@Nullable Concurrency clients;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "longest wait for an answer (default: 500ms); a --bin program in real time"
                            + " always gets at least 1s")
    @Nullable Duration timeout;

    @Option(
            names = "--fault-length",
            paramLabel = "DURATION",
            converter = DurationOption.class,
            description =
                    "about how long each fault lasts, and each gap between two faults (default:"
                            + " 4.5s)")
    @Nullable Duration faultLength;

    @Mixin WaiveOption waive = new WaiveOption();
    @Mixin MaxOutageOption maxOutage = new MaxOutageOption();

    /** Returns what these options and those of Maelstrom ask for. */
    RequestedSettings asked(MaelstromOptions maelstrom, int nodeCount) {
        return new RequestedSettings(
                new RequestedSettings.Clients(
                        maelstrom.workloadOf(workload),
                        rate,
                        clients == null ? null : clients.of(nodeCount),
                        timeout,
                        Duration.ofMillis(maelstrom.latencyMillis),
                        null),
                new RequestedSettings.Faults(
                        maelstrom.faultsOr(faults),
                        faultLength,
                        maelstrom.interval(),
                        null,
                        plan,
                        null),
                time,
                maelstrom.availability,
                waive.waived(),
                maxOutage.limit());
    }
}
