package raft.shell.bench;

import static raft.shell.bench.StoresBench.median;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.ReplayDivergence;
import raft.harness.explain.report.Results;
import raft.harness.explain.report.SavedRun;
import raft.shell.command.ExitStatus;
import raft.shell.command.Home;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * {@code ./raft dev bench virtual-time}: what the scheduler costs, and whether it repeats a run.
 */
@Command(
        name = "virtual-time",
        header = "Compare virtual time with real time for --run",
        mixinStandardHelpOptions = true,
        description =
                "Test each project with a random fault schedule, in virtual and in real time. The"
                        + " machine must be idle.",
        footer = {"Example: raft dev bench virtual-time examples/stores/consul --repeats 10"})
final class VirtualTimeBench implements Callable<Integer> {
    private static final int LONG_RUN_FACTOR = 10;

    @Parameters(
            paramLabel = "DIR",
            description = "projects with a raft.options (default: two Rafts in Python, and etcd)")
    List<Path> projects =
            Stream.of("examples/sockets", "raft-shell/bench/threads", "raft-shell/bench/etcd")
                    .map(Home.folder()::resolve)
                    .toList();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "seeds for each row; the table has their medians (default: 3)")
    int rounds = 3;

    @Option(names = "--seconds", paramLabel = "N", description = "length of a run (default: 60)")
    int seconds = 60;

    @Option(
            names = "--repeats",
            paramLabel = "N",
            description =
                    "instead, run one seed N times, every second time on busy CPUs, and"
                            + " compare the runs")
    int repeats;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (rounds < 1
                || seconds < 1
                || !projects.stream()
                        .allMatch(project -> Files.exists(project.resolve(Home.PROJECT_FILE)))) {
            throw new ParameterException(
                    spec.commandLine(),
                    "choose at least one round and one second, and folders with a raft.options");
        }
        Path runs = Files.createTempDirectory("raft-virtual-time");
        if (repeats <= 0) {
            print("project    time     length  took        per CPU second  lab MB  scheduler MB");
        }
        for (Path named : projects) {
            Path project = named.toRealPath();
            if (Files.exists(project.resolve("install"))
                    && !Files.exists(project.resolve("installed"))) {
                StoresBench.install(project);
            }
            Path store = runs.resolve(String.valueOf(project.getFileName()));
            if (repeats > 0) {
                repeat(project, store);
            } else {
                compare(project, store);
            }
        }
        print("The runs are in " + runs);
        return ExitStatus.VALID;
    }

    /** A test with a named storm starts no second cluster. */
    private static List<String> test(int seed, int length, String... more) {
        return Stream.concat(
                        Stream.of(
                                "test",
                                "--faults=storm",
                                "--nodes=3",
                                "--rate=50",
                                "--seed=" + seed,
                                "--time-limit=" + length + "s"),
                        Stream.of(more))
                .toList();
    }

    private void compare(Path project, Path store) throws IOException, InterruptedException {
        List<MeasuredRun> real = new ArrayList<>();
        List<MeasuredRun> virtual = new ArrayList<>();
        for (int seed = 1; seed <= rounds; seed++) {
            real.add(MeasuredRun.of(project, store, test(seed, seconds)));
            virtual.add(MeasuredRun.of(project, store, test(seed, seconds, "--virtual-time")));
        }
        printRow(project, "real", real);
        printRow(project, "virtual", virtual);
        printRow(
                project,
                "virtual",
                List.of(
                        MeasuredRun.of(
                                project,
                                store,
                                test(1, LONG_RUN_FACTOR * seconds, "--virtual-time"))));
    }

    private void printRow(Path project, String time, List<MeasuredRun> runs) {
        print(
                String.format(
                        Locale.ROOT,
                        "%-10s %-8s %4.0f s %3.0f s %19.1f s %7.0f %13.0f",
                        project.getFileName(),
                        time,
                        median(runs, one -> one.run().results().seconds()),
                        median(runs, MeasuredRun::seconds),
                        median(runs, MeasuredRun::speed),
                        median(runs, one -> (double) one.labMegabytes()),
                        median(runs, one -> (double) one.schedulerMegabytes())));
    }

    private void repeat(Path project, Path store) throws IOException, InterruptedException {
        List<SavedRun> runs = new ArrayList<>();
        int sameCount = 0;
        while (runs.size() < repeats) {
            List<Thread> load =
                    Stream.generate(() ->
                                    Thread.ofPlatform().daemon().start(VirtualTimeBench::spin))
                            .limit(
                                    runs.size() % 2 == 0
                                            ? 0
                                            : Runtime.getRuntime().availableProcessors())
                            .toList();
            try {
                runs.add(MeasuredRun.of(project, store, test(1, seconds, "--virtual-time")).run());
            } finally {
                load.forEach(Thread::interrupt);
            }
            sameCount += ReplayDivergence.of(runs.getFirst(), runs.getLast()) == null ? 1 : 0;
        }
        Results first = runs.getFirst().results();
        print(
                "%s: %d of %d runs are the same (%s, %d operations, %d faults)"
                        .formatted(
                                project.getFileName(),
                                sameCount,
                                repeats,
                                first.verdict(),
                                first.operations(),
                                first.faults().size()));
    }

    private static void spin() {
        while (!Thread.currentThread().isInterrupted()) {
            Thread.onSpinWait();
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
