package raft.shell.test;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ./raft sim}: searches, replays and shrinks simulated runs, and counts the planted bugs
 * found.
 */
@Command(
        name = "sim",
        mixinStandardHelpOptions = true,
        header = "Replay and shrink runs of the simulator; measure the mutant score",
        description =
                "Search, replay and shrink runs. In the simulator, a seed always gives the same"
                        + " run.",
        footer = {"", "Examples:", "  ./raft sim run --count 1000", "  ./raft sim replay 42"},
        subcommands = {
            SimRunCommand.class,
            SimReplayCommand.class,
            SimShrinkCommand.class,
            SimScoreCommand.class
        })
public final class SimCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "a command is missing: run, replay, shrink or score");
    }
}
