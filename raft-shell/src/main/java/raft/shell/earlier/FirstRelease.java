package raft.shell.earlier;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;

import raft.shell.Main;
import raft.shell.Verbs;
import raft.shell.command.Dialect;
import raft.shell.live.Session;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Translates what was written for version 0.1.0.
 *
 * <p>A few lines are valid in that version and today, with different meanings. They get the old
 * meaning if they also have an old word. In a script, an old word in an earlier line is enough,
 * until {@code up} or {@code attach} starts a cluster in today's words.
 */
public final class FirstRelease implements Dialect {
    /** The verbs that worked outside the shell, because they need no cluster. */
    private static final Set<String> STANDALONE = Set.of("cluster", "scenario", "load", "faults");

    private final Set<String> noticed = new HashSet<>();
    private boolean oldScript;

    @Override
    public @Nullable Translation command(List<String> words, Session session) {
        if (words.isEmpty()) {
            return null;
        }
        Line line = line(words);
        String name = line.word(0);
        boolean isVerb =
                STANDALONE.contains(name) || (line.asksForHelp() && OldVerbs.NAMES.contains(name));
        if (isVerb || (name.equals("sim") && line.word(1).equals("speed"))) {
            OldVerbs.translate(line, false);
            line.note("it belongs inside 'raft shell'");
            return translation(line, session, verb -> Verbs.commandLine(session, verb));
        }
        OldCommands.translate(line);
        return line.isOld()
                ? translation(
                        line, session, first -> Main.commandLine(session, new String[] {first}))
                : null;
    }

    @Override
    public @Nullable Translation verb(
            List<String> words, Session session, Function<String, CommandLine> today) {
        Line line = line(words);
        if (Set.of("up", "attach").contains(line.word(0))) {
            oldScript = false;
        }
        OldCommands.translate(line);
        if (!line.isOld()) {
            OldVerbs.translate(line, oldScript && !session.isInteractive());
        }
        oldScript |= line.isOld();
        return line.isOld() || line.command() != null ? translation(line, session, today) : null;
    }

    @Override
    public URLClassLoader loader(URL[] path) {
        return new RenamingLoader(path);
    }

    /** Turns {@code help X} into {@code X --help}. */
    private static Line line(List<String> given) {
        List<String> words = new ArrayList<>(given);
        if (words.size() > 1 && words.getFirst().equals("help") && !words.get(1).equals("faults")) {
            words.removeFirst();
            words.add("--help");
        }
        return new Line(words);
    }

    private Translation translation(
            Line line, Session session, Function<String, CommandLine> today) {
        CommandLine parser = today.apply(line.word(0));
        Class<?> command = line.command();
        if (command != null) {
            parser =
                    Main.commandLine(session, List.of(command))
                            .setCommandName(parser.getCommandName())
                            .setDefaultValueProvider(parser.getDefaultValueProvider());
        }
        // A script hears about each name once.
        List<String> news = line.changes().stream().filter(noticed::add).toList();
        return new Translation(
                parser, line.words(), news.isEmpty() ? "" : "raft: " + String.join("; ", news));
    }
}
