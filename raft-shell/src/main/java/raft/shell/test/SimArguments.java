package raft.shell.test;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import raft.harness.run.PlantedBug;
import raft.harness.subject.Simulated;
import raft.harness.subject.Subjects;
import raft.harness.virtual.sim.NodeCode;
import raft.harness.workload.Workloads;
import raft.shell.subject.LabFiles;

import java.io.IOException;

/**
 * Reads {@code --bug} and {@code --workload} for the commands of {@code sim}. A bad value is a
 * usage error.
 */
final class SimArguments {
    private SimArguments() {}

    /** Returns our node, with the planted bug if one is named. */
    static NodeCode code(CommandSpec spec, @Nullable String bug) throws IOException {
        try {
            return Simulated.code(bug == null ? null : PlantedBug.named(bug), LabFiles.HERE);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * @param forProgram whether a user's program runs the workload, and not our node
     */
    static void checkWorkload(CommandSpec spec, @Nullable String workload, boolean forProgram) {
        try {
            if (workload != null) {
                Workloads.parse(workload);
                String refusal = forProgram ? "" : Subjects.whyNotOurNode(workload);
                if (!refusal.isEmpty()) {
                    throw new IllegalArgumentException(refusal);
                }
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }
}
