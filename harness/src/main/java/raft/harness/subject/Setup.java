package raft.harness.subject;

import raft.harness.cluster.ScaledClock;
import raft.harness.faults.Needs;
import raft.harness.plan.SimOptions;
import raft.harness.support.files.Secrets;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * All that differs between two starts of one subject.
 *
 * @param spareCount number of extra nodes that can become members later
 * @param simulation the seed and the network, for nodes whose messages the lab carries
 * @param killsAll whether a program may be killed even if it keeps its state only in memory
 * @param functions the workload's operations, which the start may try
 * @param needs what the faults of the run need
 * @param environment more variables for nodes in containers
 * @param folder the run's folder
 * @param progress receives sentences for the user
 * @param startupMillisMax shortens the true time that real nodes get for a start
 * @param secrets the start adds those that it learns; the caller scrubs the folder at the end
 */
public record Setup(
        String runId,
        List<String> members,
        int spareCount,
        SimOptions simulation,
        boolean killsAll,
        List<String> functions,
        Needs needs,
        Map<String, String> environment,
        Path folder,
        Consumer<String> progress,
        ScaledClock clock,
        long startupMillisMax,
        Secrets secrets) {
    /** Returns this set-up for a cluster of a search. */
    public Setup with(Needs otherNeeds, ScaledClock otherClock, long otherStartupMillis) {
        return new Setup(
                runId,
                members,
                spareCount,
                simulation,
                killsAll,
                functions,
                otherNeeds,
                environment,
                folder,
                progress,
                otherClock,
                otherStartupMillis,
                secrets);
    }
}
