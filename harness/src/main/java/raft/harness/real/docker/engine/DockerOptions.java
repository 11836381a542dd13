package raft.harness.real.docker.engine;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;
import raft.harness.clients.protocol.ProtocolSystem;
import raft.harness.system.Deployment;
import raft.harness.system.ImageSource;
import raft.harness.system.SystemUnderTest;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Describes a cluster of containers.
 *
 * @param runId letters, digits, '-', '_' and '.'; part of the names of the run's Docker objects
 * @param nodeCount number of initial members, 1 to 9
 * @param spareCount number of extra nodes that can be added as members later, 0 to 9
 * @param system the system that runs in the nodes
 * @param startupTimeoutMillis how long a node may take from its start to its first answer
 * @param nodeMemoryBytes the memory limit of each node
 * @param dataBytes size of an in-memory data volume for each node (8 MB to 1 GB), which a test can
 *     fill up; 0 for ordinary volumes on disk
 * @param environment extra environment variables for every node
 * @param authority issues the TLS certificates of nodes and harness; null to run without TLS
 */
public record DockerOptions(
        String runId,
        int nodeCount,
        int spareCount,
        SystemUnderTest system,
        long startupTimeoutMillis,
        long nodeMemoryBytes,
        long dataBytes,
        Map<String, String> environment,
        @Nullable RunAuthority authority) {
    public static final long STARTUP_TIMEOUT_MILLIS = 60_000;
    public static final long NODE_MEMORY_BYTES = 384L << 20;
    private static final long DATA_BYTES_MIN = 8L << 20;
    private static final long DATA_BYTES_MAX = 1L << 30;

    private static final Pattern RUN_ID = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,60}");

    public DockerOptions {
        if (!RUN_ID.matcher(runId).matches()) {
            throw new IllegalArgumentException("invalid run id: " + runId);
        }
        if (nodeCount < 1 || nodeCount > 9) {
            throw new IllegalArgumentException("1 to 9 nodes are possible, not " + nodeCount);
        }
        if (spareCount < 0 || spareCount > 9) {
            throw new IllegalArgumentException(
                    "0 to 9 spare nodes are possible, not " + spareCount);
        }
        if (dataBytes != 0 && (dataBytes < DATA_BYTES_MIN || dataBytes > DATA_BYTES_MAX)) {
            throw new IllegalArgumentException(
                    "a volume must have 8 MB to 1 GB, not " + dataBytes + " bytes");
        }
        environment = Map.copyOf(environment);
    }

    /** Returns the external tool that creates the nodes' containers, or null if the lab does. */
    @Nullable Deployment deployment() {
        return system.image() instanceof ImageSource.Deployed(Deployment tool) ? tool : null;
    }

    /** Returns the names of the initial members. */
    List<String> members() {
        Deployment deployment = deployment();
        return deployment == null ? names(1, nodeCount) : List.copyOf(deployment.hosts().keySet());
    }

    /** Returns the names of the spare nodes. */
    List<String> spares() {
        return names(nodeCount + 1, nodeCount + spareCount);
    }

    private static List<String> names(int first, int last) {
        return IntStream.rangeClosed(first, last).mapToObj(i -> "n" + i).toList();
    }

    /**
     * Returns these options with each node's data on a volume of this size; see {@link #dataBytes}.
     */
    public DockerOptions withSmallVolumes(long bytes) {
        return with(spareCount, startupTimeoutMillis, bytes, environment);
    }

    /** Returns these options with this number of spare nodes. */
    public DockerOptions withSpares(int count) {
        return with(count, startupTimeoutMillis, dataBytes, environment);
    }

    /** Returns these options with another {@link #startupTimeoutMillis}. */
    public DockerOptions withStartupTimeout(long millis) {
        return with(spareCount, millis, dataBytes, environment);
    }

    /** Returns these options with more environment variables for the nodes. */
    public DockerOptions withEnvironment(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(more);
        return with(spareCount, startupTimeoutMillis, dataBytes, all);
    }

    private DockerOptions with(
            int spares, long startupMillis, long bytes, Map<String, String> variables) {
        return new DockerOptions(
                runId,
                nodeCount,
                spares,
                system,
                startupMillis,
                nodeMemoryBytes,
                bytes,
                variables,
                authority);
    }

    /**
     * Returns these options with TLS between nodes, for clients and for status requests. Only our
     * own node is known to support it.
     */
    public DockerOptions withTls(RunAuthority own) {
        if (!(system instanceof ProtocolSystem ours)) {
            throw new IllegalArgumentException("TLS is not possible with " + system.name());
        }
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(Containers.TLS_ENVIRONMENT);
        return new DockerOptions(
                runId,
                nodeCount,
                spareCount,
                ours.with(own.credentials()),
                startupTimeoutMillis,
                nodeMemoryBytes,
                dataBytes,
                all,
                own);
    }

    /** TLS credentials of the harness, or null if it connects without TLS. */
    public @Nullable Credentials credentials() {
        return authority == null ? null : authority.credentials();
    }

    /** Options for our own node, with the default limits. */
    public static DockerOptions ofJar(String runId, int nodeCount, Path nodeJar) {
        return ofSystem(runId, nodeCount, ProtocolSystem.ofJar(nodeJar));
    }

    /** Options for any image that speaks our node's client protocol, with the default limits. */
    public static DockerOptions ofImage(String runId, int nodeCount, String image) {
        return ofSystem(runId, nodeCount, ProtocolSystem.ofImage(image));
    }

    /** Options for any system, with the default limits. */
    public static DockerOptions ofSystem(String runId, int nodeCount, SystemUnderTest system) {
        return new DockerOptions(
                runId,
                nodeCount,
                0,
                system,
                STARTUP_TIMEOUT_MILLIS,
                NODE_MEMORY_BYTES,
                0,
                Map.of(),
                null);
    }
}
