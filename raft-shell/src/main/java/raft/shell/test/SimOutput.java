package raft.shell.test;

import raft.harness.judge.Outcome;
import raft.shell.view.TerminalSize;
import raft.shell.view.TextLines;

import java.io.PrintWriter;
import java.util.List;

/** Prints each line at once, because a simulation may run for a long time until the next one. */
public final class SimOutput {
    private SimOutput() {}

    public static void print(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }

    /** Prints sentences, wrapped to the width of the terminal. Prints nothing for "". */
    static void note(PrintWriter out, String sentences) {
        if (!sentences.isEmpty()) {
            int width = TerminalSize.isOfTerminal() ? TerminalSize.columns() : Integer.MAX_VALUE;
            TextLines.wrap("", sentences, width).forEach(line -> print(out, line));
        }
    }

    /** Says where the remedies are if a command has ended without enough evidence. */
    static void pointToRemedies(PrintWriter out, Outcome outcome) {
        if (outcome == Outcome.INSUFFICIENT_EVIDENCE) {
            print(out, "How to get enough evidence: docs/troubleshooting.md");
        }
    }

    /** Prints lines that may be indented, wrapped to the terminal or else to 80 columns. */
    static void printWrapped(PrintWriter out, List<String> lines) {
        TextLines.wrapEach(lines, TerminalSize.columns()).forEach(line -> print(out, line));
    }
}
