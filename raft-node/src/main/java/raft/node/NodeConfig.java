package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.NodeId;
import raft.core.RaftConfig;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All settings of a node, checked. {@link Setting} lists them.
 *
 * @param members the cluster's first members and their peer addresses. If this node is not one of
 *     them, it waits to be added. After the first start, only the addresses are used
 * @param peerListen where this node listens for other nodes
 * @param httpListen where status and health are served; null to disable HTTP
 * @param tls null to disable TLS everywhere
 * @param trace file for Raft events, such as votes, role changes and commits; null for none
 * @param leaseDriftPercent maximum difference in clock speed that lease reads tolerate; -1 to
 *     disable leases
 * @param snapshotLogMebibytes size of new log entries that triggers a snapshot; {@link #BY_HEAP}
 *     for 64 MiB, or less if the heap is small
 */
public record NodeConfig(
        NodeId nodeId,
        String clusterId,
        SortedMap<NodeId, Address> members,
        Address peerListen,
        Address clientListen,
        @Nullable Address httpListen,
        Path dataDir,
        int electionTimeoutMillis,
        int heartbeatMillis,
        Limits limits,
        @Nullable Tls tls,
        @Nullable Path trace,
        int leaseDriftPercent,
        int snapshotLogMebibytes) {

    /** Used instead of a size: the node chooses one that fits its heap. */
    static final int BY_HEAP = 0;

    static final int ELECTION_TIMEOUT_MILLIS_DEFAULT = 500;
    static final int HEARTBEAT_MILLIS_DEFAULT = 100;

    /** Used instead of a file: the trace goes to standard output, mixed with the log messages. */
    static final Path STDOUT = Path.of("-");

    private static final int MILLIS_MAX = 3_600_000;
    private static final int CONNECTION_COUNT_MAX = 100_000;

    static final String USAGE =
            """
            Run one Raft node. You can write each setting as an option (--node-id n1), as an
            environment variable (RAFT_NODE_ID=n1) or as a line of a file (node-id = n1).
            An option overrides the environment, and the environment overrides the file.

            %s
              --config FILE                file with settings (default: RAFT_CONFIG)
              --print-config               print all settings and where they came from
              recover --help               what to do after a majority was lost for good

            Exit status: 0 after SIGTERM, 254 for a bad setting, 255 if the node cannot
            start, 70 if it found a bug in itself, 74 if its disk failed.
            """
                    .formatted(Settings.usage());

    /**
     * Limits for clients.
     *
     * @param clientConnectionCountMax maximum number of connections; at this limit, a new
     *     connection replaces an idle one
     * @param clientIdleMillis how long a client without pending requests may be silent before the
     *     node disconnects it; 0 for no limit
     * @param handshakeMillis how long a client may take for the handshake
     * @param storeMebibytes memory for keys and values; {@link #BY_HEAP} for a quarter of the heap
     */
    public record Limits(
            int clientConnectionCountMax,
            int clientIdleMillis,
            int handshakeMillis,
            int storeMebibytes) {
        static final Limits DEFAULT = new Limits(4096, 0, 5000, BY_HEAP);
    }

    /**
     * Certificates, and where TLS is used. With TLS, both sides must show a certificate.
     *
     * @param peers whether connections between nodes use TLS
     * @param clients whether client connections use TLS
     * @param http whether HTTP uses TLS
     * @param certificate own certificate chain, PEM
     * @param key own private key, PEM, PKCS #8
     * @param authorities certificates of the trusted authorities, PEM
     */
    public record Tls(
            boolean peers,
            boolean clients,
            boolean http,
            Path certificate,
            Path key,
            Path authorities) {}

    /** A host and a port. A listener with port 0 uses any free port. */
    public record Address(String host, int port) {
        @Override
        public String toString() {
            return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
        }
    }

    /** A setting is invalid. The message is one clause that says which one and why. */
    public static final class BadSettingException extends Exception {
        private static final long serialVersionUID = 1;

        BadSettingException(String message) {
            super(message);
        }
    }

    /** Formats the members as {@code ID=HOST:PORT,...}. */
    String membersText() {
        return members.entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue())
                .collect(Collectors.joining(","));
    }

    public NodeConfig {
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
    }

    /** Uses default limits, no TLS and no trace. */
    public NodeConfig(
            NodeId nodeId,
            String clusterId,
            SortedMap<NodeId, Address> members,
            Address peerListen,
            Address clientListen,
            @Nullable Address httpListen,
            Path dataDir,
            int electionTimeoutMillis,
            int heartbeatMillis) {
        this(
                nodeId,
                clusterId,
                members,
                peerListen,
                clientListen,
                httpListen,
                dataDir,
                electionTimeoutMillis,
                heartbeatMillis,
                Limits.DEFAULT,
                null,
                null,
                RaftConfig.NO_LEASE,
                BY_HEAP);
    }

    /**
     * Reads and checks all settings.
     *
     * @throws BadSettingException if the node cannot start with them
     */
    public static NodeConfig parse(Map<String, String> environment, List<String> options)
            throws BadSettingException {
        Settings settings = new Settings(environment, options);
        NodeId self = nodeId(settings.required(Setting.NODE_ID), "RAFT_NODE_ID");
        SortedMap<NodeId, Address> members =
                members(settings.required(Setting.MEMBERS), "RAFT_MEMBERS");
        int election =
                settings.number(
                        Setting.ELECTION_TIMEOUT_MS,
                        1,
                        MILLIS_MAX,
                        ELECTION_TIMEOUT_MILLIS_DEFAULT);
        int heartbeat =
                settings.number(Setting.HEARTBEAT_MS, 1, MILLIS_MAX, HEARTBEAT_MILLIS_DEFAULT);
        if (election < 3 * heartbeat) {
            throw new BadSettingException(
                    "RAFT_ELECTION_TIMEOUT_MS ("
                            + election
                            + ") must be at least three times RAFT_HEARTBEAT_MS ("
                            + heartbeat
                            + ")");
        }
        Address peerListen = address(settings, Setting.PEER_LISTEN);
        peerListen = peerListen == null ? members.get(self) : peerListen;
        if (peerListen == null) {
            throw new BadSettingException(
                    "RAFT_MEMBERS does not name this node ("
                            + self
                            + "), only "
                            + members.keySet()
                            + "; if this node will join the cluster later, set RAFT_PEER_LISTEN");
        }
        return new NodeConfig(
                self,
                nodeId(settings.required(Setting.CLUSTER_ID), "RAFT_CLUSTER_ID").name(),
                members,
                peerListen,
                address(settings.required(Setting.CLIENT_LISTEN), "RAFT_CLIENT_LISTEN"),
                address(settings, Setting.HTTP_LISTEN),
                settings.path(Setting.DATA_DIR),
                election,
                heartbeat,
                limits(settings),
                tls(settings),
                settings.text(Setting.TRACE) == null ? null : settings.path(Setting.TRACE),
                settings.number(Setting.LEASE_DRIFT_PERCENT, 0, 100, RaftConfig.NO_LEASE),
                settings.number(Setting.SNAPSHOT_LOG_MIB, 1, 1024, BY_HEAP));
    }

    private static Limits limits(Settings settings) throws BadSettingException {
        Limits fallback = Limits.DEFAULT;
        return new Limits(
                settings.number(
                        Setting.CLIENT_CONNECTIONS_MAX,
                        1,
                        CONNECTION_COUNT_MAX,
                        fallback.clientConnectionCountMax),
                settings.number(Setting.CLIENT_IDLE_MS, 0, MILLIS_MAX, fallback.clientIdleMillis),
                settings.number(Setting.HANDSHAKE_MS, 1, MILLIS_MAX, fallback.handshakeMillis),
                settings.number(Setting.STORE_MIB, 8, 1 << 20, BY_HEAP));
    }

    private static @Nullable Tls tls(Settings settings) throws BadSettingException {
        String text = settings.text(Setting.TLS);
        String wanted = text == null ? "off" : text;
        List<String> parts = Arrays.stream(wanted.split(",", -1)).map(String::strip).toList();
        boolean single = wanted.equals("off") || wanted.equals("all");
        if (!single && !List.of("peers", "clients", "http").containsAll(parts)) {
            throw new BadSettingException(
                    "RAFT_TLS must be off, all, or some of peers,clients,http, not '"
                            + wanted
                            + "'");
        }
        if (wanted.equals("off")) {
            for (Setting file : List.of(Setting.TLS_CERT, Setting.TLS_KEY, Setting.TLS_CA)) {
                if (settings.text(file) != null) {
                    // A user who sets a certificate expects it to protect something.
                    throw new BadSettingException(
                            file + " is set but RAFT_TLS is off: turn TLS on or unset " + file);
                }
            }
            return null;
        }
        return new Tls(
                wanted.equals("all") || parts.contains("peers"),
                wanted.equals("all") || parts.contains("clients"),
                wanted.equals("all") || parts.contains("http"),
                settings.path(Setting.TLS_CERT),
                settings.path(Setting.TLS_KEY),
                settings.path(Setting.TLS_CA));
    }

    static NodeId nodeId(String text, String name) throws BadSettingException {
        try {
            return new NodeId(text);
        } catch (IllegalArgumentException e) {
            throw new BadSettingException(
                    name + " must be 1 to 64 letters, digits, '.', '_' or '-', not '" + text + "'");
        }
    }

    static SortedMap<NodeId, Address> members(String text, String name) throws BadSettingException {
        SortedMap<NodeId, Address> members = new TreeMap<>();
        for (String part : text.split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals < 0) {
                throw new BadSettingException(
                        name + " must be a list of ID=HOST:PORT, but contains '" + part + "'");
            }
            NodeId id = nodeId(part.substring(0, equals).strip(), "a node id in " + name);
            Address address = address(part.substring(equals + 1).strip(), name);
            if (address.port == 0) {
                throw new BadSettingException(name + " must not use port 0 for " + id);
            }
            if (members.containsValue(address)) {
                throw new BadSettingException(name + " uses " + address + " for two nodes");
            }
            if (members.put(id, address) != null) {
                throw new BadSettingException(name + " names " + id + " twice");
            }
        }
        return members;
    }

    private static @Nullable Address address(Settings settings, Setting setting)
            throws BadSettingException {
        String text = settings.text(setting);
        return text == null ? null : address(text, setting.variable());
    }

    private static Address address(String text, String name) throws BadSettingException {
        int colon = text.lastIndexOf(':');
        String host = colon < 0 ? "" : text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        int port = colon < 0 ? -1 : Settings.number(text.substring(colon + 1));
        if (host.isEmpty() || port < 0 || port > 65_535) {
            throw new BadSettingException(name + " must be HOST:PORT, not '" + text + "'");
        }
        return new Address(host, port);
    }
}
