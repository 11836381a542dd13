package raft.harness.real.host;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Set;

/** The place where one node runs: a pair of containers, or a network namespace of this machine. */
public interface NodeHost {
    /** The node's name, for example "n1". */
    String node();

    /** The IPv4 address at which the other nodes reach this one. It never changes during a run. */
    String address();

    /** The same for IPv6, or "" if the network has none. */
    String address6();

    /** The port on which the node listens for clients, at {@link #address}. */
    int port();

    /** Where the lab reaches the client port. */
    InetSocketAddress client();

    /** Where the lab reaches the status port. */
    InetSocketAddress http();

    /**
     * A shell in the node's network. It also sees the node's files, and outlives the node's
     * process.
     */
    Shell shell();

    /** Opens another such shell, for work that must not wait for a fault. */
    Shell openShell() throws IOException;

    /** Returns the ports on which the node listens now. */
    Set<OpenPort> openPorts() throws IOException;

    NodeControl process();

    Instruments instruments();

    /**
     * Whether the client port refuses connections. It is checked inside the host, because a port
     * forwarder outside may accept connections for a dead node.
     */
    default boolean portRefuses() throws IOException {
        String connect = "(exec 3<>/dev/tcp/" + address() + "/" + port() + ") 2>/dev/null";
        return !shell().run(connect, 10_000).ok();
    }
}
