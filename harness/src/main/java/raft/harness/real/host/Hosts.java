package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultAction;
import raft.harness.system.network.ClientNetwork;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;

/** The hosts of one cluster. */
public interface Hosts extends AutoCloseable {
    /** Returns all hosts, sorted by the node's name. */
    List<NodeHost> all();

    default NodeHost named(String node) {
        return all().stream().filter(host -> host.node().equals(node)).findFirst().orElseThrow();
    }

    /** Whether a node is an extra one that can become a member later. */
    boolean isSpare(String node);

    /** Threads for work on several hosts at once. */
    ExecutorService workers();

    /**
     * Returns the last line of a node's text output and the path of its log file, to append to an
     * error message.
     */
    String whatItSaid(String node);

    /** Returns why the hosts lack the program that delays and changes packets, or "". */
    default String whyNoPacketProgram() {
        return "";
    }

    /** Returns why the lab cannot carry the nodes' packets although it should, or "". */
    default String whyNoRelay() {
        return "";
    }

    /** Returns why the lab can no longer control these hosts, as a sentence for the user, or "". */
    default String whyLost() {
        return "";
    }

    /** Returns why these hosts cannot have a fault that others can have, or "". */
    default String whyNot(FaultAction action) {
        return action.whyOnlyInVirtualTime();
    }

    /** Returns how the lab's own clients reach the nodes. */
    default ClientNetwork network() {
        return ClientNetwork.real();
    }

    /** A network of the lab's own, in which the clients run. */
    record Outside(Shell shell, String address) {}

    /** Returns null if the clients run in the network of this machine. */
    default @Nullable Outside outside() {
        return null;
    }

    /** Returns one address of each node, by name. */
    default Map<String, InetSocketAddress> addresses(Function<NodeHost, InetSocketAddress> which) {
        Map<String, InetSocketAddress> result = new TreeMap<>();
        all().forEach(host -> result.put(host.node(), which.apply(host)));
        return result;
    }

    /** Ends the nodes and removes the hosts. */
    @Override
    void close();
}
