package raft.harness.real.host;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides to which ports of other nodes a node's 127.0.0.1 leads. The scheduler has the same rules,
 * in harness/native/scheduler/network/rules/addresses.c.
 *
 * <p>A port that only one node has may still be a local service, which the other nodes are about to
 * start too. So a node that is behind in its start waits for a while, before its 127.0.0.1 leads
 * there.
 */
final class PortMap {
    private static final long HEAD_START_NANOS_MAX = 3_000_000_000L;

    /** Where a connection to a loopback address ends. */
    enum Route {
        OWN,
        /** The caller waits. */
        UNDECIDED,
        FORWARDED
    }

    /**
     * @param rank how many fixed ports the node had opened before
     */
    private record Opening(long nanos, long rank) {}

    private final Map<String, Integer> declared;

    /**
     * All ports that each node has ever had. A dead node keeps them, so that its own kernel refuses
     * the connections.
     */
    private final Map<String, Map<OpenPort, Opening>> known = new TreeMap<>();

    /**
     * @param declared the port of each node for clients
     */
    PortMap(Map<String, Integer> declared) {
        this.declared = declared;
        declared.keySet().forEach(node -> known.put(node, new LinkedHashMap<>()));
    }

    /** Returns whether one of these ports is new. */
    boolean add(String node, Collection<OpenPort> ports, long nowNanos) {
        var opening = new Opening(nowNanos, fixedCount(node));
        int before = openings(node).size();
        ports.forEach(open -> openings(node).putIfAbsent(open, opening));
        return openings(node).size() > before;
    }

    /** Returns none for a host that is not a node. */
    Set<OpenPort> portsOf(String node) {
        return known.getOrDefault(node, Map.of()).keySet();
    }

    private Map<OpenPort, Opening> openings(String node) {
        return Objects.requireNonNull(known.get(node));
    }

    private long fixedCount(String node) {
        return portsOf(node).stream().filter(OpenPort::isFixed).count();
    }

    private boolean isDeclared(String node, OpenPort open) {
        return Objects.equals(declared.get(node), open.port());
    }

    /**
     * @param caller "" for the clients
     */
    Route route(String caller, String owner, OpenPort open, long nowNanos) {
        if (caller.equals(owner) || isDeclared(caller, open) || !isOnlyAt(owner, open)) {
            return Route.OWN;
        }
        Opening opening = Objects.requireNonNull(openings(owner).get(open));
        boolean isBehind =
                known.containsKey(caller)
                        && portsOf(caller).stream().noneMatch(own -> isDeclared(caller, own))
                        && fixedCount(caller) <= opening.rank;
        boolean mayBeLocal = open.isFixed() && !isDeclared(owner, open);
        return isBehind && mayBeLocal && nowNanos - opening.nanos < HEAD_START_NANOS_MAX
                ? Route.UNDECIDED
                : Route.FORWARDED;
    }

    /** Returns how many routes are undecided. Without a new port, that number only falls. */
    long undecidedCount(long nowNanos) {
        List<Route> all = new ArrayList<>();
        for (String caller : known.keySet()) {
            for (String owner : known.keySet()) {
                portsOf(owner).forEach(open -> all.add(route(caller, owner, open, nowNanos)));
            }
        }
        return all.stream().filter(Route.UNDECIDED::equals).count();
    }

    /** A port that several nodes have, such as one for debugging, is each node's own. */
    private boolean isOnlyAt(String node, OpenPort open) {
        return (open.isLoopback() || open.address().equals(OpenPort.ANY))
                && known.keySet().stream()
                        .filter(other -> !other.equals(node))
                        .flatMap(other -> portsOf(other).stream())
                        .noneMatch(open::overlaps);
    }
}
