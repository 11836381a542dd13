package raft.shell.repl;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;
import raft.shell.command.Crashes;
import raft.shell.command.Dialect;
import raft.shell.command.ExitStatus;
import raft.shell.live.Session;
import raft.shell.live.UsageException;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;

/**
 * Runs lines of commands, from the prompt or from a script. Each command ends with an exit status,
 * even if it fails with an exception.
 *
 * <p>The engine itself implements {@code exit}, and {@code try COMMAND}, which ignores an error of
 * the command.
 */
public final class Engine {
    private final Function<String, CommandLine> tree;
    private final Session session;
    private final PrintWriter out;
    private final PrintWriter err;
    private final Dialect dialect = Dialect.load();
    private boolean leaving;

    /**
     * @param tree takes a command's first word and creates the picocli parser for that command. A
     *     parser is never reused, because it keeps the parsed arguments.
     */
    public Engine(
            Function<String, CommandLine> tree, Session session, PrintWriter out, PrintWriter err) {
        this.tree = tree;
        this.session = session;
        this.out = out;
        this.err = err;
    }

    /** Returns whether a command was {@code exit}. */
    public boolean isLeaving() {
        return leaving;
    }

    /** Runs all commands of a line until the first error. */
    public int line(String line) {
        return line(line, false);
    }

    /**
     * Returns a command for the session's script, without the values of secrets.
     *
     * @param typed the user's own spelling, or null if the line has other commands too
     */
    private static String noted(List<String> words, @Nullable String typed) {
        List<String> shown = SecretVariables.withoutValues(words);
        return typed != null && shown.equals(words) ? typed : ShellWords.line(shown);
    }

    private int line(String line, boolean keepGoing) {
        List<List<String>> commands;
        try {
            commands = LineWords.commands(line);
        } catch (UsageException e) {
            err.println("raft: " + e.getMessage());
            err.flush();
            return ExitStatus.USAGE;
        }
        int worst = 0;
        for (List<String> words : commands) {
            // Each command is noted by itself, because an earlier one may have started the cluster.
            session.note(noted(words, commands.size() == 1 ? line.strip() : null));
            worst = ExitStatus.worse(worst, command(words));
            if (leaving || (worst != 0 && !keepGoing)) {
                break;
            }
        }
        return worst;
    }

    private int command(List<String> words) {
        return switch (words.getFirst()) {
            case "exit", "quit" -> {
                leaving = true;
                yield 0;
            }
            case "try" -> {
                int status = words.size() > 1 ? execute(words.subList(1, words.size())) : 0;
                // 'try' allows errors, but never hides a violation.
                yield status == 1 ? 1 : 0;
            }
            default -> execute(words);
        };
    }

    private Dialect.Translation translated(List<String> words) {
        Dialect.Translation earlier = words.isEmpty() ? null : dialect.verb(words, session, tree);
        return earlier != null
                ? earlier
                : new Dialect.Translation(
                        tree.apply(words.isEmpty() ? "" : words.getFirst()), words, "");
    }

    private int execute(List<String> words) {
        try {
            return Dialect.Translation.of(words, this::translated).execute(out, err);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            // A failing command must not end the shell.
            err.println("raft: " + Crashes.sentence(e));
            return ExitStatus.FAILURE;
        } finally {
            out.flush();
            err.flush();
            boolean cleared = Thread.interrupted();
            assert cleared || !Thread.currentThread().isInterrupted();
        }
    }

    /**
     * Runs the lines of a script.
     *
     * @param keepGoing whether to continue after an error and return the worst status
     * @param echo whether to print each line before its answer
     */
    public int script(Iterable<String> lines, boolean keepGoing, boolean echo) {
        int worst = 0;
        StringBuilder pending = new StringBuilder();
        for (String part : lines) {
            pending.append(part);
            String line = pending.toString();
            if (LineWords.isOpen(line)) {
                pending.append('\n');
                continue;
            }
            pending.setLength(0);
            if (echo && !line.isBlank()) {
                out.println(line.strip().startsWith("#") ? line.strip() : "raft> " + line.strip());
                out.flush();
            }
            int status = line(line, keepGoing);
            worst = ExitStatus.worse(worst, status);
            if (leaving || (status != 0 && !keepGoing)) {
                return worst;
            }
        }
        return pending.isEmpty()
                ? worst
                : ExitStatus.worse(worst, line(pending.toString(), keepGoing));
    }
}
