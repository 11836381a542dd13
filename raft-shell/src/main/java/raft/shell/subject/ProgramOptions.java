package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.explain.report.RunParameters;
import raft.harness.explain.report.SavedRun;
import raft.harness.plan.NodeImplementation;
import raft.harness.subject.Programs;
import raft.harness.virtual.bin.ProgramRuns;
import raft.shell.command.Consent;
import raft.shell.live.UsageException;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The option {@code --bin}, for the commands that simulate either our node or a program of the
 * user.
 */
public final class ProgramOptions {

    @Option(
            names = "--bin",
            paramLabel = "PROGRAM",
            description = "your node, speaking JSON lines on stdin and stdout")
    @Nullable Path bin;

    public boolean isGiven() {
        return bin != null;
    }

    /**
     * Prepares runs of the program in the simulator. Fails if it can run only in real time.
     *
     * @param bug the value of --bug, which must be null
     */
    public ProgramRuns runs(@Nullable String bug) throws IOException, InterruptedException {
        if (bug != null) {
            throw new UsageException("--bug changes the lab's own node; leave it out with --bin");
        }
        return ((Programs) SavedSubject.inSimulator(SavedSubject.of(with(null)))).runs();
    }

    /**
     * Returns the given workload, or "register" by default.
     *
     * @throws UsageException if programs cannot run this workload
     */
    public String workload(@Nullable String given) {
        String workload = given == null ? "register" : ownName(given);
        if (!Programs.refusal(workload).isEmpty()) {
            throw new UsageException(Programs.refusal(workload));
        }
        return workload;
    }

    /** Returns this lab's name for a workload of Maelstrom. */
    public static String ownName(String workload) {
        return workload.equals("lin-kv") ? "register" : workload;
    }

    /** Returns this option together with the value of --bug. */
    public NodeImplementation with(@Nullable String bug) {
        return new NodeImplementation(given(), bug);
    }

    /** Returns the value of --bin, or null. */
    public @Nullable String given() {
        return bin == null ? null : bin.toString();
    }

    /** Uses this program, unless the user named one. */
    public void setDefault(String program) {
        bin = bin == null ? Path.of(program) : bin;
    }

    /**
     * If the file is in the folder of a recorded run, uses that run's program or planted bug. Does
     * nothing if the user gave --bin or --bug.
     *
     * @param bug the value of --bug
     * @return the planted bug to use, or null
     */
    public @Nullable String useNodesOf(Path file, @Nullable String bug, Consent consent) {
        if (bug != null || isGiven()) {
            return bug;
        }
        Path folder = file.resolveSibling("");
        RunParameters test = new SavedRun(folder).parameters();
        NodeImplementation nodes = new NodeImplementation(test.bin(), test.plantedBug());
        consent.require(nodes, folder.resolve(SavedRun.TEST));
        if (nodes.bin() != null) {
            setDefault(nodes.bin());
        }
        return nodes.bug();
    }

    /** Returns " --bin PROGRAM" for the command that repeats the run, or "" without --bin. */
    public String words() {
        return words(given());
    }

    /** Returns " --bin PROGRAM", or "" if the program is null. */
    public static String words(@Nullable String program) {
        return new NodeImplementation(program, null).words();
    }

    /**
     * Returns " --nodes N" for the command that repeats the run. Returns "" without --bin, or if
     * {@code nodes} is 0 (the seed chooses the number of nodes).
     */
    public String nodeWords(int nodes) {
        return bin == null || nodes == 0 ? "" : " --nodes " + nodes;
    }
}
