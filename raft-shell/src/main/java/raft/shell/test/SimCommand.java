package raft.shell.test;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./raft sim}: measures the lab itself. */
@Command(
        name = "sim",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Measure how many mutants the simulator finds",
        footer = {"", "Example: raft sim score"},
        subcommands = SimScoreCommand.class)
public final class SimCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: score");
    }
}
