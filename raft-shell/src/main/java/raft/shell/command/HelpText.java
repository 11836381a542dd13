package raft.shell.command;

import com.google.common.base.Strings;

import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import raft.shell.view.TextLines;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Layout of all help texts: options and arguments in one column, their meaning in the next.
 *
 * <p>{@code --help} and {@code --version} work everywhere and are not listed. {@link ShortHelp}
 * answers {@code -h}.
 */
public final class HelpText extends Help {
    /** The parts of a help text, in this order. */
    public static final List<String> SECTIONS =
            List.of(
                    UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                    UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                    UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                    UsageMessageSpec.SECTION_KEY_PARAMETER_LIST,
                    UsageMessageSpec.SECTION_KEY_OPTION_LIST,
                    UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
                    UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
                    UsageMessageSpec.SECTION_KEY_FOOTER);

    private static final int WIDTH = 80;
    private static final int LABEL_MAX = 26;

    /** A command whose options or subcommands are shown in groups. */
    public interface Grouped {
        /**
         * Maps the heading of each group to long names of options or subcommands, which it may
         * lack.
         */
        Map<String, List<String>> groups();
    }

    public HelpText(CommandSpec spec, ColorScheme colours) {
        super(spec, colours);
    }

    @Override
    public String synopsis(int headingLength) {
        CommandSpec spec = commandSpec();
        if (spec.usageMessage().customSynopsis().length > 0) {
            return super.synopsis(headingLength);
        }
        StringBuilder line = new StringBuilder(spec.qualifiedName(" "));
        if (!spec.subcommands().isEmpty()) {
            line.append(" COMMAND");
        }
        line.append(" [OPTIONS]");
        for (PositionalParamSpec one : spec.positionalParameters()) {
            if (!one.hidden()) {
                line.append(one.required() ? " " + one.paramLabel() : " [" + one.paramLabel() + "]")
                        .append(one.arity().max() > 1 ? "..." : "");
            }
        }
        List<String> lines = TextLines.wrap("", line.toString(), WIDTH - headingLength);
        return String.join(System.lineSeparator() + " ".repeat(headingLength), lines)
                + System.lineSeparator();
    }

    @Override
    public String parameterList() {
        List<String> lines = new ArrayList<>();
        for (PositionalParamSpec one : commandSpec().positionalParameters()) {
            if (!one.hidden() && one.description().length > 0) {
                add("      " + one.paramLabel(), String.join(" ", one.description()), lines);
            }
        }
        return text(lines);
    }

    @Override
    public String optionList() {
        List<String> lines = new ArrayList<>();
        if (commandSpec().userObject() instanceof Grouped grouped) {
            grouped.groups().forEach((heading, names) -> addGroup(heading, names, lines));
        } else {
            commandSpec().options().forEach(option -> add(option, lines));
        }
        return text(lines);
    }

    private void addGroup(String heading, List<String> names, List<String> lines) {
        List<String> own = new ArrayList<>();
        names.stream()
                .map(commandSpec()::findOption)
                .filter(Objects::nonNull)
                .forEach(option -> add(option, own));
        if (!own.isEmpty()) {
            lines.add(heading);
            lines.addAll(own);
        }
    }

    @Override
    public String commandList() {
        Map<String, List<String>> groups =
                commandSpec().userObject() instanceof Grouped grouped
                        ? grouped.groups()
                        : Map.of("", List.copyOf(subcommands().keySet()));
        int headingWidth = longest(groups.keySet()) + 2;
        int nameWidth = longest(subcommands().keySet()) + 2;
        List<String> lines = new ArrayList<>();
        groups.forEach((heading, names) -> {
            String before = heading;
            for (String name : names.stream().filter(subcommands()::containsKey).toList()) {
                lines.add(
                        Strings.padEnd(before, headingWidth, ' ')
                                + Strings.padEnd(name, nameWidth, ' ')
                                + summary(name));
                before = "";
            }
        });
        return text(lines);
    }

    private String summary(String subcommand) {
        UsageMessageSpec usage =
                Objects.requireNonNull(commandSpec().subcommands().get(subcommand))
                        .getCommandSpec()
                        .usageMessage();
        String[] words = usage.header().length > 0 ? usage.header() : usage.description();
        return words[0].replaceFirst("\\.$", "");
    }

    private static int longest(Set<String> words) {
        return words.stream().mapToInt(String::length).max().orElse(0);
    }

    private static void add(OptionSpec option, List<String> lines) {
        add(option, String.join(" ", option.description()), lines);
    }

    static void add(OptionSpec option, String words, List<String> lines) {
        if (option.hidden() || option.usageHelp() || option.versionHelp()) {
            return;
        }
        String brief = option.shortestName();
        boolean hasBrief = brief.length() == 2;
        String label = "  " + (hasBrief ? brief : "  ");
        if (option.longestName().length() > 2) {
            label += (hasBrief ? ", " : "  ") + option.longestName();
        }
        add(label + (option.arity().max() > 0 ? " " + option.paramLabel() : ""), words, lines);
    }

    private static void add(String label, String words, List<String> lines) {
        String before = label;
        if (label.length() > LABEL_MAX) {
            if (label.length() + 2 + words.length() <= WIDTH) {
                lines.add(label + "  " + words);
                return;
            }
            lines.add(label);
            before = "";
        }
        String indent = " ".repeat(LABEL_MAX + 2);
        List<String> wrapped = TextLines.wrap("", words, WIDTH - indent.length());
        for (String part : wrapped) {
            lines.add(before + " ".repeat(indent.length() - before.length()) + part.strip());
            before = "";
        }
    }

    private static String text(List<String> lines) {
        return lines.isEmpty()
                ? ""
                : String.join(System.lineSeparator(), lines) + System.lineSeparator();
    }
}
