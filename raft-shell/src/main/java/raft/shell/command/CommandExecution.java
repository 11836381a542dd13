package raft.shell.command;

import picocli.CommandLine;

import raft.harness.support.files.FileWarnings;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.util.List;

/** Runs one command that the user has typed, inside or outside the shell. */
public final class CommandExecution {
    private CommandExecution() {}

    /** Returns the exit status. */
    public static int run(
            CommandLine parser, List<String> words, PrintWriter out, PrintWriter err) {
        parser.setOut(out).setErr(err);
        return FileWarnings.during(
                () -> parser.execute(words.toArray(String[]::new)),
                warning -> {
                    err.println("raft: warning: " + TextLines.abridged(warning));
                    err.flush();
                });
    }
}
