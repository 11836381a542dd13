package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Configuration;
import raft.core.Effect.RoleName;
import raft.core.NodeId;

import java.util.List;
import java.util.stream.IntStream;

/** Says which simulated nodes founded the cluster, which are voters now, and which one leads. */
final class SimMembership {
    private final SimCluster world;
    private final List<String> founderNames;
    private final Configuration founders;

    /** The configuration whose voters are cached in {@link #voters}. */
    private @Nullable Configuration votersOf;

    private List<SimNode> voters = List.of();

    SimMembership(SimCluster world, int founderCount) {
        this.world = world;
        this.founderNames = IntStream.rangeClosed(1, founderCount).mapToObj(i -> "n" + i).toList();
        this.founders = new Configuration(founderNames.stream().map(SimMembership::voter).toList());
    }

    private static Configuration.Member voter(String name) {
        NodeId id = new NodeId(name);
        return new Configuration.Member(id, SimPeers.addressOf(id).toString(), true);
    }

    List<String> founderNames() {
        return founderNames;
    }

    /** Returns the cluster's initial members. */
    Configuration founders() {
        return founders;
    }

    /**
     * Returns the configuration of a node with an empty log. Spare nodes have none: they wait to be
     * added. An initial member gets the initial configuration, even after it has lost its disk.
     */
    Configuration initialConfiguration(SimNode node) {
        return founders.contains(node.id) ? founders : Configuration.NONE;
    }

    /**
     * Returns the initial member that comes {@code steps} places after {@code name}, wrapping
     * around. If that node is not a voter any more, returns some voter.
     */
    SimNode memberAfter(String name, int steps) {
        return memberFor(
                founderNames.get((founderNames.indexOf(name) + steps) % founderNames.size()));
    }

    /** Returns the node with this name if it is a voter, otherwise some voter. */
    SimNode memberFor(String name) {
        SimNode node = world.nodeNamed(name);
        List<SimNode> now = voters();
        return now.contains(node) ? node : now.get(node.number % now.size());
    }

    /**
     * Returns the voters of the leader's configuration, or the initial voters if there is no
     * leader.
     */
    @SuppressWarnings("ReferenceEquality") // Comparing references is cheap, and enough here.
    List<SimNode> voters() {
        Configuration now = founders;
        for (SimNode node : world.nodeList()) {
            SimNode.Life life = node.life;
            if (life != null && life.raft.role() == RoleName.LEADER) {
                now = life.raft.configuration();
                break;
            }
        }
        if (now != votersOf) {
            votersOf = now;
            voters = now.voters().stream().map(id -> world.nodeNamed(id.name())).toList();
        }
        return voters;
    }

    /** Returns the leader with the highest term, or null. Ignores paused nodes. */
    @Nullable SimNode leader() {
        SimNode newest = null;
        long term = -1;
        for (SimNode node : world.nodeList()) {
            SimNode.Life life = node.life;
            if (life != null
                    && !node.isPaused()
                    && life.raft.role() == RoleName.LEADER
                    && life.raft.term() > term) {
                newest = node;
                term = life.raft.term();
            }
        }
        return newest;
    }
}
