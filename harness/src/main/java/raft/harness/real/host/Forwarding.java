package raft.harness.real.host;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;

/**
 * Lets nodes that expect each other on 127.0.0.1 run on separate hosts. It watches on which ports
 * each node listens, and forwards these ports from the loopback addresses of all other hosts. So
 * the packets cross real links, which faults can cut. The {@link PortMap} decides which ports.
 */
public final class Forwarding implements AutoCloseable {
    /**
     * The kernel settings that each host needs. Its few temporary ports would last for only 75 new
     * connections a second, unless those in TIME_WAIT may be used again.
     */
    public static final Map<String, String> SETTINGS =
            Map.of(
                    "net.ipv4.conf.all.route_localnet",
                    "1",
                    "net.ipv4.ip_local_port_range",
                    OpenPort.FIRST_TEMPORARY + " 65535",
                    "net.ipv4.tcp_tw_reuse",
                    "1");

    /**
     * The kernel would remember a datagram that was sent before its port is forwarded, and treat
     * all later ones alike.
     */
    private static final String UNTRACKED =
            """
            -A RAFTUDP -d 127.0.0.11 -j RETURN
            -A RAFTUDP -s 127.0.0.11 -j RETURN
            -A RAFTUDP -d 127.0.0.0/8 -p udp --dport 1:%s -j CT --notrack
            """
                    .formatted(OpenPort.FIRST_TEMPORARY - 1);

    /** The command for a host whose node starts before the forwarding does. */
    public static final String PREPARATION =
            "iptables-restore -w --noflush <<'RULES'\n*raw\n:RAFTUDP - [0:0]\n"
                    + UNTRACKED
                    + "-A OUTPUT -j RAFTUDP\nCOMMIT\nRULES";

    /** How nodes address each other. */
    public enum Mode {
        /**
         * As on one machine. A node then also sees 127.0.0.1 as the source of its peers' packets
         * and its clients' connections.
         */
        LOOPBACK,
        /** By the addresses of their hosts. */
        HOSTS
    }

    private static final long COMMAND_MILLIS = 10_000;
    private static final long EAGER_MILLIS = 20;
    private static final long CALM_MILLIS = 500;

    /**
     * The kernel walks a large table for each look, so each look without a change lengthens the
     * pause.
     */
    private static final long BACKOFF_MILLIS = 4;

    private final Hosts hosts;
    private final Mode mode;

    private final PortMap ports;
    private final Map<String, Set<OpenPort>> forwarded = new ConcurrentHashMap<>();
    private final Thread thread =
            Thread.ofPlatform().name("forwarding").daemon(true).unstarted(this::watch);
    private boolean hasChains;
    private volatile boolean closed;
    private volatile String problem = "";

    public Forwarding(Hosts hosts, Mode mode) {
        this.hosts = hosts;
        this.mode = mode;
        this.ports =
                new PortMap(
                        hosts.all().stream()
                                .collect(Collectors.toMap(NodeHost::node, NodeHost::port)));
        thread.start();
    }

    /** Returns whether a port of a node can be reached from the other hosts. */
    public boolean reaches(String node, int port) {
        return forwarded.getOrDefault(node, Set.of()).stream()
                .anyMatch(open -> open.port() == port);
    }

    boolean isReady() {
        return !forwarded.isEmpty();
    }

    /** Returns why ports could not be forwarded, or "". */
    public String problem() {
        return problem;
    }

    private void watch() {
        boolean due = true;
        long undecidedCount = 0;
        long pauseMillis = EAGER_MILLIS;
        while (!closed) {
            pauseMillis = Math.min(CALM_MILLIS, pauseMillis + BACKOFF_MILLIS);
            try {
                for (NodeHost host : hosts.all()) {
                    due |= ports.add(host.node(), host.openPorts(), System.nanoTime());
                }
                long nowNanos = System.nanoTime();
                if (due
                        || (undecidedCount > 0
                                && ports.undecidedCount(nowNanos) < undecidedCount)) {
                    apply(nowNanos);
                    undecidedCount = ports.undecidedCount(nowNanos);
                    due = false;
                    pauseMillis = EAGER_MILLIS;
                    problem = "";
                }
            } catch (IOException e) {
                problem = "the nodes' ports could not be forwarded: " + e.getMessage();
                pauseMillis = CALM_MILLIS;
            } catch (RejectedExecutionException e) {
                return; // The cluster was closed during this look.
            }
            try {
                Thread.sleep(forwarded.containsValue(Set.of()) ? EAGER_MILLIS : pauseMillis);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void apply(long nowNanos) throws IOException {
        Map<String, Set<OpenPort>> known =
                hosts.all().stream()
                        .map(NodeHost::node)
                        .collect(
                                Collectors.toMap(
                                        node -> node, node -> Set.copyOf(ports.portsOf(node))));
        if (hasNewUdpPort(known)) {
            // A host must know its own port before the first datagram comes. Otherwise its kernel
            // treats all later ones like that one, and the link stays dead.
            install(forwarded, nowNanos);
        }
        install(known, nowNanos);
        forwarded.putAll(known);
    }

    private boolean hasNewUdpPort(Map<String, Set<OpenPort>> known) {
        for (var node : known.entrySet()) {
            Set<OpenPort> old = forwarded.getOrDefault(node.getKey(), Set.of());
            if (node.getValue().stream()
                    .anyMatch(open -> open.protocol().equals("udp") && !old.contains(open))) {
                return true;
            }
        }
        return false;
    }

    /**
     * @param targets the ports of each node to which the other hosts send
     */
    private void install(Map<String, Set<OpenPort>> targets, long nowNanos) throws IOException {
        new EveryHost(hosts.all(), hosts.workers())
                .check(host ->
                        host.shell()
                                .check(
                                        command(host.node(), host.address(), targets, nowNanos),
                                        COMMAND_MILLIS));
        Hosts.Outside outside = hosts.outside();
        if (outside != null) {
            outside.shell()
                    .check(command("", outside.address(), targets, nowNanos), COMMAND_MILLIS);
        }
        hasChains = true;
    }

    /**
     * Returns the command that replaces the rules of one host. It leaves the rules of others, such
     * as Docker, alone.
     */
    private String command(
            String node, String address, Map<String, Set<OpenPort>> targets, long nowNanos) {
        StringBuilder nat =
                new StringBuilder(
"""
*nat
:RAFTIN - [0:0]
:RAFTOUT - [0:0]
:RAFTFROM - [0:0]
:RAFTSEEN - [0:0]
""");
        StringBuilder raw = new StringBuilder("*raw\n:RAFTUDP - [0:0]\n");
        for (OpenPort open : ports.portsOf(node)) {
            if (open.isLoopback()) {
                for (String chain : List.of("RAFTIN", "RAFTOUT")) {
                    nat.append(rule(chain, address, open))
                            .append(" -j DNAT --to-destination ")
                            .append(open.address())
                            .append('\n');
                }
            }
            raw.append(tracked(open));
        }
        for (NodeHost other : hosts.all()) {
            for (OpenPort open : targets.getOrDefault(other.node(), Set.of())) {
                PortMap.Route route = ports.route(node, other.node(), open, nowNanos);
                String loopback = open.isLoopback() ? open.address() : "127.0.0.0/8";
                if (route == PortMap.Route.FORWARDED) {
                    nat.append(rule("RAFTOUT", loopback, open))
                            .append(" -j DNAT --to-destination ")
                            .append(other.address())
                            .append('\n');
                    raw.append(tracked(open));
                } else if (route == PortMap.Route.UNDECIDED && open.protocol().equals("tcp")) {
                    // The kernel repeats the SYN after a second.
                    raw.append(rule("RAFTUDP", loopback, open)).append(" --syn -j DROP\n");
                }
            }
            if (mode == Mode.LOOPBACK && !node.isEmpty() && !other.node().equals(node)) {
                nat.append("-A RAFTSEEN -s ")
                        .append(other.address())
                        .append(" -j SNAT --to-source 127.0.0.1\n");
            }
        }
        Hosts.Outside clients = hosts.outside();
        if (mode == Mode.LOOPBACK && !node.isEmpty() && clients != null) {
            // Valkey and PostgreSQL refuse clients from other addresses by default.
            nat.append("-A RAFTSEEN -p tcp -s ")
                    .append(clients.address())
                    .append(" -j SNAT --to-source 127.0.0.1\n");
        }
        nat.append("-A RAFTFROM -s 127.0.0.0/8 ! -d 127.0.0.0/8 -j SNAT --to-source ")
                .append(address)
                .append('\n');
        raw.append(UNTRACKED);
        if (!hasChains) {
            nat.append(
"""
-A PREROUTING -j RAFTIN
-A OUTPUT -j RAFTOUT
-A POSTROUTING -j RAFTFROM
-A INPUT -j RAFTSEEN
""");
            raw.append("-A OUTPUT -j RAFTUDP\n");
        }
        return "iptables-restore -w --noflush <<'RULES'\n"
                + nat
                + "COMMIT\n"
                + raw
                + "COMMIT\nRULES";
    }

    private static String rule(String chain, String destination, OpenPort open) {
        return "-A "
                + chain
                + " -d "
                + destination
                + " -p "
                + open.protocol()
                + " --dport "
                + open.port();
    }

    private static String tracked(OpenPort open) {
        return open.protocol().equals("udp")
                ? "-A RAFTUDP -p udp --dport " + open.port() + " -j RETURN\n"
                : "";
    }

    @Override
    public void close() {
        closed = true;
    }
}
