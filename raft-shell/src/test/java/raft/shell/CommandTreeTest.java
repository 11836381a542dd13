package raft.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import raft.shell.live.Session;
import raft.shell.repl.Completions;
import raft.shell.repl.Completions.Named;
import raft.shell.repl.Engine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** Rules for every command, including new ones. */
final class CommandTreeTest {
    /** Labels of free-text arguments, which need no tab completion. */
    private static final Set<String> FREE =
            Set.of(
                    "N",
                    "INDEX",
                    "NAME",
                    "PATTERN",
                    "REQUEST",
                    "COMMAND",
                    "DURATION",
                    "TIME",
                    "SIZE",
                    "VALUE",
                    "EXPECTED",
                    "AMOUNT",
                    "PREFIX",
                    "PERCENT",
                    "OFFSET",
                    "RATE",
                    "NUMBER",
                    "COMMANDS",
                    "OUTFILE",
                    "FACTOR",
                    "HZ",
                    "IMAGE",
                    "TEXT",
                    "TERMS",
                    "PATH",
                    "PORT",
                    "HOST",
                    "DIR",
                    "SEED",
                    "SECONDS",
                    "FOLDER",
                    "EVENT",
                    "URL",
                    "REGEX",
                    "OPERATION",
                    "LIST",
                    "S",
                    "KEYS",
                    "JAR",
                    "V",
                    "OPTIONS",
                    "PART",
                    "PROGRAM",
                    "ID",
                    "FILE");

    private static final CommandLine TREE =
            Verbs.commandLine(new Session(Path.of("."), line -> {}));

    @TempDir static Path folder;

    static List<String> commands() {
        List<String> all = new ArrayList<>();
        collect(TREE, "", all);
        return all;
    }

    private static void collect(CommandLine command, String path, List<String> all) {
        command.getSubcommands()
                .forEach((name, sub) -> {
                    String whole = (path + " " + name).strip();
                    all.add(whole);
                    collect(sub, whole, all);
                });
    }

    private static CommandLine find(CommandLine root, String path) {
        CommandLine command = root;
        for (String word : path.split(" ")) {
            command = command.getSubcommands().get(word);
        }
        return command;
    }

    @ParameterizedTest
    @MethodSource("commands")
    void helpSaysWhatACommandIsForAndGivesAnExample(String path) {
        CommandSpec spec =
                find(Verbs.commandLine(new Session(folder, line -> {}), path.split(" ")[0]), path)
                        .getCommandSpec();
        assertThat(spec.usageMessage().description()).isNotEmpty();
        String help = new CommandLine(spec).getUsageMessage(CommandLine.Help.Ansi.OFF);
        assertThat(help).as(help).containsPattern("Examples?:");
        assertThat(help.lines()).allMatch(line -> line.length() <= 100);
        assertThat(spec.options())
                .filteredOn(
                        option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
                .allSatisfy(option ->
                        assertThat(help)
                                .containsPattern(
                                        "(?m)^ {2,6}(-\\w, )?" + option.longestName() + "\\b"));
    }

    /** The help of "disk" and "faults" is mostly a list of faults, which must be complete. */
    static List<String> commandsWithShortHelp() {
        return commands().stream().filter(path -> !path.matches("disk|faults")).toList();
    }

    @ParameterizedTest
    @MethodSource("commandsWithShortHelp")
    void shortHelpFitsAScreen(String path) {
        assertShortHelpFits(
                Verbs.commandLine(new Session(folder, line -> {}), path.split(" ")[0]), path);
    }

    /** The shell replaces or lacks these commands. */
    @ParameterizedTest
    @ValueSource(strings = {"why", "shell"})
    void shortHelpFitsAScreenOutsideTheShell(String name) {
        assertShortHelpFits(
                Main.commandLine(new Session(folder, line -> {}), new String[] {name}), name);
    }

    private static void assertShortHelpFits(CommandLine tree, String path) {
        StringWriter said = new StringWriter();

        int status = tree.setOut(new PrintWriter(said)).execute((path + " -h").split(" "));

        assertThat(status).isZero();
        assertThat(said.toString()).contains("Usage:");
        assertThat(said.toString().lines())
                .hasSizeLessThanOrEqualTo(24)
                .allMatch(line -> line.length() <= 80);
    }

    /**
     * Each argument must have completions, list its values in its label, or be a number or free
     * text.
     */
    @ParameterizedTest
    @MethodSource("commands")
    void argumentsComplete(String path) {
        Session session = new Session(folder, line -> {});
        Map<String, Supplier<List<String>>> names = Names.byLabel(session);
        CommandSpec spec = find(TREE, path).getCommandSpec();
        List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
        for (OptionSpec option : spec.options()) {
            if (option.arity().max() > 0 && !option.hidden()) {
                arguments.add(option);
            }
        }
        for (ArgSpec argument : arguments) {
            String label = argument.paramLabel();
            boolean known =
                    argument.completionCandidates() != null
                            || label.matches("[a-z0-9-]+(\\|[a-z0-9-]+)*|EIO")
                            || argument.type().equals(int.class)
                            || argument.type().equals(long.class)
                            || argument.type().equals(double.class);
            for (String word : label.split("[^A-Z-]+")) {
                known |= names.containsKey(word) || FREE.contains(word);
            }
            assertThat(known).as(path + " " + label).isTrue();
            boolean described =
                    argument instanceof PositionalParamSpec || argument.description().length > 0;
            assertThat(described).as(path + " " + label + " is described").isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("commands")
    void commandsAndTheirOptionsComplete(String path) {
        List<String> words = List.of(path.split(" "));
        Session session = new Session(folder, line -> {});
        Completions completions = new Completions(TREE, Names.byLabel(session));
        assertThat(completions.candidates(words.subList(0, words.size() - 1), "").stream())
                .extracting(Named::name)
                .contains(words.getLast());
        assertThat(completions.candidates(words, "-").stream())
                .extracting(Named::name)
                .contains("--help");
    }

    @Test
    void nodesKeysFaultsAndRunsCompleteIfAClusterIsUp() {
        try (Session session = new Session(folder, line -> {})) {
            PrintWriter nowhere = new PrintWriter(new StringWriter());
            Engine engine = Verbs.engine(session, nowhere, nowhere);
            assertThat(
                            engine.script(
                                    List.of(
                                            "up sim --nodes 3 --seed 7",
                                            "put colour red",
                                            "partition n2"),
                                    false,
                                    false))
                    .isZero();
            Completions completions =
                    new Completions(Verbs.commandLine(session), Names.byLabel(session));
            assertThat(named(completions, "kill")).contains("n1", "n2", "n3", "leader");
            assertThat(named(completions, "get")).contains("colour");
            assertThat(named(completions, "get", "colour", "--node")).contains("n1");
            assertThat(named(completions, "get", "x", "--read")).contains("lease", "stale");
            assertThat(named(completions, "heal")).contains("1");
            assertThat(named(completions, "why")).contains("n2.votedFor");
            assertThat(named(completions, "inject")).contains("kill-leader");
            assertThat(named(completions, "workload")).contains("queue");
            assertThat(named(completions, "load", "--bug")).contains("C1");
            assertThat(named(completions, "trace", "--topics")).contains("vote");
            assertThat(named(completions, "check", "--model")).contains("store");
            Path run = session.cluster().folder();
            assertThat(named(completions, "check")).contains(folder.relativize(run).toString());
            assertThat(named(completions, "history", "show"))
                    .as("the run's name, as 'history list' shows it")
                    .contains(folder.relativize(run).toString());
            assertThat(named(completions, "history", "list", "--verdict"))
                    .contains("insufficient-evidence", "unfinished");
            assertThat(named(completions, "history", "export", "--format")).contains("jepsen-log");
        }
    }

    private static List<String> named(Completions completions, String... words) {
        return completions.candidates(List.of(words), "").stream().map(Named::name).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "statsu, status",
        "partiton leader, partition",
        "get x --nod n1, --node",
        "set x 1, put",
        "sim status, status"
    })
    void aWrongWordIsAnsweredWithWhatWasProbablyMeant(String line, String meant) {
        StringWriter said = new StringWriter();
        PrintWriter writer = new PrintWriter(said, true);
        try (Session session = new Session(folder, told -> {})) {
            int status = Verbs.engine(session, writer, writer).script(List.of(line), false, false);
            assertThat(status).isEqualTo(254);
        }
        assertThat(said.toString())
                .contains("Did you mean")
                .contains(meant)
                .doesNotContain("Unmatched", "index");
    }

    @Test
    void onlyTheNeededCommandsAreCreated() {
        assertThat(created("check --help").getSubcommands()).containsOnlyKeys("check");
        CommandLine all = Main.commandLine();
        assertThat(created("--help").getUsageMessage()).isEqualTo(all.getUsageMessage());
        for (String line : List.of("help check", "completion", "chekc", "-x check")) {
            assertThat(created(line).getSubcommands().keySet())
                    .as(line)
                    .isEqualTo(all.getSubcommands().keySet());
        }
    }

    private static CommandLine created(String line) {
        return Main.commandLine(new Session(Path.of("."), told -> {}), line.split(" "));
    }
}
