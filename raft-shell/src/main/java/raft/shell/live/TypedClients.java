package raft.shell.live;

import org.jspecify.annotations.Nullable;

import raft.checker.history.HistoryEvent.Type;
import raft.harness.cluster.Completion;
import raft.harness.explain.query.ClientNames;
import raft.harness.virtual.sim.travel.Decision;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The clients for operations that the user types: their process numbers, and the answers that they
 * wait for. Only the {@link OwnerThread} may use this class.
 */
final class TypedClients {
    private final long firstProcess;
    private final TreeSet<Long> free = new TreeSet<>();
    private final Map<Long, CompletableFuture<Completion.Operation>> awaited = new HashMap<>();

    TypedClients(long firstProcess) {
        this.firstProcess = firstProcess;
        freeAll();
    }

    void freeAll() {
        free.clear();
        for (long client = 0; client < Decision.TYPED_PROCESSES; client++) {
            free.add(firstProcess + client);
        }
    }

    /**
     * Reserves a client until its operation ends.
     *
     * @param client null for the first free one
     * @return its process number; null if it is busy, and then {@code answer} has failed
     */
    @Nullable Long reserve(
            @Nullable Integer client, CompletableFuture<Completion.Operation> answer) {
        Long process =
                free.stream()
                        .filter(one -> client == null || clientOf(one) == client)
                        .min(Comparator.comparingLong(this::clientOf))
                        .orElse(null);
        if (process == null) {
            answer.completeExceptionally(
                    new UsageException(
                            client == null
                                    ? "too many operations are pending"
                                    : "client " + client + " still waits for an answer"));
        } else {
            invoked(process);
            awaited.put(process, answer);
        }
        return process;
    }

    /** Marks a process as busy. */
    void invoked(long process) {
        free.remove(process);
    }

    boolean owns(long process) {
        return process >= firstProcess
                && process < firstProcess + ClientNames.WORKLOAD_DISTANCE
                && clientOf(process) < Decision.TYPED_PROCESSES;
    }

    /** Frees the client of an operation, and gives it its answer. */
    void ended(Completion.Operation ended) {
        long process = ended.invocation().process();
        // An operation with an unknown outcome may still take effect, so the client continues
        // as a new process.
        free.add(ended.type() == Type.INFO ? process + ClientNames.TYPED_STRIDE : process);
        CompletableFuture<Completion.Operation> waiting = awaited.remove(process);
        if (waiting != null) {
            waiting.complete(ended);
        }
    }

    private long clientOf(long process) {
        return (process - firstProcess) % ClientNames.TYPED_STRIDE;
    }

    boolean isAwaited() {
        return !awaited.isEmpty();
    }

    void failAwaited(RuntimeException problem) {
        awaited.values().forEach(waiting -> waiting.completeExceptionally(problem));
        awaited.clear();
    }
}
