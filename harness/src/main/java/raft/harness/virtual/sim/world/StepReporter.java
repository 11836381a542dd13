package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.core.Effect;
import raft.core.Entry;
import raft.core.Event;
import raft.core.Raft;
import raft.core.Snapshot;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.world.SimNode.Life;
import raft.node.ClientCall;
import raft.node.NodeCore;

import java.util.List;

/** Reports each step of one process's Raft to the checks, the coverage and the recorded changes. */
final class StepReporter implements NodeCore.Observer {
    private final SimCluster world;
    private final SimNode node;
    private final Life life;

    // Raft's role, term and deadline at the beginning of the current step.
    private Effect.RoleName role = Effect.RoleName.FOLLOWER;
    private long term;
    private long deadline;

    StepReporter(SimCluster world, SimNode node, Life life) {
        this.world = world;
        this.node = node;
        this.life = life;
    }

    @Override
    public void stepBegins(Raft raft, long localNanos, List<Event> events) {
        role = raft.role();
        term = raft.term();
        deadline = raft.deadlineNanos();
        node.shadow.votersBefore = node.shadow.voters();
        world.watch.stepBegins(node, raft, localNanos, events);
    }

    @Override
    public void effect(Raft raft, Effect effect) {
        node.changes.effect(effect);
        if (effect instanceof Effect.Transition transition) {
            world.watch.transition(node, transition);
        } else if (effect instanceof Effect.ServeRead && raft.role() == Effect.RoleName.FOLLOWER) {
            world.census.reached(Sometimes.READ_BY_FOLLOWER);
        }
    }

    @Override
    public void applied(Entry entry, @Nullable ClientCall call) {
        world.watch.applied(node, entry, life.store.stateHash());
        if (call instanceof SimClientServer.Call own && own.isOfWorkload()) {
            world.watch.answered(node, entry, own.command());
        }
    }

    @Override
    public void restored(Snapshot snapshot) {
        world.watch.restored(node, snapshot, life.store.stateHash());
        world.census.reached(Sometimes.SNAPSHOT_INSTALLED);
        if (life.store.sessionCount() > 0) {
            world.census.reached(Sometimes.SESSION_CAME_WITH_SNAPSHOT);
        }
    }

    @Override
    public void stepEnded(Raft raft, long localNanos, List<Event> events) {
        node.changes.stepEnded(raft);
        world.watch.stepped(node, life, localNanos, events);
        if (node.shadow.lostUpTo == null && raft.repairTarget() != null) {
            world.watch.beginsRepair(node);
            node.shadow.lostUpTo = raft.repairTarget();
        }
        if (raft.appliedIndex() > 0 && raft.committedConfiguration().members().isEmpty()) {
            world.census.reached(Sometimes.APPLIED_WITHOUT_MEMBERS);
        }
        if (node.shadow.lostUpTo != null && raft.repairTarget() == null) {
            node.shadow.repaired();
            world.census.reached(Sometimes.LOG_REPAIRED);
        }
        if (role == Effect.RoleName.LEADER && raft.role() != role) {
            world.watch.deposed(node, life);
        }
        if (role == raft.role() && term == raft.term() && deadline != raft.deadlineNanos()) {
            world.watch.deadlineMoved(node, raft, events);
        }
    }
}
