package raft.shell;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./raft dev}: commands for people who work on the lab itself. */
@Command(
        name = "dev",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Work on this lab",
        footer = {
            "  verify  Run this project's tests with Maven",
            "Example: raft dev bench node --quick"
        },
        subcommands = {BenchCommand.class})
final class DevCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing: verify or bench");
    }
}
