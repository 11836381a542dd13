package raft.shell.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import raft.harness.support.files.FileWarnings;
import raft.shell.live.Session;
import raft.shell.live.UsageException;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Translates what was written for an earlier release: command lines and compiled classes. The
 * implementation is a service, so that no command depends on it.
 *
 * <p>An instance may remember earlier lines, so each script or prompt has its own.
 */
public interface Dialect {
    /**
     * A command in today's terms.
     *
     * @param parser runs the words
     * @param notice one line for standard error that gives the new names; "" for none
     */
    record Translation(CommandLine parser, List<String> words, String notice) {
        /**
         * Reads the files that {@code @FILE} names, and translates the resulting words. If a file
         * is refused, the command only says so.
         */
        public static Translation of(
                List<String> typed, Function<List<String>, Translation> translate) {
            List<String> words;
            try {
                words = ArgumentFiles.expanded(typed);
            } catch (UsageException e) {
                Callable<Integer> refusal = () -> ExitStatus.USAGE;
                return new Translation(
                        new CommandLine(CommandSpec.wrapWithoutInspection(refusal)),
                        List.of(),
                        "raft: " + e.getMessage());
            }
            return translate.apply(words);
        }

        /** Runs the command and returns its exit status. */
        public int execute(PrintWriter out, PrintWriter err) {
            if (!notice.isEmpty()) {
                err.println(notice);
                err.flush();
            }
            parser.setOut(out).setErr(err);
            return FileWarnings.during(
                    () -> parser.execute(words.toArray(String[]::new)),
                    warning -> {
                        err.println("raft: warning: " + TextLines.abridged(warning));
                        err.flush();
                    });
        }
    }

    static Dialect load() {
        return ServiceLoader.load(Dialect.class, Dialect.class.getClassLoader())
                .findFirst()
                .orElseGet(() -> new Dialect() {});
    }

    /**
     * Translates the arguments of {@code ./raft}.
     *
     * @return null if they need no translation
     */
    default @Nullable Translation command(List<String> words, Session session) {
        return null;
    }

    /**
     * Translates one command inside the shell.
     *
     * @param today returns today's parser for a command's first word
     * @return null if it needs no translation
     */
    default @Nullable Translation verb(
            List<String> words, Session session, Function<String, CommandLine> today) {
        return null;
    }

    /** Returns a loader for a user's models and drivers. */
    default URLClassLoader loader(URL[] path) {
        return new URLClassLoader(path, Dialect.class.getClassLoader());
    }
}
