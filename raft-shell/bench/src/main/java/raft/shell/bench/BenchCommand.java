package raft.shell.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ./raft dev bench}: measurements that anyone can repeat. Each subcommand prints a JSON
 * object as its last line.
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Measure one part of the lab",
        subcommands = {
            CheckerBench.class,
            EpisodesBench.class,
            VersionsBench.class,
            HistoryBench.class,
            InvariantBench.class,
            MistakesBench.class,
            NodeBench.class,
            ShellBench.class,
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
                "choose what to measure: " + String.join(", ", spec.subcommands().keySet()));
    }
}
