package raft.node;

import raft.node.NodeConfig.Limits;

import java.util.Locale;

/**
 * The settings of a node. Each one can be given as an option ({@code --node-id n1}), an environment
 * variable ({@code RAFT_NODE_ID=n1}) or a line of a file ({@code node-id = n1}).
 */
enum Setting {
    NODE_ID("ID", "id of this node", ""),
    CLUSTER_ID("ID", "id of the cluster, the same on all nodes", ""),
    MEMBERS(
            "ID=HOST:PORT,...",
            "initial members and their peer addresses; a node that is not listed waits to be added",
            ""),
    PEER_LISTEN("HOST:PORT", "where other nodes connect", "this node's address in --members"),
    CLIENT_LISTEN("HOST:PORT", "where clients connect", ""),
    HTTP_LISTEN("HOST:PORT", "where to serve /status, /metrics, /health, /log and /trace", "none"),
    DATA_DIR("FOLDER", "folder for the log and snapshots; nodes must not share it", ""),
    ELECTION_TIMEOUT_MS(
            "N",
            "minimum time without a leader before an election; at least 3 x --heartbeat-ms",
            "" + NodeConfig.ELECTION_TIMEOUT_MILLIS_DEFAULT),
    HEARTBEAT_MS(
            "N",
            "time between two heartbeats of a leader",
            "" + NodeConfig.HEARTBEAT_MILLIS_DEFAULT),
    CLIENT_CONNECTIONS_MAX(
            "N", "maximum number of clients", "" + Limits.DEFAULT.clientConnectionCountMax()),
    CLIENT_IDLE_MS(
            "N",
            "time after which an idle client is disconnected; 0 for never",
            "" + Limits.DEFAULT.clientIdleMillis()),
    HANDSHAKE_MS("N", "time limit for a client's handshake", "" + Limits.DEFAULT.handshakeMillis()),
    STORE_MIB(
            "N",
            "memory for keys and values; if it is full, writes that add data are refused",
            "a quarter of the heap"),
    TLS(
            "off|all|PARTS",
            "connections that use TLS; PARTS is one or more of peers,clients,http",
            "off"),
    TLS_CERT("FILE", "this node's certificate and chain (PEM), with the node id as DNS name", ""),
    TLS_KEY("FILE", "private key of the certificate (PEM, PKCS #8)", ""),
    TLS_CA("FILE", "certificates of the trusted authorities (PEM)", ""),
    TRACE("FILE", "file for Raft events as JSON Lines; - for standard output", "none"),
    LEASE_DRIFT_PERCENT(
            "N",
            "enable lease reads, which are safe if clock speeds differ by at most N percent",
            "no leases"),
    SNAPSHOT_LOG_MIB(
            "N",
            "take a snapshot after every N MiB of new log entries",
            "64, or a sixteenth of the heap if that is less");

    /** The placeholder for the value in {@code --help}, such as HOST:PORT. */
    final String form;

    /** What the setting means, for {@code --help}. */
    final String help;

    /** The default value in words, or "" if there is no default. */
    final String defaultText;

    Setting(String form, String help, String defaultText) {
        this.form = form;
        this.help = help;
        this.defaultText = defaultText;
    }

    /** The setting's name as an environment variable. Error messages use this name, too. */
    String variable() {
        return "RAFT_" + name();
    }

    /** The setting's name as an option and in files. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return variable();
    }
}
