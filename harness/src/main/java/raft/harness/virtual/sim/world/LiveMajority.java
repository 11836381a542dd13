package raft.harness.virtual.sim.world;

import raft.core.Configuration;
import raft.core.Effect.RoleName;
import raft.core.Raft;
import raft.harness.faults.FaultAction;
import raft.harness.faults.Link;
import raft.harness.judge.Rules;
import raft.harness.plan.coverage.FaultOrCheckExemption;
import raft.harness.plan.coverage.Sometimes;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Demands liveness while a minority stays away. Some stalls end as soon as all nodes are back, so a
 * check of the healed cluster misses them.
 *
 * <p>While this demand is open, the live nodes get no random disturbance, and no message of the
 * others.
 */
final class LiveMajority {
    static final long CHECK_EVERY_NANOS = 50_000_000;

    private final SimCluster world;
    private final List<SimNode> away;
    private final long committedCount;
    private long deadlineNanos;

    /** The fewest committed entries that the live nodes have lacked together. */
    private long lackingCount = Long.MAX_VALUE;

    /** For each term, where its leader's log ended when this demand first saw it lead. */
    private final Map<Long, Long> owedIndexes = new HashMap<>();

    /**
     * @param away nodes that are down count as away too
     */
    LiveMajority(SimCluster world, List<SimNode> away) {
        this.world = world;
        this.away = List.copyOf(away);

        this.committedCount = world.watch.committedCount();
    }

    /** Returns the demand on the larger side of a partition. */
    static LiveMajority beside(SimCluster world, FaultAction.Cut cut) {
        List<String> senders = cut.links().stream().map(Link::from).toList();
        long nodeCount = senders.stream().distinct().count();
        return new LiveMajority(
                world,
                world.nodeList().stream()
                        .filter(node ->
                                2L * Collections.frequency(senders, node.id.name()) > nodeCount)
                        .toList());
    }

    boolean separates(SimNode from, SimNode to) {
        return away.contains(from) || away.contains(to);
    }

    /** Returns whether the demand is met, broken, or void. */
    boolean isDecided() {
        List<SimNode> live =
                world.nodeList().stream()
                        .filter(node -> node.isUp() && !node.isPaused() && !away.contains(node))
                        .toList();
        if (!isMajority(live, live)) {
            return true;
        }
        if (live.stream().anyMatch(node -> hasLedAll(node, live))) {
            world.census.reached(Sometimes.PROGRESS_WITHOUT_MINORITY);
            return true;
        }

        renewDeadline(live);
        if (world.nowNanos() < deadlineNanos) {
            return false;
        }
        if (isMajority(live.stream().filter(node -> node.shadow.isIntact()).toList(), live)) {
            world.watch.broken(
                    Rules.LIVENESS,
                    live.stream().map(node -> node.id).toList()
                            + " are a majority, but without the others they did not commit and"
                            + " apply a leader's entries within "
                            + Liveness.RECOVERY_TIMEOUTS
                            + " election timeouts");
        } else {
            world.census.used(FaultOrCheckExemption.DAMAGED_MAJORITY);
        }
        return true;
    }

    /** A node that is far behind may catch up slowly. That is no stall. */
    private void renewDeadline(List<SimNode> live) {
        long lacking =
                live.stream()
                        .mapToLong(node -> Math.max(0, committedCount - raft(node).lastIndex()))
                        .sum();
        if (lacking < lackingCount) {
            lackingCount = lacking;
            deadlineNanos =
                    world.nowNanos()
                            + Liveness.settlingNanos(world.options)
                            + Liveness.RECOVERY_TIMEOUTS * world.options.electionTimeoutNanos();
        }
    }

    /** Returns whether these nodes are a majority of each configuration that is in use. */
    private boolean isMajority(List<SimNode> nodes, List<SimNode> live) {
        Stream<Configuration> used = live.stream().map(node -> raft(node).configuration());
        return Stream.concat(Stream.of(world.watch.members()), used)
                .map(Configuration::voters)
                .filter(voters -> !voters.isEmpty())
                .allMatch(voters ->
                        2 * nodes.stream().filter(node -> voters.contains(node.id)).count()
                                > voters.size());
    }

    /** Returns whether this node leads, and all live members have applied its entries. */
    private boolean hasLedAll(SimNode node, List<SimNode> live) {
        Raft leader = raft(node);
        if (leader.role() != RoleName.LEADER) {
            return false;
        }
        long owedIndex = owedIndexes.computeIfAbsent(leader.term(), _ -> leader.lastIndex());
        return live.stream()
                .filter(one -> leader.configuration().contains(one.id) && !one.hasLostDisk())
                .map(LiveMajority::raft)
                .allMatch(member ->
                        member.term() == leader.term() && member.appliedIndex() >= owedIndex);
    }

    private static Raft raft(SimNode node) {
        return Objects.requireNonNull(node.life).raft;
    }
}
