package raft.shell.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import raft.harness.explain.report.ShortPath;
import raft.harness.plan.NodeImplementation;
import raft.shell.live.Session;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;

/** Asks the user before the lab starts a program that someone else's saved run names. */
public final class Consent implements InSession {
    public static final String OPTION = "--trust";

    @Option(
            names = OPTION,
            description = "start the program that a saved run names, even if the run is not yours")
    private boolean isGiven;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private @Nullable Session session;

    @Override
    public void enter(Session entered) {
        session = entered;
    }

    public boolean isGiven() {
        return isGiven;
    }

    /**
     * @param saved the file that names the nodes
     * @throws UsageException without consent
     */
    public void require(NodeImplementation nodes, Path saved) {
        refuseIf(refusal(nodes, saved));
    }

    /**
     * Like {@link #require(NodeImplementation, Path)}, for options that the user has never tested.
     */
    public void require(String options, Path saved) {
        refuseIf(isGiven ? "" : ask(saved, options));
    }

    /** Returns why the lab may not start the nodes that a file names, or "". */
    public String refusal(NodeImplementation nodes, Path saved) {
        return isGiven || OwnPrograms.ofUser().includes(nodes, saved)
                ? ""
                : ask(saved, nodes.words().strip());
    }

    /**
     * Like {@link #require(NodeImplementation, Path)}, for the options of a cluster that is running
     * on this machine.
     */
    public void requireToJoin(String options, Path saved) {
        refuseIf(isGiven || Trust.ofUser().problem(saved).isEmpty() ? "" : ask(saved, options));
    }

    private static void refuseIf(String refusal) {
        if (!refusal.isEmpty()) {
            throw new UsageException(refusal);
        }
    }

    private String ask(Path saved, String options) {
        String cause =
                ShortPath.of(saved)
                        + " may come from someone else, and would start a program as you ("
                        + options
                        + ")";
        if (session != null && session.canAsk()) {
            PrintWriter err = spec.commandLine().getErr();
            err.print(cause + ".\nStart it? [y/N] ");
            err.flush();
            if (Set.of("y", "yes").contains(typedLine().strip().toLowerCase(Locale.ROOT))) {
                return "";
            }
        }
        return cause + "; if you trust it, add " + OPTION;
    }

    /** Reads no further than the line's end, because the rest is not for this question. */
    private static String typedLine() {
        StringBuilder line = new StringBuilder();
        try {
            for (int next = System.in.read(); next >= 0 && next != '\n'; next = System.in.read()) {
                line.append((char) next);
            }
        } catch (IOException e) {
            return "";
        }
        return line.toString();
    }
}
