package raft.harness.plan;

import java.time.Duration;

/**
 * The load that clients put on the cluster in a run: their workload, rate and timeout.
 *
 * @param workload as on the command line, for example {@code counter:keys=1}
 * @param rate requests per second, of all clients together
 * @param timeout how long a client waits for an answer
 */
public record Load(String workload, double rate, int clients, Duration timeout) {
    /**
     * The timeout is short on purpose. A write hangs if its leader is cut off. To expose a stale
     * read, clients must give up and write to the new leader while the old one still answers reads.
     */
    public static final Load USUAL = new Load(Scenario.REGISTER, 200, 10, Duration.ofMillis(500));

    public Load with(String otherWorkload) {
        return new Load(otherWorkload, rate, clients, timeout);
    }

    public Load with(double otherRate, int otherClients) {
        return new Load(workload, otherRate, otherClients, timeout);
    }
}
