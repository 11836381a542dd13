package raft.harness.virtual.sim.world;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.client.Consistency;
import raft.client.Reply;
import raft.client.Request;
import raft.client.Result;
import raft.core.Effect;
import raft.harness.plan.Keyed;
import raft.harness.plan.coverage.Sometimes;
import raft.harness.virtual.sim.world.SimNode.Life;
import raft.node.ClientCall;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Passes requests to one simulated process, and keeps each of them until it is answered. */
final class SimClientServer {
    private final SimCluster world;
    private final SimNode node;
    private final Life life;

    /** Requests that were not answered yet, oldest first. */
    private final Set<Call> unanswered = new LinkedHashSet<>();

    /** A request inside the node. */
    class Call extends ClientCall {
        /**
         * The request as the workload's client sent it; null for operators and {@link LoneClient}.
         */
        private final SimClients.@Nullable Asked asked;

        /** The cluster's commit index when the request arrived. */
        private final long committedBefore = world.watch.committedCount();

        Call(Request request, Bytes command, SimClients.@Nullable Asked asked) {
            super(request, command, world.nowNanos());
            this.asked = asked;
            unanswered.add(this);
        }

        @Override
        protected void deliver(Reply reply) {
            if (!unanswered.remove(this)) {
                throw new IllegalStateException("answers: " + request() + " is answered twice");
            }
            if (asked == null) {
                return;
            }
            if (reply instanceof Reply.Unknown) {
                world.census.reached(Sometimes.LEADER_DEPOSED_WHILE_CLIENTS_WAIT);
            }
            if (reply instanceof Reply.Ok(Result _, long _, long index)
                    && request() instanceof Request.Read read
                    && read.consistency() != Consistency.STALE) {
                world.watch.readServed(node, index, committedBefore);
            }
            world.clients.replied(asked, node.id.name(), Encoding.overNetwork(reply));
        }

        private void connectionLost() {
            if (asked != null) {
                world.clients.connectionLost(asked);
            }
        }

        boolean isOfWorkload() {
            return asked != null;
        }

        /** Returns whether this is a client's write. A deposed leader must answer those at once. */
        boolean isWriteOfClient() {
            return asked != null && !isRead();
        }
    }

    SimClientServer(SimCluster world, SimNode node, Life life) {
        this.world = world;
        this.node = node;
        this.life = life;
    }

    /** Takes a request of the workload. */
    void request(SimClients.Asked asked) {
        if (asked.op().request.isRead()
                && life.raft.role() == Effect.RoleName.LEADER
                && node.shadow.memory.termAt(life.raft.commitIndex()) != life.raft.term()) {
            world.census.reached(Sometimes.READ_BEFORE_OWN_COMMIT);
        }
        Request request = asked.op().request;
        if (request instanceof Request.Read read
                && read.consistency() == Consistency.LINEARIZABLE
                && world.leasesAreOn()
                && wantsLease()) {
            request = withLease(read);
        }
        boolean lease =
                request instanceof Request.Read read && read.consistency() == Consistency.LEASE;
        if (lease && life.raft.holdsLease(node.clock.nanoTime())) {
            world.watch.leaseUsed(node);
        }
        Bytes command = request.isRead() ? Bytes.EMPTY : asked.op().command();
        life.loop.arrived(new Call(request, command, asked));
    }

    /**
     * Returns whether the next read may be served by a lease. This is true for half of the reads.
     */
    private boolean wantsLease() {
        return Keyed.below(node.random.forLease(), 2) == 0;
    }

    private static Request withLease(Request.Read read) {
        return switch (read) {
            case Request.Get(Bytes key, Consistency _) -> new Request.Get(key, Consistency.LEASE);
            case Request.GetVersioned(Bytes key, Consistency _) ->
                    new Request.GetVersioned(key, Consistency.LEASE);
            case Request.ListKeys list -> list;
        };
    }

    /**
     * Takes a request of a client that does not belong to the workload.
     *
     * @param client gets the answer; if the process ends first, there is none
     */
    void ask(Request request, Bytes command, Consumer<Reply> client) {
        AdminRules.Open watched =
                request instanceof Request.Admin admin
                        ? world.watch.admin.asked(node, life.raft, admin)
                        : null;
        Call call =
                new Call(request, command, null) {
                    @Override
                    protected void deliver(Reply reply) {
                        super.deliver(reply);
                        if (watched != null) {
                            world.watch.admin.answered(watched, reply);
                        }
                        client.accept(Encoding.overNetwork(reply));
                    }
                };
        life.loop.arrived(call);
    }

    /** Returns a request that has waited longer than {@code nanos} for an answer, or null. */
    @Nullable Request waitingFor(long nanos) {
        if (unanswered.isEmpty()) {
            return null;
        }
        Call oldest = unanswered.iterator().next();
        return world.nowNanos() - oldest.receivedNanos() > nanos ? oldest.request() : null;
    }

    /** Tells the waiting clients that the process has ended. */
    void closeConnections() {
        unanswered.forEach(Call::connectionLost);
    }
}
