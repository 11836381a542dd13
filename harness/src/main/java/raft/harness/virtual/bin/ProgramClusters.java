package raft.harness.virtual.bin;

import raft.harness.cluster.Cluster;
import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;

import java.io.IOException;
import java.util.function.Consumer;

/**
 * Starts clusters of programs: in virtual time if the program supports it, otherwise in real time.
 */
public final class ProgramClusters {
    private ProgramClusters() {}

    /**
     * Starts a cluster.
     *
     * @param remarks receives warnings for the user, one sentence each
     * @throws IOException if a node does not start; the message is one sentence
     */
    public static Cluster start(
            ProgramSettings settings, Needs needs, ScaledClock clock, Consumer<String> remarks)
            throws IOException {
        return settings.abilities().steps()
                ? StepCluster.start(settings, remarks)
                : RealTimeCluster.start(settings, needs, clock, remarks);
    }
}
