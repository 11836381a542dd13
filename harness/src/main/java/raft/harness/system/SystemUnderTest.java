package raft.harness.system;

import raft.harness.cluster.Completion;
import raft.harness.cluster.NodeStatus;
import raft.harness.faults.FaultKind.Family;
import raft.harness.system.network.ClientNetwork;

import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * A store that runs as a cluster of containers. This interface says how to build its image, start
 * its nodes, send client operations, and read its status.
 *
 * <p>To add a system, implement this interface and put the class name into {@code
 * META-INF/services/raft.harness.system.SystemUnderTest}. Then run {@code ./raft test --system
 * JAR}. The class needs a public no-argument constructor. Each run creates a new instance and first
 * calls {@link #configure}.
 *
 * <p>The harness treats all systems alike. It stops a node with SIGTERM, kills it with SIGKILL, and
 * pauses it with the cgroup freezer. To restart a node, it starts the same container with the same
 * data. To wipe a node's data, it deletes everything in {@value Placement#DATA_FOLDER}. Packets are
 * dropped in the node's network namespace, without the system's help. The system's log is its
 * standard output and standard error.
 *
 * <p>A node's process runs without capabilities. Its file system is read-only except {@value
 * Placement#DATA_FOLDER} and /tmp.
 */
public interface SystemUnderTest {
    /** Name of the system in reports and in the files of a run. */
    String name();

    /**
     * Receives the settings of {@code --system JAR:NAME=VALUE,…}. Called once, before any other
     * method.
     *
     * @throws IllegalArgumentException if an option is invalid; the message is one sentence that
     *     lists the valid ones
     */
    default void configure(Map<String, String> options) {
        if (!options.isEmpty()) {
            throw new IllegalArgumentException(
                    "the system "
                            + name()
                            + " has no options, but was given "
                            + String.join(", ", options.keySet()));
        }
    }

    /**
     * Version that runs, for example "3.5.16", or "" if unknown. The harness calls this method only
     * after the nodes have answered, so you can return the version that the nodes reported.
     */
    default String version() {
        return "";
    }

    /**
     * Returns the error for an option that this system does not have.
     *
     * @param valid the valid options, for example "version=1.2.3"
     */
    default IllegalArgumentException noOption(String option, String value, String valid) {
        return new IllegalArgumentException(
                "the system "
                        + name()
                        + " has no option "
                        + option
                        + "="
                        + value
                        + "; use "
                        + valid);
    }

    /** Returns where the nodes' image comes from. */
    ImageSource image();

    /** Returns how to start a node, both the first time and after every stop. */
    Start start(Placement placement);

    /**
     * Opens the clients of a run.
     *
     * @param nodes each node's name and the address of its {@link Placement#CLIENT_PORT}
     * @param nowNanos the run's monotonic clock; any thread may call it
     * @param sink receives the result of each client operation; any thread may call it; it neither
     *     blocks nor throws
     */
    SystemClients clients(
            Map<String, InetSocketAddress> nodes, LongSupplier nowNanos, Consumer<Completion> sink);

    /**
     * Opens the clients of a run on a network that may be virtual. Only the lab's built-in drivers
     * override this method; {@link ClientNetwork} may change in any release.
     */
    default SystemClients clients(
            Map<String, InetSocketAddress> nodes,
            LongSupplier nowNanos,
            Consumer<Completion> sink,
            ClientNetwork network) {
        return clients(nodes, nowNanos, sink);
    }

    /**
     * Returns "" if the clients and {@link #status} work in virtual time. Otherwise returns one
     * sentence that says why not.
     */
    default String whyNoVirtualTime() {
        return "the driver of " + name() + " opens its own sockets, which need real time";
    }

    /**
     * Asks one node for its status. The node must answer for itself, without asking others, because
     * the harness wants to know what this node believes. If the request fails or times out, the
     * node counts as unreachable.
     *
     * @param address address of the node's {@link Placement#STATUS_PORT}
     * @param timeoutMillis time after which the answer is ignored
     */
    CompletableFuture<NodeStatus> status(
            HttpClient http, String node, InetSocketAddress address, long timeoutMillis);

    /**
     * Returns "" if {@link #status} reports which node leads. Otherwise returns a short sentence
     * that says why not. The harness then leaves out faults that target the leader.
     */
    default String whyNoLeader() {
        return "";
    }

    /**
     * Whether {@link #status} gives the real state of a Raft node: its role, term and commit index,
     * and in its JSON document perhaps {@code votedFor} and {@code log}. The lab then shows the
     * changes and checks Raft's rules.
     */
    default boolean reportsRaftState() {
        return false;
    }

    /**
     * Whether the clients support this operation, for example "read", "write" or "cas". A workload
     * that needs another operation is rejected before the run starts.
     */
    boolean serves(String function);

    /**
     * Families of faults that make no sense for this system or would prove nothing, each with a
     * short reason. If the user asks for them, they are recorded as skipped.
     */
    default Map<Family, String> cannot() {
        return Map.of();
    }
}
