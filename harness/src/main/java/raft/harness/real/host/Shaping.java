package raft.harness.real.host;

import raft.harness.faults.FaultAction;
import raft.harness.faults.FaultOutcome;
import raft.harness.faults.FaultOutcome.Status;
import raft.harness.faults.Findings;
import raft.harness.faults.Link;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the bandwidth of packets that leave a host, with the kernel's htb queue. Each limited link
 * has its own class in the queue, so other links and clients are not slowed down. As in {@link
 * Cuts}, each change rebuilds a host's rules from all active faults. Call the instance methods only
 * from the thread for network faults (see {@link Lane}).
 */
final class Shaping {
    static final String NO_HTB =
            "not supported by this kernel (no sch_htb or cls_u32; modprobe sch_htb cls_u32)";

    private static final long COMMAND_MILLIS = 10_000;
    private static final String DEVICE = "eth0";

    /** How long to measure the bandwidth. */
    private static final long MEASURE_MILLIS = 400;

    private static final String SHOW_CLASSES = "tc -s class show dev " + DEVICE;
    private static final Pattern CLASS =
            Pattern.compile(
                    "class htb 1:([0-9a-f]+) .*?\\n\\s*Sent (\\d+) bytes.*?backlog \\S+ (\\d+)p",
                    Pattern.DOTALL);

    private final SortedMap<String, NodeHost> hosts = new TreeMap<>();
    private final Map<Long, FaultAction.PacketRate> active = new TreeMap<>();
    private final EveryHost everyHost;

    Shaping(Iterable<NodeHost> hosts, ExecutorService workers) {
        this.everyHost = new EveryHost(hosts, workers);
        hosts.forEach(host -> this.hosts.put(host.node(), host));
    }

    /**
     * Checks whether the kernel can limit bandwidth, by trying it in a host's own network. Leaves
     * nothing behind.
     */
    static boolean isPossible(Shell shell) throws IOException {
        return shell.run(
                        "tc qdisc add dev lo root handle 1: htb default 1 && tc class add"
                                + " dev lo parent 1: classid 1:10 htb rate 1mbit && tc filter"
                                + " add dev lo parent 1: protocol ip prio 1 u32 match ip dst"
                                + " 127.0.0.9/32 flowid 1:10; s=$?; tc qdisc del dev lo root;"
                                + " (exit $s)",
                        COMMAND_MILLIS)
                .ok();
    }

    FaultOutcome limit(long fault, FaultAction.PacketRate rate) {
        active.put(fault, rate);
        try {
            applyAll();
            return prove(rate);
        } catch (IOException e) {
            return Findings.of(Status.INDETERMINATE, String.valueOf(e.getMessage()));
        }
    }

    FaultOutcome heal(long fault) {
        if (active.remove(fault) == null) {
            return Findings.of(Status.SKIPPED, "nothing of this fault is left to heal");
        }
        try {
            applyAll();
            List<String> evidence = new ArrayList<>();
            for (NodeHost host : hosts.values()) {
                String queue = host.shell().check("tc qdisc show dev " + DEVICE, COMMAND_MILLIS);
                boolean shaped = queue.contains("htb");
                boolean wanted = isShaped(host.node());
                if (shaped != wanted) {
                    return Findings.of(
                            Status.INDETERMINATE,
                            host.node()
                                    + " has an unexpected queue after healing: "
                                    + queue.strip());
                }
                evidence.add(
                        host.node()
                                + (wanted
                                        ? " still has a bandwidth limit from another fault"
                                        : " has no bandwidth limit"));
            }
            return new FaultOutcome(Status.INSTALLED, evidence);
        } catch (IOException e) {
            return Findings.of(Status.INDETERMINATE, String.valueOf(e.getMessage()));
        }
    }

    void removeAll() {
        active.clear();
        for (NodeHost host : hosts.values()) {
            try {
                apply(host);
            } catch (IOException e) {
                // The host is gone, and its queues with it.
                assert e.getMessage() != null;
            }
        }
    }

    private boolean isShaped(String sender) {
        return active.values().stream()
                .flatMap(rate -> rate.links().stream())
                .anyMatch(link -> link.from().equals(sender));
    }

    private void applyAll() throws IOException {
        everyHost.check(this::apply);
    }

    private void apply(NodeHost sender) throws IOException {
        StringBuilder script =
                new StringBuilder("tc qdisc del dev " + DEVICE + " root 2>/dev/null; true");
        if (isShaped(sender.node())) {
            script.append(" && tc qdisc add dev " + DEVICE + " root handle 1: htb default 0");
            int number = 0x10;
            for (NodeHost receiver : hosts.values()) {
                if (!receiver.node().equals(sender.node())) {
                    branch(script, new Link(sender.node(), receiver.node()), number);
                }
                number++;
            }
        }
        sender.shell().check(script.toString(), COMMAND_MILLIS);
    }

    /** If the link is limited, adds an htb class and the filters that send its packets there. */
    private void branch(StringBuilder script, Link link, int number) {
        int kbitPerSecond = rateOn(link);
        if (kbitPerSecond == 0) {
            return;
        }
        String id = "1:" + Integer.toHexString(number);
        script.append(" && tc class add dev ")
                .append(DEVICE)
                .append(" parent 1: classid ")
                .append(id)
                .append(" htb quantum 1600 rate ")
                .append(kbitPerSecond)
                .append("kbit");
        NodeHost receiver = hosts.get(link.to());
        if (receiver == null) {
            throw new IllegalStateException("no host for " + link);
        }
        filter(script, "ip", "ip", receiver.address() + "/32", id, 1);
        if (!receiver.address6().isEmpty()) {
            filter(script, "ipv6", "ip6", receiver.address6() + "/128", id, 2);
        }
    }

    private static void filter(
            StringBuilder script,
            String protocol,
            String match,
            String address,
            String id,
            int priority) {
        script.append(" && tc filter add dev ")
                .append(DEVICE)
                .append(" parent 1: protocol ")
                .append(protocol)
                .append(" prio ")
                .append(priority)
                .append(" u32 match ")
                .append(match)
                .append(" dst ")
                .append(address)
                .append(" flowid ")
                .append(id);
    }

    /** Returns the lowest limit of all faults on this link, or 0 if there is none. */
    private int rateOn(Link link) {
        return active.values().stream()
                .filter(rate -> rate.links().contains(link))
                .mapToInt(FaultAction.PacketRate::kbitPerSecond)
                .min()
                .orElse(0);
    }

    /** Measures all links at once. Each takes half a second, and other faults wait meanwhile. */
    private FaultOutcome prove(FaultAction.PacketRate rate) throws IOException {
        Map<Link, FaultOutcome> found = new ConcurrentHashMap<>();
        everyHost.check(sender -> found.putAll(measure(sender, rate)));
        return found.isEmpty()
                ? Findings.of(Status.INDETERMINATE, "there is no link to limit")
                : Findings.all(
                        rate.links().stream().filter(found::containsKey).map(found::get).toList());
    }

    /** Sends more than the limit allows on each limited link of one host. */
    private Map<Link, FaultOutcome> measure(NodeHost sender, FaultAction.PacketRate rate)
            throws IOException {
        List<NodeHost> receivers =
                hosts.values().stream()
                        .filter(one -> rate.links().contains(new Link(sender.node(), one.node())))
                        .toList();
        if (receivers.isEmpty()) {
            return new HashMap<>();
        }
        int kbit = rate.kbitPerSecond();
        long packets = (kbit * 125L * MEASURE_MILLIS / 1000 + 20_000) / 1_000 + 1;

        long begin = System.nanoTime();
        String before = sender.shell().check(SHOW_CLASSES, COMMAND_MILLIS);
        sender.shell().check(flood(packets, receivers), COMMAND_MILLIS);
        String after = sender.shell().check(SHOW_CLASSES, COMMAND_MILLIS);
        double seconds = (System.nanoTime() - begin) / 1e9;
        // The probes that still wait would block the links for seconds.
        apply(sender);

        Map<Link, FaultOutcome> found = new HashMap<>();
        for (NodeHost receiver : receivers) {
            Link link = new Link(sender.node(), receiver.node());
            Counters now = counters(after, link);
            long passed = now.sentBytes - counters(before, link).sentBytes;
            double measuredKbit = passed * 8 / 1e3 / seconds;
            // htb lets a short burst exceed the limit. After a large packet of a node, it may pass
            // nothing for a while.
            boolean isLimited =
                    measuredKbit <= kbit * 1.15 + 64 && (passed > 0 || now.waitingPackets > 0);
            String words =
                    String.format(
                            Locale.ROOT,
                            "%s passed %d of %d bytes in %.2f s: %.0f kbit/s, expected %d",
                            link,
                            passed,
                            packets * 1_042,
                            seconds,
                            measuredKbit,
                            kbit);
            found.put(
                    link, Findings.of(isLimited ? Status.INSTALLED : Status.INDETERMINATE, words));
        }
        return found;
    }

    /** Returns a script that sends the probes, and waits for the measurement. */
    private static String flood(long packets, List<NodeHost> receivers) {
        String addresses = String.join(" ", receivers.stream().map(NodeHost::address).toList());
        return """
        x=$(head -c 1000 /dev/zero | tr '\\0' x)
        for ((i = 0; i < %s; i++)); do
          for to in %s; do echo -n $x >/dev/udp/$to/%s; done
        done
        sleep %s
        """
                .formatted(packets, addresses, CutRules.PROBE_PORT, MEASURE_MILLIS / 1e3);
    }

    private record Counters(long sentBytes, long waitingPackets) {}

    /**
     * @param shown the output of {@link #SHOW_CLASSES} on the link's sender
     */
    private Counters counters(String shown, Link link) throws IOException {
        int number = 0x10 + hosts.headMap(link.to()).size();
        Matcher matcher = CLASS.matcher(shown);
        while (matcher.find()) {
            if (Integer.parseInt(matcher.group(1), 16) == number) {
                return new Counters(
                        Long.parseLong(matcher.group(2)), Long.parseLong(matcher.group(3)));
            }
        }
        throw new IOException("there is no htb class for the link " + link);
    }
}
