package raft.harness.real.host;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultAction.Packets;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.faults.Link;
import raft.harness.real.host.PacketRules.Statistics;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Delays, duplicates, reorders or corrupts packets that leave a host. iptables hands the packets to
 * a small program in the host (harness/native/packets.c), which decides when and how they continue.
 * This replaces the kernel's netem, which many kernels lack.
 *
 * <p>As in {@link Cuts}, the iptables rules are computed from all active faults. If several faults
 * affect a link, each packet passes through all of them. Each fault can be healed alone. Use this
 * class only from the thread ({@link Lane}) that runs the network faults.
 */
final class PacketQueues {
    static final String NO_QUEUE =
            "not supported by this kernel or the pods' image (no NFQUEUE; try 'modprobe"
                    + " nfnetlink_queue xt_NFQUEUE')";

    private static final long COMMAND_MILLIS = 20_000;
    private static final int PROBES_MIN = 50;
    private static final int PROBES_MAX = 2_500;

    /** How long the lab looks for probes that must not arrive yet. */
    private static final int SILENCE_MILLIS = 1_000;

    /** Extra time that a busy machine may need until all packets are counted. */
    private static final int SLACK_MILLIS = 3_000;

    private static final long LOOK_EVERY_MILLIS = 40;

    private final SortedMap<String, NodeHost> hosts = new TreeMap<>();
    private final EveryHost everyHost;
    private final SortedMap<Long, Packets> active = new TreeMap<>();

    /**
     * The faults that packets.c now applies in each node's host, by queue number. Each receiver has
     * its own queue. The faults are stored in the format of {@link PacketRules#stage}.
     */
    private final Map<String, SortedMap<Integer, String>> running = new ConcurrentHashMap<>();

    PacketQueues(Collection<NodeHost> hosts, ExecutorService workers) {
        hosts.forEach(host -> this.hosts.put(host.node(), host));
        this.everyHost = new EveryHost(hosts, workers);
    }

    static boolean isPossible(Shell shell) throws IOException {
        return shell.run(PacketRules.trial(), COMMAND_MILLIS).ok();
    }

    FaultOutcome treat(long fault, Packets packets) {
        active.put(fault, packets);
        try {
            applyAll();
            return prove(packets);
        } catch (IOException e) {
            return Findings.of(Status.INDETERMINATE, String.valueOf(e.getMessage()));
        }
    }

    FaultOutcome heal(long fault) {
        Packets packets = active.remove(fault);
        if (packets == null) {
            return Findings.of(Status.SKIPPED, "nothing of this fault is left to heal");
        }
        try {
            applyAll();
            FaultOutcome outcome = proveGone(packets);
            if (active.isEmpty()) {
                everyHost.check(this::remove);
            }
            return outcome;
        } catch (IOException e) {
            return Findings.of(Status.INDETERMINATE, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Removes the rules and stops packets.c in every host. Returns one sentence for each problem.
     */
    List<String> removeAll() {
        active.clear();
        return List.copyOf(everyHost.failures(this::remove).values());
    }

    private void remove(NodeHost host) throws IOException {
        // Remove the rules first, so that no packet goes to a program that is ending.
        for (String tool : tools(host)) {
            host.shell().check(PacketRules.removeSending(tool), COMMAND_MILLIS);
            host.shell().check(PacketRules.removeArrivals(tool), COMMAND_MILLIS);
        }
        host.shell().check(PacketRules.stopProgram(), COMMAND_MILLIS);
        running.remove(host.node());
    }

    // ---- Applying the active faults ----

    private void applyAll() throws IOException {
        everyHost.check(this::apply);
        // Reset the arrival counters last. A change of the faults stops or restarts packets.c.
        // The program then releases the packets that it holds, and those must not count.
        everyHost.check(this::countArrivals);
    }

    private void apply(NodeHost sender) throws IOException {
        SortedMap<Integer, String> wanted = stages(sender.node());
        if (wanted.equals(running.getOrDefault(sender.node(), new TreeMap<>()))) {
            return;
        }
        // First forget which faults the host applied: if a command fails, the host's state is
        // unknown.
        running.remove(sender.node());
        if (wanted.isEmpty()) {
            for (String tool : tools(sender)) {
                sender.shell().check(PacketRules.removeSending(tool), COMMAND_MILLIS);
            }
            sender.shell().check(PacketRules.stopProgram(), COMMAND_MILLIS);
            return;
        }
        sender.shell().check(PacketRules.startProgram(wanted), COMMAND_MILLIS);
        for (String tool : tools(sender)) {
            Map<String, Integer> queues = new TreeMap<>();
            for (NodeHost receiver : hosts.values()) {
                int queue = queue(receiver.node());
                if (wanted.containsKey(queue)) {
                    queues.put(address(receiver, tool), queue);
                }
            }
            String rules = PacketRules.sendingRules(queues);
            sender.shell().check(PacketRules.applySending(tool, rules), COMMAND_MILLIS);
        }
        running.put(sender.node(), wanted);
    }

    private void countArrivals(NodeHost receiver) throws IOException {
        for (String tool : tools(receiver)) {
            SortedMap<String, String> peers = new TreeMap<>();
            for (NodeHost peer : hosts.values()) {
                if (!peer.node().equals(receiver.node())) {
                    peers.put(peer.node(), address(peer, tool));
                }
            }
            String rules = PacketRules.arrivalRules(peers);
            receiver.shell().check(PacketRules.applyArrivals(tool, rules), COMMAND_MILLIS);
        }
    }

    private SortedMap<Integer, String> stages(String sender) {
        SortedMap<Integer, String> stages = new TreeMap<>();
        for (String receiver : hosts.keySet()) {
            String words =
                    on(new Link(sender, receiver)).stream()
                            .map(PacketRules::stage)
                            .collect(Collectors.joining(","));
            if (!words.isEmpty()) {
                stages.put(queue(receiver), words);
            }
        }
        return stages;
    }

    private List<Packets> on(Link link) {
        return active.values().stream().filter(packets -> packets.links().contains(link)).toList();
    }

    /** Returns the queue number for packets to this receiver. It is the same in every host. */
    private int queue(String receiver) {
        return 1 + hosts.headMap(receiver).size();
    }

    private static List<String> tools(NodeHost host) {
        return host.address6().isEmpty() ? List.of("iptables") : List.of("iptables", "ip6tables");
    }

    private static String address(NodeHost host, String tool) {
        return tool.equals("iptables") ? host.address() : host.address6();
    }

    // ---- Proofs ----

    private FaultOutcome prove(Packets packets) throws IOException {
        List<Link> links = between(packets);
        List<FaultOutcome> outcomes = new ArrayList<>();
        for (String tool : tools(host(hosts.firstKey()))) {
            Map<Link, PacketProbes> seen =
                    probe(tool, links, probes(packets), heldMillisMax(links));
            seen.forEach((link, there) ->
                    outcomes.add(
                            Findings.of(
                                    there.show(packets, on(link).size() == 1)
                                            ? Status.INSTALLED
                                            : Status.INDETERMINATE,
                                    (tool.equals("iptables") ? "IPv4" : "IPv6")
                                            + " probes on "
                                            + link
                                            + ": "
                                            + there.words(packets))));
        }
        return Findings.all(outcomes);
    }

    private List<Link> between(Packets packets) {
        return packets.links().stream()
                .filter(link -> hosts.containsKey(link.from()) && hosts.containsKey(link.to()))
                .toList();
    }

    /**
     * Returns the number of probes. It is large enough that even a fault with a small percentage
     * almost certainly affects some of them.
     */
    private static int probes(Packets packets) {
        int percent = percent(packets);
        return Math.clamp(2_500 / percent, PROBES_MIN, PROBES_MAX);
    }

    private static int percent(Packets packets) {
        return switch (packets) {
            case FaultAction.ConnectionReset _ ->
                    throw new IllegalArgumentException(FaultAction.ConnectionReset.NEEDS_RELAY);
            case FaultAction.PacketHold _ ->
                    throw new IllegalArgumentException(FaultAction.PacketHold.ONLY_PROGRAMS);
            case FaultAction.PacketReordering reordering -> reordering.percent();
            case FaultAction.PacketDuplication duplication -> duplication.percent();
            case FaultAction.PacketCorruption corruption -> corruption.percent();
            case FaultAction.PacketDelay ignored -> 100;
            case FaultAction.PacketRate ignored -> 100;
            case FaultAction.PacketLoss ignored -> 100;
        };
    }

    private int heldMillisMax(List<Link> links) {
        return links.stream()
                .mapToInt(link ->
                        on(link).stream()
                                .mapToInt(packets ->
                                        switch (packets) {
                                            case FaultAction.PacketDelay delay ->
                                                    delay.delayMillis() + delay.jitterMillis();
                                            case FaultAction.PacketReordering reordering ->
                                                    reordering.delayMillis();
                                            default -> 0;
                                        })
                                .sum())
                .max()
                .orElse(0);
    }

    /**
     * Proves that packets on the fault's links no longer enter a queue. Links that other faults
     * still affect are skipped.
     */
    private FaultOutcome proveGone(Packets packets) throws IOException {
        List<String> evidence = new ArrayList<>();
        List<Link> links = between(packets);
        boolean gone = true;
        for (String tool : tools(host(hosts.firstKey()))) {
            List<Link> free = links.stream().filter(link -> on(link).isEmpty()).toList();
            Map<Link, PacketProbes> seen = probe(tool, free, PROBES_MIN, 0);
            String family = tool.equals("iptables") ? "IPv4" : "IPv6";
            for (Link link : links) {
                PacketProbes there = seen.get(link);
                if (there == null) {
                    evidence.add(link + " is still affected by another fault");
                    continue;
                }
                gone &= there.seen() == 0 && there.arrived() > 0 && there.arrived() <= there.sent();
                evidence.add(
                        String.format(
                                Locale.ROOT,
                                "%s probes on %s: %d sent, %d arrived, %d entered a queue",
                                family,
                                link,
                                there.sent(),
                                there.arrived(),
                                there.seen()));
            }
        }
        return new FaultOutcome(gone ? Status.INSTALLED : Status.INDETERMINATE, evidence);
    }

    /**
     * Sends {@code count} datagrams over each link and waits until they have arrived, or until a
     * timeout.
     *
     * @param heldMillis how long the faults may hold a packet
     */
    private Map<Link, PacketProbes> probe(String tool, List<Link> links, int count, int heldMillis)
            throws IOException {
        Map<Link, Statistics> before = statistics(links);
        everyHost.check(host -> {
            List<String> targets =
                    links.stream()
                            .filter(link -> link.from().equals(host.node()))
                            .map(link -> address(host(link.to()), tool))
                            .toList();
            if (!targets.isEmpty()) {
                host.shell()
                        .check(
                                CutRules.probeCommand(targets, PacketRules.PROBE_PORT, count),
                                COMMAND_MILLIS);
            }
        });
        boolean waits = heldMillis <= PacketProbes.WAIT_MILLIS_MAX;
        long deadline =
                System.nanoTime()
                        + TimeUnit.MILLISECONDS.toNanos(
                                waits ? heldMillis + SLACK_MILLIS : SILENCE_MILLIS);
        Map<Link, Long> arrived = arrivals(tool, links);
        while (System.nanoTime() - deadline < 0
                && !(waits && arrived.values().stream().allMatch(number -> number >= count))) {
            pause();
            arrived = arrivals(tool, links);
        }
        // packets.c writes its statistics with a short delay.
        pause();
        Map<Link, Statistics> after = statistics(links);
        Map<Link, PacketProbes> seen = new TreeMap<>();
        for (Link link : links) {
            seen.put(
                    link,
                    new PacketProbes(
                            count,
                            arrived.getOrDefault(link, 0L),
                            before.getOrDefault(link, Statistics.NONE),
                            after.getOrDefault(link, Statistics.NONE)));
        }
        return seen;
    }

    private Map<Link, Statistics> statistics(List<Link> links) throws IOException {
        Map<Link, Statistics> found = new ConcurrentHashMap<>();
        everyHost.check(host -> {
            String file = host.shell().check(PacketRules.readStatistics(), COMMAND_MILLIS);
            Map<Integer, Statistics> byQueue = PacketRules.statistics(file);
            for (Link link : links) {
                Statistics there = byQueue.get(queue(link.to()));
                if (link.from().equals(host.node()) && there != null) {
                    found.put(link, there);
                }
            }
        });
        return found;
    }

    private Map<Link, Long> arrivals(String tool, List<Link> links) throws IOException {
        Map<Link, Long> found = new ConcurrentHashMap<>();
        everyHost.check(host -> {
            String saved = host.shell().check(PacketRules.readArrivals(tool), COMMAND_MILLIS);
            Map<String, Long> bySender = PacketRules.arrivals(saved);
            for (Link link : links) {
                if (link.to().equals(host.node())) {
                    found.put(link, bySender.getOrDefault(link.from(), 0L));
                }
            }
        });
        return found;
    }

    private NodeHost host(String node) {
        NodeHost host = hosts.get(node);
        if (host == null) {
            throw new IllegalStateException("no host for " + node);
        }
        return host;
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(LOOK_EVERY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while probing", e);
        }
    }
}
