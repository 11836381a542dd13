package raft.shell.repl;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.harness.judge.Outcome;
import raft.harness.support.files.SecretVariables;
import raft.harness.support.files.ShellWords;
import raft.shell.command.CommandExecution;
import raft.shell.command.Crashes;
import raft.shell.command.ExitStatus;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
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
    /** An error quotes at most this many characters of a command. */
    private static final int QUOTED_MAX = 60;

    private final Function<String, CommandLine> tree;
    private final Session session;
    private final PrintWriter out;
    private final PrintWriter err;

    private boolean leaving;

    /** The scripts that are running; each has sourced the next one. */
    private final List<Running> running = new ArrayList<>();

    /** How many of the commands that are running began with 'try'. */
    private int tryDepth;

    private record Running(Script script, boolean keepGoing, boolean echo) {}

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
        return line(line, false, "");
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

    /**
     * @param place the script and the number of the line, for errors; "" to leave that out
     */
    private int line(String line, boolean keepGoing, String place) {
        List<List<String>> commands;
        try {
            commands = LineWords.commands(line);
        } catch (UsageException e) {
            complain(
                    place.isEmpty()
                            ? String.valueOf(e.getMessage())
                            : place + ": " + e.getMessage());
            return ExitStatus.USAGE;
        }
        int worst = 0;
        for (List<String> words : commands) {
            // Each command is noted by itself, because an earlier one may have started the cluster.
            String command = noted(words, commands.size() == 1 ? line.strip() : null);
            note(words, command);
            int status = command(words);
            if (status != 0 && !place.isEmpty()) {
                complain(place + ": " + failure(words, status));
            }
            worst = ExitStatus.ofBoth(worst, status);
            if (leaving || (worst != 0 && !keepGoing)) {
                break;
            }
        }
        return worst;
    }

    /** Adds a command to the session's script. That gets the lines of a sourced file instead. */
    private void note(List<String> words, String command) {
        boolean isTried = words.getFirst().equals("try");
        if (words.indexOf(SourceVerb.NAME) != (isTried ? 1 : 0)) {
            session.note(tryDepth > 0 && !isTried ? "try " + command : command);
        }
    }

    private static String failure(List<String> words, int status) {
        String command = TextLines.fit(noted(words, null).replace('\n', ' '), QUOTED_MAX);
        return Outcome.ofStatus(status) == Outcome.VIOLATION
                ? "'" + command + "' found a violation"
                : "'" + command + "' failed with status " + status;
    }

    private void complain(String sentence) {
        err.println("raft: " + sentence);
        err.flush();
    }

    private int command(List<String> words) {
        return switch (words.getFirst()) {
            case "exit", "quit" -> {
                leaving = true;
                yield 0;
            }
            case "try" -> {
                tryDepth++;
                int status = words.size() > 1 ? execute(words.subList(1, words.size())) : 0;
                tryDepth--;
                // 'try' allows errors, but never hides a violation.
                yield Outcome.ofStatus(status) == Outcome.VIOLATION ? status : 0;
            }
            default -> execute(words);
        };
    }

    private int execute(List<String> words) {
        try {
            CommandLine parser = tree.apply(words.getFirst());
            SourceVerb.connect(parser, this);
            return CommandExecution.run(parser, words, out, err);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            // A failing command must not end the shell.
            complain(Crashes.sentence(e));
            return ExitStatus.FAILURE;
        } finally {
            out.flush();
            err.flush();
            boolean cleared = Thread.interrupted();
            assert cleared || !Thread.currentThread().isInterrupted();
        }
    }

    /** Runs a file with the options of the script that names it. */
    int source(Path path) {
        if (running.isEmpty()) {
            return script(Script.read(path), false, false);
        }
        Running outer = running.getLast();
        Script script = Script.read(outer.script.resolve(path));
        List<String> cycle =
                running.stream()
                        .map(Running::script)
                        .dropWhile(
                                open -> open.file() == null || !open.file().equals(script.file()))
                        .map(Script::name)
                        .toList();
        if (!cycle.isEmpty()) {
            String others = String.join(" and ", cycle.subList(1, cycle.size()));
            throw new UsageException(
                    "%s sources itself%s, so it would never end; remove that 'source'"
                            .formatted(
                                    cycle.getFirst(),
                                    others.isEmpty() ? "" : " through " + others));
        }
        return script(script, outer.keepGoing, outer.echo);
    }

    /** Like {@link #script(Script, boolean, boolean)}, for lines that have no file. */
    public int script(Iterable<String> lines, boolean keepGoing, boolean echo) {
        return script(Script.typed(lines), keepGoing, echo);
    }

    /**
     * Runs the lines of a script.
     *
     * @param keepGoing whether to continue after an error and return the worst status
     * @param echo whether to print each line before its answer
     */
    public int script(Script script, boolean keepGoing, boolean echo) {
        running.add(new Running(script, keepGoing, echo));
        try {
            return lines(script, keepGoing, echo);
        } finally {
            running.removeLast();
        }
    }

    private int lines(Script script, boolean keepGoing, boolean echo) {
        int worst = 0;
        int number = 0;
        String place = "";
        StringBuilder pending = new StringBuilder();
        for (String part : script.lines()) {
            number++;
            if (pending.isEmpty() && !script.name().isEmpty()) {
                place = script.name() + ", line " + number;
            }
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
            int status = line(line, keepGoing, place);
            worst = ExitStatus.ofBoth(worst, status);
            if (leaving || (status != 0 && !keepGoing)) {
                return worst;
            }
        }
        return pending.isEmpty()
                ? worst
                : ExitStatus.ofBoth(worst, line(pending.toString(), keepGoing, place));
    }
}
