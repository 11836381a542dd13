package raft.shell;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import raft.shell.command.ExitStatus;
import raft.shell.command.HelpTopics;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code ./raft help [COMMAND|workloads|faults]}. */
@Command(
        name = "help",
        hidden = true,
        mixinStandardHelpOptions = true,
        description = "Show the options of a command, or all workloads or faults",
        footer = {"Examples:", "  ./raft help test", "  ./raft help faults"})
final class HelpCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..*",
            paramLabel = "COMMAND",
            description = "a command, 'workloads' or 'faults'")
    List<String> words = List.of();

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        switch (String.join(" ", words)) {
            case "workloads" -> HelpTopics.workloads().forEach(out::println);
            case "faults" -> HelpTopics.faults().forEach(out::println);
            default ->
                    HelpTopics.command(spec, words, "command", "'raft --help' lists all")
                            .usage(out);
        }
        return ExitStatus.VALID;
    }
}
