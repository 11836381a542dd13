package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.files.ShellWords;
import raft.harness.report.RunFiles;
import raft.harness.sim.program.Abilities;
import raft.harness.sim.program.Contact;
import raft.harness.sim.program.Program;
import raft.harness.sim.program.ProgramRuns;
import raft.shell.live.UsageException;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The option {@code --bin}, for all commands that can run a program of the user. */
public final class ProgramOptions {
    /** Workloads that {@code --bin} supports. */
    private static final Set<String> WORKLOADS = Set.of("register", "cas-register", "echo");

    @Option(
            names = "--bin",
            paramLabel = "PROGRAM",
            description = "your node, speaking JSON lines on stdin and stdout")
    @Nullable Path bin;

    private @Nullable Program program;
    private Abilities abilities = Abilities.NONE;

    public boolean isGiven() {
        return bin != null;
    }

    /**
     * Finds the program.
     *
     * @param arguments arguments for the program
     * @throws UsageException if the program does not exist
     */
    public void find(List<String> arguments) {
        try {
            program = Program.find(String.valueOf(bin), arguments);
        } catch (IOException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the program. Call {@link #find} first. */
    public Program program() {
        Program found = program;
        if (found == null) {
            throw new IllegalStateException("the program must be found first");
        }
        return found;
    }

    /** Starts the program once and asks what it supports, for example virtual time. */
    public Abilities contact(List<String> nodes) throws IOException, InterruptedException {
        abilities = Contact.with(program(), nodes);
        return abilities;
    }

    public Abilities abilities() {
        return abilities;
    }

    /**
     * Prepares runs of the program in virtual time. Fails if it can run only in real time.
     *
     * @param bug the value of --bug, which must be null
     */
    public ProgramRuns runs(@Nullable String bug) throws IOException, InterruptedException {
        if (bug != null) {
            throw new UsageException("--bug changes the lab's own node; leave it out with --bin");
        }
        find(List.of());
        if (!contact(List.of("n1", "n2", "n3")).steps()) {
            throw new UsageException(
                    program().name()
                            + " runs in real time, so a seed cannot repeat its runs; add virtual"
                            + " time (docs/programs.md), or run it once with './raft test --bin'");
        }
        return new ProgramRuns(program(), abilities);
    }

    /**
     * Returns the given workload, or "register" by default.
     *
     * @throws UsageException if programs cannot run this workload
     */
    public String workload(@Nullable String given) {
        String workload = given == null ? "register" : MaelstromOptions.workload(given);
        String name = workload.replaceFirst(":.*", "");
        if (!WORKLOADS.contains(name)) {
            throw new UsageException(
                    "--bin does not support the workload '"
                            + name
                            + "'; use register, cas-register or echo");
        }
        return workload;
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
    public @Nullable String useNodesOf(Path file, @Nullable String bug) {
        if (bug != null || isGiven()) {
            return bug;
        }
        JsonNode test = new RunFiles(file.resolveSibling("")).test();
        if (test.path("bin").isString()) {
            setDefault(test.path("bin").asString());
        }
        return test.path("plantedBug").isString() ? test.path("plantedBug").asString() : null;
    }

    /** Returns " --bin PROGRAM" for the command that repeats the run, or "" without --bin. */
    public String words() {
        return words(given());
    }

    /** Returns " --bin PROGRAM", or "" if the program is null. */
    public static String words(@Nullable String program) {
        return program == null ? "" : " --bin " + ShellWords.quoted(program);
    }

    /**
     * Returns " --nodes N" for the command that repeats the run. Returns "" without --bin, or if
     * {@code nodes} is 0 (the seed chooses the number of nodes).
     */
    public String nodeWords(int nodes) {
        return bin == null || nodes == 0 ? "" : " --nodes " + nodes;
    }
}
