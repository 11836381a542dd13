package raft.shell.command;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The answer to {@code -h} for commands whose full help is longer than a screen. It shows only the
 * usual options, each with its own description up to the first semicolon.
 */
public final class ShortHelp {
    private static final List<String> WAYS =
            List.of("--bin", "--run", "--compose", "--image", "--system");

    private record Group(String heading, List<String> options) {
        Group(String heading, String... options) {
            this(heading, List.of(options));
        }
    }

    private static final Group WHAT =
            new Group(
                    "What to test (default: the lab's own node; docs/guide.md compares the ways)",
                    WAYS);
    private static final Group CLIENT = new Group("With --run and --compose", "--client", "--port");

    private static final Map<String, List<Group>> USUAL =
            Map.of(
                    "test",
                    List.of(
                            WHAT,
                            CLIENT,
                            new Group(
                                    "The run",
                                    "--nodes",
                                    "--faults",
                                    "--workload",
                                    "--time-limit",
                                    "--seed")),
                    "up",
                    List.of(WHAT, CLIENT, new Group("The cluster", "--nodes", "--seed")),
                    "nightly",
                    usual("--budget --workload --faults --cluster --nodes --fresh"),
                    "search",
                    usual("--bin --run --bug --count --budget --nodes --faults --workload"),
                    "replay",
                    usual("--budget --deadline --debug --bug --events --output"),
                    "shrink",
                    usual("--budget --file --bug --output"),
                    "why",
                    usual("--model --save --bin --trust --output"),
                    "load",
                    usual("--bin --bug --find --time-limit --trust"),
                    "history show",
                    usual("--filter --stats --timeline --operations --since --until --page"),
                    "history export",
                    usual("--format --file --filter"));

    private ShortHelp() {}

    private static List<Group> usual(String options) {
        return List.of(new Group("Usual options", options.split(" ")));
    }

    /** Prints the short help if the user has asked for it. Otherwise runs the command. */
    public static int execute(ParseResult parsed) {
        CommandLine command = parsed.asCommandLineList().getLast();
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName(" ").substring(spec.root().name().length()).strip();
        List<Group> groups = USUAL.get(name);
        if (groups == null
                || !command.isUsageHelpRequested()
                || parsed.originalArgs().contains("--help")
                || !hasAll(spec, groups)) {
            return new CommandLine.RunLast().execute(parsed);
        }
        HelpText help = new HelpText(spec, command.getColorScheme());
        List<String> lines = new ArrayList<>();
        for (Group group : groups) {
            lines.add(group.heading());
            for (String wanted : group.options()) {
                OptionSpec option = spec.findOption(wanted);
                HelpText.add(option, firstClause(String.join(" ", option.description())), lines);
            }
        }
        lines.add("'" + spec.qualifiedName(" ") + " --help' shows all options, and examples.");
        PrintWriter out = command.getOut();
        out.print(help.description() + help.synopsisHeading());
        out.print(help.synopsis(help.synopsisHeadingLength()) + help.parameterList());
        lines.forEach(out::println);
        out.flush();
        return ExitStatus.VALID;
    }

    /** A verb of the shell may share a command's name but not its options, as {@code why} does. */
    private static boolean hasAll(CommandSpec spec, List<Group> groups) {
        return groups.stream()
                .allMatch(group -> spec.optionsMap().keySet().containsAll(group.options()));
    }

    /** A semicolon inside brackets does not end the clause. */
    private static String firstClause(String description) {
        return description.replaceFirst("; (?![^(]*\\)).*", "");
    }
}
