package raft.shell.subject;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import raft.harness.plan.NodeImplementation;
import raft.shell.command.Candidates;

/** The options that replace the nodes of a test case, of a saved session or of a seed. */
public final class SimulatedNodeOptions {
    @Option(
            names = "--bin",
            paramLabel = "PROGRAM",
            description =
                    "with a test case, a session or a seed: run this program (default: the saved"
                            + " one)")
    private @Nullable String bin;

    @Option(
            names = "--bug",
            paramLabel = "ID",
            completionCandidates = Candidates.Bugs.class,
            description =
                    "the same for a mutant: an id such as L1, or a JSON file (docs/simulator.md)")
    private @Nullable String bug;

    /** Returns null if the user has given neither option. */
    public @Nullable NodeImplementation given() {
        return bin == null && bug == null ? null : new NodeImplementation(bin, bug);
    }
}
