package raft.shell;

import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import raft.harness.judge.CommandRecord;
import raft.harness.support.os.UserHome;
import raft.shell.command.HasVerdict;
import raft.shell.command.OutputForm;
import raft.shell.command.Verb;
import raft.shell.drive.ClusterCommand;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.repl.Engine;
import raft.shell.repl.Pager;
import raft.shell.repl.Repl;
import raft.shell.repl.Script;
import raft.shell.view.SizedTerminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** {@code ./raft shell}: opens the prompt, or runs a script. */
@Command(
        name = "shell",
        description = "Drive and break a cluster by hand, or run a script.",
        footer = {
            "",
            "A script stops at the first command that fails, with that command's exit status, and"
                    + " names its line. Put 'try' before a command to ignore its errors.",
            "",
            "Examples:",
            "  ./raft shell",
            "  ./raft shell -c 'up sim; put x 1; kill leader; wait leader; get x'",
            "  ./raft shell -f my-script.raft --echo",
            "  ./raft shell --output json < my-script.raft"
        })
final class ShellCommand extends Verb implements HasVerdict {
    @Option(
            names = "-c",
            paramLabel = "COMMANDS",
            description = "run these commands, separated by ;")
    @Nullable String commands;

    @Option(names = "-f", paramLabel = "FILE", description = "run the commands of a file")
    @Nullable Path file;

    @Option(names = "--keep-going", description = "continue after an error")
    boolean keepGoing;

    @Option(names = "--echo", description = "print each command of a script")
    boolean echo;

    @Option(
            names = "--store",
            paramLabel = "DIR",
            description = "where commands save and look for runs (default: histories)")
    @Nullable Path store;

    @Override
    public CommandRecord record() {
        return session().record();
    }

    @Override
    public Integer call() throws IOException {
        if (commands != null && file != null) {
            throw new UsageException("use either -c or -f, not both");
        }
        Session session = session();
        if (store != null) {
            session.setStore(store);
        }
        session.setAnnounce(news -> {
            if (news.isImportant()) {
                err().println(news.words());
                err().flush();
            }
        });
        if (commands != null) {
            return leave(engine().script(List.of(commands.split("\n", -1)), keepGoing, echo));
        }
        if (file != null) {
            return leave(engine().script(Script.read(file), keepGoing, echo));
        }
        if (!Main.isTerminal("in")) {
            return leave(engine().script(Script.ofStandardInput(standardInput()), keepGoing, echo));
        }
        return prompt();
    }

    /** Reads standard input line by line, so that a command runs as soon as it arrives. */
    private static Iterable<String> standardInput() {
        var text = new BufferedReader(new YamlUnicodeReader(System.in));
        return () -> Stream.generate(() -> nextLine(text)).takeWhile(Objects::nonNull).iterator();
    }

    private static @Nullable String nextLine(BufferedReader text) {
        try {
            return text.readLine();
        } catch (CharacterCodingException e) {
            throw new UsageException(
                    "standard input has damaged bytes or another encoding; send it as UTF-8");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Engine engine() {
        return new Engine(this::verbs, session(), out(), err());
    }

    /** Returns the commands for one line. The shell's own --output is their default. */
    private CommandLine verbs(String verb) {
        return Verbs.commandLine(session(), verb)
                .setDefaultValueProvider(
                        argument -> argument.type() == OutputForm.class ? output.name() : null);
    }

    private int prompt() throws IOException {
        Session session = session();
        try (Terminal terminal = terminal()) {
            session.setTerminal(terminal);
            session.setColour(
                    System.getenv("NO_COLOR") == null
                            && !terminal.getType().startsWith(Terminal.TYPE_DUMB)
                            && Main.isTerminal("out"));
            int status =
                    new Repl(terminal, session, this::verbs, Names.byLabel(session), historyFile())
                            .telling(ClusterCommand::leftBehind)
                            .paging(new Pager(terminal))
                            .run();
            terminal.writer().flush();
            return leave(status);
        }
    }

    /** Opens the terminal of this process. */
    static Terminal terminal() throws IOException {
        Terminal terminal =
                TerminalBuilder.builder()
                        .system(true)
                        .dumb(true)
                        .jni(false)
                        // Otherwise JLine asks the terminal whether it supports grapheme clusters,
                        // and discards what the user has typed while it waits for the answer.
                        .graphemeCluster(false)
                        .build();
        return SizedTerminal.of(terminal);
    }

    private static Path historyFile() {
        String given = System.getenv("RAFT_SHELL_HISTORY");
        return given != null ? Path.of(given) : UserHome.folder().resolve(".raft_history");
    }

    /** Stops the cluster. The status covers the commands, and the verdict of each cluster. */
    private int leave(int ofCommands) {
        CommandRecord record = record();
        record.addStatus(ofCommands);
        session().close();
        record.end();
        return record.exitStatus();
    }
}
