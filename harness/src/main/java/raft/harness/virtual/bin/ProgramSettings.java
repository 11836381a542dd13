package raft.harness.virtual.bin;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.Abilities;
import raft.harness.clients.program.Program;
import raft.harness.plan.Chapter;
import raft.harness.plan.SimOptions;

import java.nio.file.Path;
import java.util.List;

/**
 * How to run a program as a cluster.
 *
 * @param abilities what the program supports, as {@link Contact} found out
 * @param nodes the names of the nodes
 * @param seed seed for the network, and for the random numbers of programs that accept the lab's
 *     protocol extension (see {@link Abilities})
 * @param killsAll whether kills are allowed even if the program keeps its state only in memory
 * @param network delays, losses and duplicates that happen without any fault
 * @param folder working folder of the processes; it holds their saved state, their log files and a
 *     record of their messages
 * @param chapter a chapter of docs/course that adds rules to check, or null
 * @param isRecorded false if nobody will read the folder, so that messages and times of output need
 *     no files
 */
public record ProgramSettings(
        Program program,
        Abilities abilities,
        List<String> nodes,
        long seed,
        boolean killsAll,
        SimOptions.Network network,
        Path folder,
        @Nullable Chapter chapter,
        boolean isRecorded) {

    public ProgramSettings {
        nodes = List.copyOf(nodes);
    }

    /** Creates settings for a test that is not part of the course. */
    public ProgramSettings(
            Program program,
            Abilities abilities,
            List<String> nodes,
            long seed,
            boolean killsAll,
            SimOptions.Network network,
            Path folder) {
        this(program, abilities, nodes, seed, killsAll, network, folder, null, true);
    }
}
