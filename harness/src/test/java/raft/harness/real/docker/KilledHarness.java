package raft.harness.real.docker;

import java.io.IOException;
import java.nio.file.Path;

/** Main program of a process that starts a cluster and waits to be killed. */
final class KilledHarness {
    private KilledHarness() {}

    /**
     * Prints the run's ID once the cluster is running.
     *
     * @param args the run's folder
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        StandInCluster cluster = StandInCluster.start(Path.of(args[0]), 2);
        System.out.println(cluster.runId());
        Thread.sleep(Long.MAX_VALUE);
    }
}
