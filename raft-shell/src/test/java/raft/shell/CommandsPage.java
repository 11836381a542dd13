package raft.shell;

import static raft.shell.Markdown.code;
import static raft.shell.Markdown.codes;
import static raft.shell.Markdown.escaped;
import static raft.shell.Markdown.row;
import static raft.shell.Markdown.table;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import raft.shell.command.HelpText;
import raft.shell.live.Session;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes docs/reference/commands.md from picocli's model of the commands and of the shell's verbs.
 * An option is explained under the first command that has it, and later commands link there.
 */
final class CommandsPage {
    /** Commands for users that the list in {@code raft --help} may leave out. */
    private static final Set<Class<?>> UNLISTED =
            Set.of(CompletionCommand.class, HelpCommand.class);

    private static final String INTRODUCTION =
            """
            # Reference: commands and options

            This page has the help of every [command](#commands), and of every [verb of the interactive shell](#verbs-of-the-shell).
            `raft COMMAND --help` prints the same for one command, and `-h` only its usual options.
            An option that several commands share is explained under the first of them.
            """;

    private static final String VERBS =
            """

            ## Verbs of the shell

            Type these verbs at the prompt of [the shell](../shell.md). The other commands of `raft` work there too; if a verb has the name of a command, the shell runs the verb.
            """;

    private final StringBuilder page = new StringBuilder(INTRODUCTION);

    /** Maps the table row of an option to the command that explains it. */
    private final Map<String, CommandSpec> explainedBy = new HashMap<>();

    private CommandsPage() {}

    static String text() {
        Session session = new Session(Path.of("."), _ -> {});
        CommandsPage writer = new CommandsPage();
        writer.addPart("\n## Commands\n", shown(Main.commandLine(session)).toList());
        writer.addPart(
                VERBS,
                shown(Verbs.commandLine(session))
                        .filter(verb -> Verbs.ALL.contains(verb.getCommand().getClass()))
                        .toList());
        return writer.page.toString();
    }

    private static Stream<CommandLine> shown(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct() // A command with an alias has several entries.
                .filter(command ->
                        !command.getCommandSpec().usageMessage().hidden()
                                || UNLISTED.contains(command.getCommand().getClass()));
    }

    private static Stream<CommandLine> withSubcommands(CommandLine command) {
        return Stream.concat(
                Stream.of(command), shown(command).flatMap(CommandsPage::withSubcommands));
    }

    private void addPart(String heading, List<CommandLine> commands) {
        List<CommandLine> all = commands.stream().flatMap(CommandsPage::withSubcommands).toList();
        page.append(heading).append('\n');
        page.append(
                all.stream()
                        .map(command -> link(command.getCommandSpec()))
                        .collect(Collectors.joining(" · ", "", "\n")));
        all.forEach(this::addCommand);
    }

    private void addCommand(CommandLine command) {
        CommandSpec spec = command.getCommandSpec();
        Help help = new HelpText(spec, Help.defaultColorScheme(Help.Ansi.OFF));
        page.append("\n### ").append(title(spec)).append("\n\n");
        page.append(escaped(String.join(" ", spec.usageMessage().description()))).append('\n');
        addBlock(help.synopsis(0));
        addTable(
                "argument",
                spec.positionalParameters().stream()
                        .filter(one -> !one.hidden() && one.description().length > 0)
                        .map(one -> row(code(one.paramLabel()), meaning(one)))
                        .toList());
        addOptions(spec);
        addBlock(help.footer());
    }

    private void addOptions(CommandSpec spec) {
        Map<CommandSpec, List<String>> shared = new LinkedHashMap<>();
        groups(spec)
                .forEach((heading, options) -> {
                    List<String> rows = new ArrayList<>();
                    for (OptionSpec option : options) {
                        if (option.hidden() || option.usageHelp() || option.versionHelp()) {
                            continue;
                        }
                        String row = row(label(option), meaning(option));
                        CommandSpec first = explainedBy.putIfAbsent(row, spec);
                        if (first == null) {
                            rows.add(row);
                        } else {
                            shared.computeIfAbsent(first, _ -> new ArrayList<>())
                                    .add(option.longestName());
                        }
                    }
                    if (!heading.isEmpty() && !rows.isEmpty()) {
                        page.append("\n**").append(escaped(heading)).append("**\n");
                    }
                    addTable("option", rows);
                });
        shared.forEach((first, names) ->
                page.append(
                        "\nOptions shared with %s: %s.\n".formatted(link(first), codes(names))));
    }

    /** Returns the options under the headings of the help, or all of them under "". */
    private static Map<String, List<OptionSpec>> groups(CommandSpec spec) {
        if (!(spec.userObject() instanceof HelpText.Grouped grouped)) {
            return Map.of("", spec.options());
        }
        Map<String, List<OptionSpec>> groups = new LinkedHashMap<>();
        grouped.groups()
                .forEach((heading, names) ->
                        groups.put(
                                heading,
                                names.stream()
                                        .map(spec::findOption)
                                        .filter(Objects::nonNull)
                                        .toList()));
        return Collections.unmodifiableMap(groups);
    }

    private void addTable(String subject, List<String> rows) {
        if (!rows.isEmpty()) {
            page.append(table(subject, "meaning")).append(String.join("", rows));
        }
    }

    private void addBlock(String text) {
        if (!text.isBlank()) {
            page.append("\n```text\n")
                    .append(text.stripTrailing().replaceFirst("^\n+", ""))
                    .append("\n```\n");
        }
    }

    private static String label(OptionSpec option) {
        String brief = option.shortestName();
        String name = option.longestName();
        return codes(
                        brief.length() == 2 && !brief.equals(name)
                                ? List.of(brief, name)
                                : List.of(name))
                + (option.arity().max() > 0 ? " " + code(option.paramLabel()) : "");
    }

    private static String meaning(ArgSpec argument) {
        return escaped(String.join(" ", argument.description()));
    }

    /** A verb may have the name of a command, but their anchors must differ. */
    private static String title(CommandSpec spec) {
        return spec.qualifiedName(" ").replace(Verbs.PROMPT, "shell:");
    }

    private static String link(CommandSpec spec) {
        return "[%s](#%s)"
                .formatted(
                        spec.qualifiedName(" ").replace(Verbs.PROMPT + " ", ""),
                        title(spec).replace(":", "").replace(' ', '-'));
    }
}
