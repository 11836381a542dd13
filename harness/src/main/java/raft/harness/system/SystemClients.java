package raft.harness.system;

import raft.harness.cluster.Invocation;

import java.io.IOException;

/**
 * The clients of one run. Every logical client process has its own connections and at most one
 * operation in progress.
 *
 * <p>Every invocation must end with exactly one {@code Completion.Operation}; {@code
 * cluster.Outcomes} decides whether its type is OK, FAIL or INFO (outcome unknown). A client must
 * not repeat a request that may have taken effect, unless {@link Invocation#retry} allows it.
 */
public interface SystemClients extends AutoCloseable {
    /**
     * Starts an operation and returns at once.
     *
     * @throws IllegalArgumentException if the node is unknown
     * @throws IllegalStateException if the process already has an operation in progress
     */
    void invoke(Invocation invocation);

    /**
     * Waits until every node serves client operations. The default implementation returns at once:
     * it assumes that a node is ready once it has answered a status request.
     *
     * @throws IOException if the clients themselves fail, or a node's operations fail for too long;
     *     the message is one sentence
     */
    default void awaitAnswers(long timeoutMillis) throws IOException, InterruptedException {}

    /**
     * Returns how long {@link #awaitAnswers} waited for the first successful write, or -1 if that
     * is unknown.
     */
    default long firstWriteMillis() {
        return -1;
    }

    /**
     * Returns whether the lab's own code decides what a timeout means, so that the self-test need
     * not provoke one.
     */
    default boolean handlesTimeouts() {
        return false;
    }

    /**
     * Returns the store's administrative requests; by default it has none. The lab calls this after
     * {@link #awaitAnswers}.
     */
    default Operator operator() {
        return new Operator() {};
    }

    /** Ends all operations in progress and closes all connections. Idempotent. */
    @Override
    void close();
}
