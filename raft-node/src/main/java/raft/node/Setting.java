package raft.node;

import raft.node.NodeConfig.Limits;

import java.util.Locale;

/**
 * The settings of a node. Each one is an option ({@code --node-id n1}), an environment variable
 * ({@code RAFT_NODE_ID=n1}) and a line of a file ({@code node-id = n1}).
 */
enum Setting {
    NODE_ID("ID", "name of this node", ""),
    CLUSTER_ID("ID", "must be equal on all nodes", ""),
    MEMBERS(
            "ID=HOST:PORT,...",
            "the cluster's first nodes and their peer addresses; any other node waits to be added",
            ""),
    PEER_LISTEN("HOST:PORT", "where other nodes connect", "this node's address in members"),
    CLIENT_LISTEN("HOST:PORT", "where clients connect", ""),
    HTTP_LISTEN("HOST:PORT", "serves /status, /metrics, /health, /log and /trace", "none"),
    DATA_DIR("FOLDER", "log and snapshots; only one process may use it", ""),
    ELECTION_TIMEOUT_MS(
            "N", "at least three heartbeats", "" + NodeConfig.ELECTION_TIMEOUT_MILLIS_DEFAULT),
    HEARTBEAT_MS(
            "N",
            "time between two heartbeats of a leader",
            "" + NodeConfig.HEARTBEAT_MILLIS_DEFAULT),
    CLIENT_CONNECTIONS_MAX(
            "N", "maximum number of clients", "" + Limits.DEFAULT.clientConnectionCountMax()),
    CLIENT_IDLE_MS(
            "N",
            "disconnects silent clients after this time; 0: never",
            "" + Limits.DEFAULT.clientIdleMillis()),
    HANDSHAKE_MS(
            "N",
            "disconnects clients that do not finish the handshake",
            "" + Limits.DEFAULT.handshakeMillis()),
    STORE_MIB(
            "N",
            "memory for keys and values; if it is full, only deletes are accepted",
            "a quarter of the heap"),
    TLS(
            "off|all|PARTS",
            "PARTS are some of peers,clients,http; both sides need certificates",
            "off"),
    TLS_CERT("FILE", "PEM: own certificate, then its chain; its DNS name is the node id", ""),
    TLS_KEY("FILE", "PEM: private key of the certificate, PKCS #8", ""),
    TLS_CA("FILE", "PEM: authorities that sign the certificates of others", ""),
    TRACE("FILE", "writes every transition as a line of JSON; -: standard output", "none"),
    LEASE_DRIFT_PERCENT(
            "N",
            "leaders answer reads by lease; clocks may differ in speed by so much",
            "no leases"),
    SNAPSHOT_LOG_MIB(
            "N",
            "takes a snapshot after so much log",
            "64, or a sixteenth of the heap if that is less");

    /** The form of its value. */
    final String form;

    /** What it means, for {@code --help}. */
    final String help;

    /** What applies if it is not set, or "" if it must be set or has no effect. */
    final String defaultText;

    Setting(String form, String help, String defaultText) {
        this.form = form;
        this.help = help;
        this.defaultText = defaultText;
    }

    /** Its name as an environment variable. Error messages use it, too. */
    String variable() {
        return "RAFT_" + name();
    }

    /** Its name as an option and in files. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        return variable();
    }
}
