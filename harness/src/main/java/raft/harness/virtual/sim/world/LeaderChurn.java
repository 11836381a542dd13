package raft.harness.virtual.sim.world;

import raft.client.Request;
import raft.core.Configuration;
import raft.core.Message;
import raft.core.NodeId;
import raft.harness.plan.Keyed;
import raft.harness.plan.coverage.Sometimes;

import java.util.List;

/**
 * Lets a few leaders fail in a row, each after its entries have reached only some nodes. The first
 * one begins to change the members. That leaves logs and configurations which disagree in ways that
 * random faults rarely reach.
 */
final class LeaderChurn {
    private static final int LEADERS_MAX = 3;
    private static final int ELECTION_TIMEOUTS = 6;

    private final SimCluster world;
    private final long draw;

    LeaderChurn(SimCluster world, long draw) {
        this.world = world;
        this.draw = draw;
    }

    /** Each leader reaches about a third of the nodes with its entries. */
    boolean drops(SimNode to, Message message) {
        return message instanceof Message.AppendEntries
                && Keyed.below(Keyed.part(Keyed.mix(draw + message.term()), to.number), 3) > 0;
    }

    /** Afterwards, the last leader is down, and all earlier ones run again. */
    void play(SimNode first) {
        long timeout = world.options.electionTimeoutNanos();
        world.faults.churn(this);
        beginChange(first);
        world.waitFor(timeout / 2, () -> false);
        world.supervisor.kill(first);
        SimNode down = first;
        for (int left = Keyed.below(Keyed.part(draw, 1), LEADERS_MAX); left > 0; left--) {
            world.waitFor(ELECTION_TIMEOUTS * timeout, () -> world.membership.leader() != null);
            world.waitFor(timeout / 2, () -> false);
            SimNode next = world.membership.leader();
            if (next != null) {
                world.supervisor.kill(next);
                world.supervisor.releaseFully(down);
                down.boot();
                down = next;
            }
        }
        world.faults.churn(null);
        if (world.nodeList().stream().anyMatch(this::isPromotedElsewhere)) {
            world.census.reached(Sometimes.PROMOTION_DISPUTED);
        }
    }

    private void beginChange(SimNode leader) {
        Configuration members = leader.shadow.members();
        List<NodeId> voters = members.voters();
        if (!members.learners().isEmpty()) {
            leader.operate(new Request.Admin.Promote(members.learners().getFirst().name()));
        } else if (voters.size() > SimUpkeep.VOTERS_MIN) {
            leader.operate(
                    new Request.Admin.Remove(
                            voters.get(Keyed.below(Keyed.part(draw, 2), voters.size())).name()));
        }
    }

    private boolean isPromotedElsewhere(SimNode node) {
        return node.isUp()
                && node.shadow.members().learners().contains(node.id)
                && world.nodeList().stream()
                        .anyMatch(other -> other.isUp() && other.shadow.members().isVoter(node.id));
    }
}
