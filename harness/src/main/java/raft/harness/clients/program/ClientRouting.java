package raft.harness.clients.program;

import raft.harness.clients.program.ClientPool.Reply;
import raft.harness.cluster.Invocation;
import raft.harness.cluster.Offer;
import raft.harness.cluster.Outcomes.Ending;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Chooses the node for each operation of a client program. A refused read tries the other nodes at
 * once. A refused write fails, and the next write goes to another node.
 */
final class ClientRouting {
    private final ClientPool pool;
    private final List<String> names;
    private final BooleanSupplier hasBegun;

    /** Redirects writes from one node to another, after the node has not taken one. */
    private final Map<String, String> writeTo = new ConcurrentHashMap<>();

    private volatile String lastWriter = "";

    /** The last writer, unless a write has failed there since; otherwise "". */
    private volatile String likelyWriter = "";

    /**
     * @param hasBegun whether the probes at the start are over
     */
    ClientRouting(ClientPool pool, BooleanSupplier hasBegun) {
        this.pool = pool;
        this.names = pool.names();
        this.hasBegun = hasBegun;
    }

    void run(Invocation invocation, Consumer<Reply> result) {
        String own = invocation.node();
        if (invocation.f().equals(Offer.LOCAL_READ)) {
            pool.ask(own, invocation, result);
            return;
        }
        if (invocation.isRead()) {
            read(own, invocation, pool.timeline().nanoTime() + invocation.timeoutNanos(), result);
            return;
        }
        String node = writeTo.getOrDefault(own, own);
        pool.ask(
                node,
                invocation,
                reply -> {
                    wrote(own, node, reply);
                    result.accept(reply);
                });
    }

    /** Asks one node after the other while they refuse, until the deadline is near. */
    private void read(String node, Invocation asked, long deadline, Consumer<Reply> result) {
        pool.ask(
                node,
                asked,
                reply -> {
                    String next = after(node);
                    long leftNanos = deadline - pool.timeline().nanoTime();
                    if (reply.answer().another()
                            && !next.equals(asked.node())
                            && leftNanos > asked.timeoutNanos() / 10) {
                        read(next, asked.within(leftNanos), deadline, result);
                    } else {
                        result.accept(reply);
                    }
                });
    }

    private void wrote(String own, String node, Reply reply) {
        Ending ending = reply.answer().ending();
        if (ending == Ending.DONE) {
            lastWriter = node;
            likelyWriter = node;
            return;
        }
        if (ending != Ending.COMPARE_FAILED
                && ending != Ending.NOT_SUPPORTED
                && node.equals(likelyWriter)) {
            likelyWriter = "";
        }
        if (reply.answer().another()) {
            String likely = likelyWriter;
            writeTo.put(own, likely.isEmpty() || likely.equals(node) ? after(node) : likely);
        } else if (hasBegun.getAsBoolean()
                && ending != Ending.REFUSED
                && ending != Ending.COMPARE_FAILED
                && ending != Ending.NOT_SUPPORTED) {
            // A leader that is cut off never says so. Look for its successor.
            writeTo.replace(own, node, after(node));
        }
    }

    void leads(String node) {
        writeTo.remove(node);
    }

    private String after(String node) {
        return names.get((names.indexOf(node) + 1) % names.size());
    }

    /** Returns the node that has acknowledged the latest write, or "". */
    String lastWriter() {
        return lastWriter;
    }

    /**
     * Returns whether one node took the first writes of all clients, because the others refused
     * them. Call it after the probes.
     */
    boolean hasOneWriter() {
        return names.size() > 1
                && names.stream().map(node -> writeTo.getOrDefault(node, node)).distinct().count()
                        == 1;
    }
}
