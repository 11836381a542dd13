package raft.harness.plan.episodes;

import raft.harness.faults.FaultKind;

import java.util.Set;

/**
 * The properties that a cluster must have to play an {@link Episode}.
 *
 * @param faults the kinds without which it is pointless. Other impossible kinds are left out
 * @param busyWorkload the registers for an episode that needs many writes; otherwise ""
 * @param pace whether it needs a paced plan, which the simulation does not have
 */
public record EpisodeRequirements(
        int nodesMin,
        boolean leader,
        boolean messages,
        Set<FaultKind> faults,
        String busyWorkload,
        boolean pace) {
    static final EpisodeRequirements NONE =
            new EpisodeRequirements(1, false, false, Set.of(), "", false);
    static final EpisodeRequirements LEADER =
            new EpisodeRequirements(3, true, false, Set.of(), "", false);
    static final EpisodeRequirements MESSAGES =
            new EpisodeRequirements(3, true, true, Set.of(), "", false);

    /**
     * Each key gets a few writes and a final read, so no later write hides one that took effect
     * twice.
     */
    static final String FEW_WRITES_PER_KEY = "register:keys=8,writes=4,reads=0";

    EpisodeRequirements nodes(int least) {
        return new EpisodeRequirements(least, leader, messages, faults, busyWorkload, pace);
    }

    EpisodeRequirements with(FaultKind... kinds) {
        return new EpisodeRequirements(
                nodesMin, leader, messages, Set.of(kinds), busyWorkload, pace);
    }

    EpisodeRequirements paced() {
        return new EpisodeRequirements(nodesMin, leader, messages, faults, busyWorkload, true);
    }

    EpisodeRequirements busy(String workload) {
        return new EpisodeRequirements(nodesMin, leader, messages, faults, workload, pace);
    }

    public boolean isBusy() {
        return !busyWorkload.isEmpty();
    }

    boolean changesMembers() {
        return faults.stream().anyMatch(kind -> kind.family() == FaultKind.Family.MEMBERSHIP);
    }

    boolean areMetBy(ClusterCapabilities cluster) {
        return cluster.members().size() >= nodesMin
                && (cluster.knowsLeader() || !leader)
                && (cluster.isPaced() || !pace)
                && (cluster.hearsRaft() || !messages)
                && cluster.faults().containsAll(faults);
    }
}
