package raft.harness.system;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A node's name, its cluster, and the addresses of all members.
 *
 * @param node the node's name, for example "n1"
 * @param clusterId unique to the run
 * @param addresses addresses of this node and of every initial member, in the run's network
 * @param spare whether this node is not an initial member but can be added later
 */
public record Placement(
        String node, String clusterId, SortedMap<String, String> addresses, boolean spare) {
    /** Port for connections between nodes. */
    public static final int PEER_PORT = 7000;

    /** Port for clients. */
    public static final int CLIENT_PORT = 7001;

    /** Port at which the harness requests the status. */
    public static final int STATUS_PORT = 7002;

    /** Folder whose content survives a restart. */
    public static final String DATA_FOLDER = "/data";

    public Placement {
        addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
        if (!addresses.containsKey(node)) {
            throw new IllegalArgumentException(
                    node + " is not among the members " + addresses.keySet());
        }
    }

    /** Creates the placement of an initial member. */
    public Placement(String node, String clusterId, SortedMap<String, String> addresses) {
        this(node, clusterId, addresses, false);
    }

    /** Returns the initial members, sorted by name, with their addresses. */
    public SortedMap<String, String> members() {
        SortedMap<String, String> members = new TreeMap<>(addresses);
        if (spare) {
            members.remove(node);
        }
        return members;
    }

    public String address() {
        return address(node);
    }

    /** Returns the address of an initial member or of this node. */
    public String address(String member) {
        String address = addresses.get(member);
        if (address == null) {
            throw new IllegalArgumentException("there is no member " + member);
        }
        return address;
    }
}
