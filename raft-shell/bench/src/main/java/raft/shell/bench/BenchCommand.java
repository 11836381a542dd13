package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * {@code ./raft dev bench}: measurements that anyone can repeat. Each subcommand prints a JSON
 * object as its last line.
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Measure one part of the lab",
        subcommands = {
            BenchCommand.Harness.class,
            CaptureBench.class,
            CheckerBench.class,
            EpisodesBench.class,
            VersionsBench.class,
            HistoryBench.class,
            InvariantBench.class,
            LauncherBench.class,
            MistakesBench.class,
            NodeBench.class,
            ProgramBenchCommand.class,
            ShellBench.class,
            SimBench.class,
            StartBench.class,
            StoresBench.class,
            VirtualTimeBench.class,
            TrackRecordBench.class,
            StormsBench.class,
            TransactionBench.class
        },
        footer = {"Example: raft dev bench node --quick"})
final class BenchCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "choose what to measure: capture, checker, episodes, harness, history, invariants,"
                        + " launcher, mistakes, node, program, shell, sim, start, stores, storms or"
                        + " transactions");
    }

    /** {@code ./raft dev bench harness}. */
    @Command(
            name = "harness",
            header = "Measure how many operations per second the lab can send",
            mixinStandardHelpOptions = true,
            description =
                    "Measure how many operations per second the lab can send to a node"
                            + " that answers immediately.",
            footer = {"Example: raft dev bench harness --quick"})
    static final class Harness implements Callable<Integer> {
        @Option(
                names = "--quick",
                description = "fewer and shorter rounds; takes less than a minute")
        boolean quick;

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException, InterruptedException {
            PrintWriter out = spec.commandLine().getOut();
            Map<String, Object> figures =
                    HarnessBench.measure(
                            List.of(1, 10, 50),
                            quick ? 3 : 7,
                            quick ? 2_000 : 5_000,
                            line -> {
                                out.println(line);
                                out.flush();
                            });
            out.println(JsonMapper.shared().writeValueAsString(figures));
            return 0;
        }
    }
}
