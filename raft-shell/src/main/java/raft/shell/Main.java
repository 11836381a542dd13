package raft.shell;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import raft.harness.cluster.Offer;
import raft.harness.judge.CommandRecord;
import raft.harness.judge.Outcome;
import raft.harness.subject.PlaceholderException;
import raft.harness.support.files.NewerFormatException;
import raft.harness.support.os.SudoFiles;
import raft.shell.command.ArgumentFileCheck;
import raft.shell.command.CommandExecution;
import raft.shell.command.Crashes;
import raft.shell.command.ExitStatus;
import raft.shell.command.HasVerdict;
import raft.shell.command.HelpText;
import raft.shell.command.Home;
import raft.shell.command.InSession;
import raft.shell.command.OutputForm;
import raft.shell.command.OwnProcess;
import raft.shell.command.SafeOutput;
import raft.shell.command.ShortHelp;
import raft.shell.command.StandardOutput;
import raft.shell.command.TypedPaths;
import raft.shell.drive.ClientCommand;
import raft.shell.history.CheckCommand;
import raft.shell.history.HistoryCommand;
import raft.shell.history.ServeCommand;
import raft.shell.live.BrokenRuleException;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.machine.CleanCommand;
import raft.shell.machine.DoctorCommand;
import raft.shell.machine.Leftovers;
import raft.shell.subject.InitCommand;
import raft.shell.subject.ProjectFile;
import raft.shell.test.FindingsCommand;
import raft.shell.test.NightlyCommand;
import raft.shell.test.ReplayCommand;
import raft.shell.test.SearchCommand;
import raft.shell.test.ShrinkCommand;
import raft.shell.test.SimCommand;
import raft.shell.test.TestCommand;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/** The commands of {@code ./raft}, and its entry point. */
@Command(
        name = "raft",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        description =
                "Test Raft clusters: inject faults, record what clients see, check the result.",
        customSynopsis = "raft [COMMAND] [OPTIONS]          'raft' alone opens the shell",
        commandListHeading = "%n",
        footer = {
            "",
            "Exit status: 0 valid, 1 violation, 2 unknown, 254 bad usage, 255 lab error",
            "'raft COMMAND -h' shows the usual options, --help all. New? Run 'raft test'.",
            "The manual's index is docs/README.md. For tab completion: 'raft completion -h'."
        })
public final class Main implements Runnable, HelpText.Grouped {
    /** The commands of one job, which the help lists under its name. */
    private record Job(String name, List<Class<?>> commands) {}

    private static final List<Job> JOBS =
            List.of(
                    new Job(
                            "Find a bug",
                            List.of(
                                    InitCommand.class,
                                    TestCommand.class,
                                    SearchCommand.class,
                                    NightlyCommand.class)),
                    new Job(
                            "Fix it",
                            List.of(
                                    WhyCommand.class,
                                    ReplayCommand.class,
                                    ShrinkCommand.class,
                                    FindingsCommand.class)),
                    new Job(
                            "Histories",
                            List.of(CheckCommand.class, HistoryCommand.class, ServeCommand.class)),
                    new Job(
                            "By hand",
                            List.of(ShellCommand.class, WatchCommand.class, ClientCommand.class)),
                    new Job("Machine", List.of(DoctorCommand.class, CleanCommand.class)));

    private static final List<Class<?>> HIDDEN =
            List.of(SimCommand.class, DevCommand.class, CompletionCommand.class, HelpCommand.class);

    /** All commands of {@code ./raft}. */
    static final List<Class<?>> COMMANDS =
            Stream.concat(JOBS.stream().flatMap(job -> job.commands.stream()), HIDDEN.stream())
                    .toList();

    /** Commands that need the definitions of all other commands. */
    private static final Set<Class<?>> READERS = Set.of(CompletionCommand.class, HelpCommand.class);

    private static final Set<String> LISTING = Set.of("--help", "-h", "--version", "-V");

    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {Home.version()};
        }
    }

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Override
    public Map<String, List<String>> groups() {
        Map<String, List<String>> groups = new LinkedHashMap<>();
        JOBS.forEach(job -> groups.put(job.name, job.commands.stream().map(Main::name).toList()));
        return groups;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "a command is missing; 'raft test' runs a first test");
    }

    /**
     * Returns whether the stream ("in" or "out") is a terminal. The answer comes from the script
     * {@code ./raft}, because asking in Java is slower.
     */
    static boolean isTerminal(String stream) {
        return Boolean.getBoolean("raft.terminal." + stream);
    }

    static Session session(PrintWriter err) {
        Session session =
                new Session(
                        Home.histories(),
                        line -> {
                            err.println(line);
                            err.flush();
                        });
        session.setColour(isTerminal("out") && System.getenv("NO_COLOR") == null);
        session.setKeyboard(isTerminal("in") && isTerminal("err"));
        session.setColumns(TerminalSize.columns());
        return session;
    }

    public static void main(String[] args) {
        PrintWriter err = SafeOutput.of(utf8(System.err), isTerminal("err"), true);
        Crashes crashes = Crashes.watch(err);
        Session session = session(err);
        boolean person = args.length == 0 && isTerminal("in") && isTerminal("out");
        List<String> words = person ? List.of("shell") : List.of(args);
        // A script gets the exact bytes of a value from 'client get'.
        boolean exact = words.indexOf("client") == 0 && !isTerminal("out");
        var bytes = new StandardOutput();
        PrintWriter out =
                exact
                        ? new PrintWriter(utf8(bytes), true)
                        : SafeOutput.of(utf8(bytes), isTerminal("out"), true);
        // The hook closes the cluster if the terminal is closed or the process gets SIGTERM.
        Thread closing =
                new Thread(
                        () -> {
                            session.close();
                            SudoFiles.handOver();
                        },
                        "close-session");
        Runtime.getRuntime().addShutdownHook(closing);
        OwnProcess.endWithStarter();
        Leftovers.remove();
        var record = new CommandRecord();
        record.addStatus(execute(session, words, out, err));
        session.close();
        out.flush();
        bytes.loss()
                .ifPresent(sentence -> {
                    err.println("raft: " + sentence);
                    record.add(Outcome.ERROR, sentence);
                });
        err.flush();
        crashes.addTo(record);
        record.end();
        System.exit(record.exitStatus());
    }

    /** Runs the command that the arguments of {@code ./raft} name, and returns its exit status. */
    static int execute(Session session, List<String> words, PrintWriter out, PrintWriter err) {
        return CommandExecution.run(
                commandLine(session, words.toArray(String[]::new)), words, out, err);
    }

    private static Writer utf8(OutputStream stream) {
        return new BufferedWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8));
    }

    /**
     * Creates only the commands that these arguments need, because creating all of them takes
     * longer than most commands run. For {@code --help}, their names and descriptions are enough.
     */
    static CommandLine commandLine(Session session, String[] words) {
        String first = words.length == 0 ? "" : words[0];
        if (LISTING.contains(first)) {
            CommandLine list = commandLine(session, List.of());
            for (Class<?> command : COMMANDS) {
                Command described = command.getAnnotation(Command.class);
                CommandSpec spec = CommandSpec.create();
                spec.usageMessage()
                        .header(described.header())
                        .description(described.description())
                        .hidden(described.hidden());
                list.addSubcommand(described.name(), spec);
            }
            return list;
        }
        return commandLine(session, needed(COMMANDS, first));
    }

    /**
     * Returns the commands with this name. Returns all if the name is unknown, or if it names one
     * of {@link #READERS}.
     */
    static List<Class<?>> needed(List<Class<?>> commands, String name) {
        List<Class<?>> named =
                commands.stream().filter(command -> name(command).equals(name)).toList();
        return named.isEmpty() || named.stream().anyMatch(READERS::contains) ? commands : named;
    }

    static String name(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    /**
     * Returns all commands of {@code ./raft}. A failed command prints a message to standard error
     * and returns an exit status. It prints a stack trace only if RAFT_DEBUG is set.
     */
    static CommandLine commandLine() {
        return commandLine(new Session(Home.histories(), line -> {}));
    }

    /** Returns all commands of {@code ./raft} for this session. */
    static CommandLine commandLine(Session session) {
        return commandLine(session, COMMANDS);
    }

    /**
     * Returns {@code raft} with these subcommands.
     *
     * @param commands classes of the commands; each replaces an earlier one of the same name
     */
    static CommandLine commandLine(Session session, List<Class<?>> commands) {
        CommandLine commandLine =
                new CommandLine(
                        new Main(),
                        new CommandLine.IFactory() {
                            private final CommandLine.IFactory plain = CommandLine.defaultFactory();

                            @Override
                            public <K> K create(Class<K> type) throws Exception {
                                K made = plain.create(type);
                                if (made instanceof InSession command) {
                                    command.enter(session);
                                }
                                return made;
                            }
                        }) {
                    @Override
                    public ParseResult parseArgs(String... words) {
                        try {
                            ArgumentFileCheck.check(words);
                            return super.parseArgs(words);
                        } catch (IOException e) {
                            throw new ParameterException(this, e.getMessage(), e);
                        } catch (InitializationException e) {
                            // picocli would print a stack trace for an @FILE that it cannot read.
                            throw new ParameterException(
                                    this, e.getMessage() + "; name a text file", e);
                        }
                    }
                };
        for (Class<?> command : commands) {
            if (commandLine.getSubcommands().containsKey(name(command))) {
                commandLine.getCommandSpec().removeSubcommand(name(command));
            }
            commandLine.addSubcommand(command);
        }
        CommandLine dev = commandLine.getSubcommands().get("dev");
        if (dev != null) {
            dev.addSubcommand(DevCommand.bench());
        }
        enterMixins(commandLine, session);
        commandLine.setHelpFactory(HelpText::new);
        commandLine.setHelpSectionKeys(HelpText.SECTIONS);
        commandLine.setExecutionStrategy(ShortHelp::execute);
        // Wrap error messages only for people. A script expects each message on one line.
        boolean terminal = isTerminal("err");
        return withRules(
                commandLine,
                session::columns,
                () -> terminal || session.isInteractive() ? session.columns() : Integer.MAX_VALUE);
    }

    /** Reports bad usage. The sentence may quote the user's input, which can have any length. */
    private static void refuse(CommandLine failing, String sentence, IntSupplier columns) {
        complain(failing, TextLines.abridged(sentence), columns);
    }

    private static void complain(CommandLine failing, String sentence, IntSupplier columns) {
        TextLines.wrap("", "raft: " + sentence, columns.getAsInt())
                .forEach(failing.getErr()::println);
    }

    /**
     * @param columns width of the screen
     * @param sentence width at which error messages are wrapped
     */
    private static CommandLine withRules(
            CommandLine commandLine, IntSupplier columns, IntSupplier sentence) {
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.registerConverter(Path.class, TypedPaths::of);

        // If a handler below fails, picocli would otherwise return 1, which means "violation".
        commandLine.setExitCodeExceptionMapper(problem -> ExitStatus.FAILURE);
        commandLine.setParameterExceptionHandler((problem, args) -> {
            CommandLine failing = problem.getCommandLine();
            if (problem instanceof CommandLine.UnmatchedArgumentException unmatched
                    && !unmatched.getUnmatched().isEmpty()) {
                List<String> unknown = unmatched.getUnmatched();
                String meant = Suggestions.line(failing, unknown);
                refuse(
                        failing,
                        Suggestions.unknown(failing, unknown)
                                + (meant.isEmpty() ? "" : ". " + meant),
                        sentence);
            } else if (problem instanceof ProjectFile.RefusedException
                    || problem.getCause() instanceof PlaceholderException) {
                refuse(failing, String.valueOf(problem.getMessage()), sentence);
            } else {
                refuse(failing, ProjectFile.located(problem), sentence);
                String path = failing.getCommandSpec().qualifiedName(" ");
                complain(failing, "'" + path + " --help' shows all options", sentence);
            }
            return withEarlierFindings(failing, ExitStatus.USAGE);
        });
        commandLine.setExecutionExceptionHandler((problem, failing, _) ->
                withEarlierFindings(failing, report(problem, failing, columns, sentence)));
        return commandLine;
    }

    /** Prints why a command has failed, and returns the status of that failure. */
    private static int report(
            Exception problem, CommandLine failing, IntSupplier columns, IntSupplier sentence) {
        // Some commands convert an argument themselves, so conversion errors also
        // arrive here.
        if (problem instanceof UsageException
                || problem instanceof NewerFormatException
                || problem instanceof PlaceholderException
                || problem instanceof Offer.RefusedException
                || problem instanceof CommandLine.TypeConversionException) {
            refuse(failing, String.valueOf(problem.getMessage()), sentence);
            return ExitStatus.USAGE;
        }
        if (problem instanceof BrokenRuleException) {
            complain(failing, String.valueOf(problem.getMessage()), columns);
            return ExitStatus.of(Outcome.VIOLATION);
        }
        if (problem instanceof NoSuchFileException missing) {
            failing.getErr().println("raft: " + missing.getFile() + " does not exist");
            return ExitStatus.USAGE;
        }
        // After Ctrl-C, any failure is a result of the interruption.
        if (problem instanceof InterruptedException || Thread.currentThread().isInterrupted()) {
            failing.getErr().println("raft: interrupted");
            return ExitStatus.FAILURE;
        }
        complain(
                failing,
                problem.getCause() instanceof OutOfMemoryError full
                        ? Crashes.sentence(full)
                        : problem.getMessage() == null ? problem.toString() : problem.getMessage(),
                sentence);
        if (System.getenv("RAFT_DEBUG") != null) {
            problem.printStackTrace(failing.getErr());
        }
        return ExitStatus.FAILURE;
    }

    /**
     * Returns the status of a command that has failed. A violation that it had seen before still
     * stands.
     */
    private static int withEarlierFindings(CommandLine failing, int status) {
        if (!(failing.getCommand() instanceof HasVerdict command)) {
            return status;
        }
        CommandRecord record = command.record();
        record.addStatus(status);
        if (record.outcome() == Outcome.VIOLATION) {
            record.reasons().stream()
                    .limit(1)
                    .forEach(reason ->
                            failing.getErr().println("VIOLATION, before that error: " + reason));
            CommandLine.Model.OptionSpec form = failing.getCommandSpec().findOption("--output");
            if (form != null && OutputForm.JSON.equals(form.<Object>getValue())) {
                failing.getOut()
                        .println(
                                JsonMapper.shared()
                                        .writeValueAsString(
                                                Map.of(
                                                        "verdict",
                                                        Outcome.VIOLATION.label(),
                                                        "reasons",
                                                        record.reasons())));
            }
        }
        return record.exitStatus();
    }

    /** Passes the session to mixins, which the factory does not create. */
    private static void enterMixins(CommandLine commandLine, Session session) {
        for (Object mixin : commandLine.getMixins().values()) {
            if (mixin instanceof InSession shared) {
                shared.enter(session);
            }
        }
        commandLine.getSubcommands().values().forEach(sub -> enterMixins(sub, session));
    }
}
