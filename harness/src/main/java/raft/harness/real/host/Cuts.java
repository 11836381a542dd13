package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.faults.Link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;

/**
 * Cuts links between the nodes of one cluster, or makes links lose packets at random.
 *
 * <p>The firewall rules are always computed from all active faults: every change rewrites our whole
 * iptables chain in every host. If two cuts share a link, it stays closed until both are healed.
 * Use this class only from the thread for network faults (see {@link Lane}).
 */
final class Cuts {
    private static final long COMMAND_MILLIS = 10_000;

    /**
     * Maximum number of attempts to get a probe (a test packet) across every link. The first packet
     * may be delayed while the kernel looks up the neighbour's hardware address.
     */
    private static final int PROBE_ROUNDS = 10;

    private static final long PROBE_PAUSE_MILLIS = 30;

    /** Number of probes for random loss: enough to tell 5 % from none and 20 % from 40 %. */
    private static final int LOSS_PROBES = 300;

    private final SortedMap<String, NodeHost> hosts;
    private final EveryHost everyHost;
    private final Map<Long, Dropping> active = new TreeMap<>();

    /** The first error in {@link #flip}, by fault ID. */
    private final Map<Long, String> failedFlips = new TreeMap<>();

    /**
     * The packets that one fault drops.
     *
     * @param percent share of dropped packets; 100 for a cut
     */
    private record Dropping(List<Link> links, int percent) {}

    /** The address of each node, under the key "iptables" for IPv4 and "ip6tables" for IPv6. */
    private final SortedMap<String, SortedMap<String, String>> families = new TreeMap<>();

    Cuts(Collection<NodeHost> hosts, ExecutorService workers) {
        this.hosts = new TreeMap<>();
        this.everyHost = new EveryHost(hosts, workers);
        hosts.forEach(host -> this.hosts.put(host.node(), host));
        SortedMap<String, String> v4 = new TreeMap<>();
        hosts.forEach(host -> v4.put(host.node(), host.address()));
        families.put("iptables", v4);
    }

    /** Finds the hosts' global IPv6 addresses. Packets to them would bypass an IPv4 filter. */
    void findSecondFamily() throws IOException {
        SortedMap<String, String> v6 = new TreeMap<>();
        for (NodeHost host : hosts.values()) {
            String table =
                    host.shell()
                            .check("cat /proc/net/if_inet6 2>/dev/null || true", COMMAND_MILLIS);
            String address = globalV6(table);
            if (address != null) {
                v6.put(host.node(), address);
            }
        }
        if (v6.size() == hosts.size()) {
            families.put("ip6tables", v6);
        }
    }

    /**
     * Returns the first address with global scope (00) in /proc/net/if_inet6, or null if there is
     * none.
     */
    static @Nullable String globalV6(String table) {
        for (String line : table.lines().toList()) {
            String[] fields = line.trim().split("\\s+", -1);
            if (fields.length >= 6 && fields[3].equals("00") && fields[0].length() == 32) {
                return fields[0].replaceAll("(.{4})(?!$)", "$1:");
            }
        }
        return null;
    }

    FaultOutcome cut(long fault, List<Link> links) {
        active.put(fault, new Dropping(List.copyOf(links), 100));
        return applyAndProve("the cut");
    }

    FaultOutcome lose(long fault, List<Link> links, int percent) {
        active.put(fault, new Dropping(List.copyOf(links), percent));
        return applyAndProve("adding packet loss");
    }

    /** Cuts or opens the links, but sends no probes. Flapping links change too fast for a proof. */
    void flip(long fault, List<Link> links, boolean cut) {
        if (cut) {
            active.put(fault, new Dropping(List.copyOf(links), 100));
        } else {
            active.put(fault, new Dropping(List.of(), 100));
        }
        Set<Link> blocked = blockedLinks();
        Map<Link, Double> loss = loss();
        everyHost
                .failures(host -> apply(host, blocked, loss))
                .values()
                .forEach(failure -> failedFlips.putIfAbsent(fault, failure));
    }

    FaultOutcome heal(long fault) {
        Dropping dropping = active.remove(fault);
        if (dropping == null) {
            return Findings.of(Status.SKIPPED, "this fault has no cut left to heal");
        }
        FaultOutcome healed = applyAndProve("healing");
        String failure = failedFlips.remove(fault);
        return failure == null
                ? healed
                : Findings.of(
                        Status.INDETERMINATE,
                        "an attempt to cut or reopen the links failed: " + failure);
    }

    /** Removes all cuts and our chains. Returns one sentence for each problem. */
    List<String> removeAll() {
        active.clear();
        List<String> problems = new ArrayList<>();
        everyHost
                .failures(host -> {
                    for (String tool : families.keySet()) {
                        host.shell().check(CutRules.removeCommand(tool), COMMAND_MILLIS);
                    }
                })
                .forEach((node, failure) -> problems.add(failure));
        return problems;
    }

    private FaultOutcome applyAndProve(String what) {
        Set<Link> blocked = blockedLinks();
        Map<Link, Double> loss = loss();
        Map<String, String> failures = everyHost.failures(host -> apply(host, blocked, loss));
        if (!failures.isEmpty()) {
            return new FaultOutcome(Status.INDETERMINATE, List.copyOf(failures.values()));
        }
        try {
            FaultOutcome outcome = prove(what, blocked, loss);
            if (active.isEmpty() && outcome.status() == Status.INSTALLED) {
                // The proof needs the chain. Remove it afterwards, so that nothing stays behind.
                List<String> problems = removeAll();
                if (!problems.isEmpty()) {
                    return new FaultOutcome(Status.INDETERMINATE, problems);
                }
            }
            return outcome;
        } catch (IOException e) {
            return Findings.of(Status.INDETERMINATE, "the probes failed: " + e.getMessage());
        }
    }

    private Set<Link> blockedLinks() {
        Set<Link> blocked = new TreeSet<>();
        active.values().stream()
                .filter(dropping -> dropping.percent == 100)
                .forEach(dropping -> blocked.addAll(dropping.links));
        blocked.removeIf(link -> !hosts.containsKey(link.from()) || !hosts.containsKey(link.to()));
        return blocked;
    }

    /**
     * Returns the percentage of lost packets for each link that loses packets but is not cut. If
     * several faults affect a link, their losses are combined.
     */
    private Map<Link, Double> loss() {
        Map<Link, Double> kept = new TreeMap<>();
        for (Dropping dropping : active.values()) {
            for (Link link : dropping.links) {
                kept.merge(link, 1 - dropping.percent / 100.0, (a, b) -> a * b);
            }
        }
        Map<Link, Double> loss = new TreeMap<>();
        kept.forEach((link, share) -> {
            if (share > 0 && hosts.containsKey(link.from()) && hosts.containsKey(link.to())) {
                loss.put(link, 100 * (1 - share));
            }
        });
        return loss;
    }

    private void apply(NodeHost receiver, Set<Link> blocked, Map<Link, Double> loss)
            throws IOException {
        Set<String> sources =
                blocked.stream()
                        .filter(link -> link.to().equals(receiver.node()))
                        .map(Link::from)
                        .collect(Collectors.toSet());
        Map<String, Double> lossBySource = new TreeMap<>();
        loss.forEach((link, percent) -> {
            if (link.to().equals(receiver.node())) {
                lossBySource.put(link.from(), percent);
            }
        });
        for (Map.Entry<String, SortedMap<String, String>> family : families.entrySet()) {
            String rules =
                    CutRules.restoreInput(
                            peersOf(receiver, family.getValue()), sources, lossBySource);
            receiver.shell().check(CutRules.applyCommand(family.getKey(), rules), COMMAND_MILLIS);
        }
    }

    private static SortedMap<String, String> peersOf(NodeHost host, SortedMap<String, String> all) {
        SortedMap<String, String> peers = new TreeMap<>(all);
        peers.remove(host.node());
        return peers;
    }

    /**
     * Proves the state of all links with probes. It tests every directed pair of nodes, because a
     * filter that cuts too much is as wrong as one that cuts too little. The firewall rules count
     * the probes. The counts start at 0, because the rules were just rewritten.
     */
    private FaultOutcome prove(String what, Set<Link> blocked, Map<Link, Double> loss)
            throws IOException {
        List<String> evidence = new ArrayList<>();
        boolean asExpected = true;
        for (String tool : families.keySet()) {
            Map<Link, CutRules.Count> counts = probe(tool, probeCount(loss.values()));
            TreeSet<Link> dropped = new TreeSet<>();
            TreeSet<Link> open = new TreeSet<>();
            TreeSet<Link> lost = new TreeSet<>();
            counts.forEach((link, count) ->
                    (count.arrived() == 0 ? lost : count.passed() == 0 ? dropped : open).add(link));
            asExpected &= lost.isEmpty() && dropped.equals(blocked);
            String family = tool.equals("iptables") ? "IPv4" : "IPv6";
            evidence.add(
                    "links where the firewall dropped " + family + " probes: " + names(dropped));
            evidence.add("links where " + family + " probes passed the firewall: " + names(open));
            for (Map.Entry<Link, Double> wanted : loss.entrySet()) {
                CutRules.Count count = counts.get(wanted.getKey());
                double percent =
                        count == null || count.arrived() == 0
                                ? -1
                                : 100.0 * (count.arrived() - count.passed()) / count.arrived();
                asExpected &= isAbout(percent, wanted.getValue(), count);
                evidence.add(
                        String.format(
                                "%s probes on %s: %.1f %% lost, expected %.1f %%",
                                family, wanted.getKey(), percent, wanted.getValue()));
            }
            if (!lost.isEmpty()) {
                evidence.add(family + " probes never arrived on " + names(lost));
            }
            if (!dropped.equals(blocked)) {
                evidence.add("links that should be blocked after " + what + ": " + names(blocked));
            }
        }
        return new FaultOutcome(asExpected ? Status.INSTALLED : Status.INDETERMINATE, evidence);
    }

    /**
     * Returns how many probes each link gets. A loss near 0 or 100 % needs more, so that some are
     * lost and some pass.
     */
    private static int probeCount(Collection<Double> lossPercents) {
        if (lossPercents.isEmpty()) {
            return 1;
        }
        boolean extreme = lossPercents.stream().anyMatch(percent -> percent < 5 || percent > 95);
        return extreme ? 5 * LOSS_PROBES : LOSS_PROBES;
    }

    /**
     * Whether the loss is above 0 and close to the expected value: within four standard deviations
     * plus one percentage point.
     */
    private static boolean isAbout(
            double percent, double wantedPercent, CutRules.@Nullable Count count) {
        if (count == null || percent <= 0) {
            return false;
        }
        double share = wantedPercent / 100;
        double deviation = 100 * Math.sqrt(share * (1 - share) / count.arrived());
        return Math.abs(percent - wantedPercent) <= 4 * deviation + 1;
    }

    private Map<Link, CutRules.Count> probe(String tool, int each) throws IOException {
        SortedMap<String, String> addresses = families.get(tool);
        if (addresses == null) {
            throw new IllegalStateException("no addresses for " + tool);
        }
        Map<Link, CutRules.Count> counts = new HashMap<>();
        for (int round = 0; round < PROBE_ROUNDS; round++) {
            everyHost.check(host ->
                    host.shell()
                            .check(
                                    CutRules.probeCommand(
                                            peersOf(host, addresses).values(),
                                            CutRules.PROBE_PORT,
                                            each),
                                    COMMAND_MILLIS));
            for (int look = 0; look < 2; look++) {
                counts = readCounts(tool);
                if (counts.size() == addresses.size() * (addresses.size() - 1)
                        && counts.values().stream().allMatch(c -> c.arrived() > 0)) {
                    return counts;
                }
                pause();
            }
        }
        return counts;
    }

    private Map<Link, CutRules.Count> readCounts(String tool) throws IOException {
        Map<Link, CutRules.Count> counts = new ConcurrentHashMap<>();
        everyHost.check(host -> {
            String saved = host.shell().check(CutRules.countsCommand(tool), COMMAND_MILLIS);
            CutRules.counts(saved)
                    .forEach((from, count) -> counts.put(new Link(from, host.node()), count));
        });
        return counts;
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(PROBE_PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while probing", e);
        }
    }

    private static String names(Set<Link> links) {
        return links.isEmpty()
                ? "none"
                : links.stream().map(Link::toString).collect(Collectors.joining(", "));
    }
}
