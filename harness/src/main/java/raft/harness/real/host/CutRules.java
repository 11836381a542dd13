package raft.harness.real.host;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes and reads the iptables rules that filter one host's incoming packets.
 *
 * <p>All rules are in a chain of our own, so removing them cannot affect other rules. Peers send
 * test packets, called probes. The chain counts each peer's probes twice: when they arrive, and
 * again after the rules that drop packets. A probe that was counted only the first time was dropped
 * by the rule in between. This proves that the link is cut; the mere presence of a rule would not.
 */
public final class CutRules {
    public static final String CHAIN = "RAFTLAB";

    /** Probes are UDP datagrams to this port; no program listens there. */
    static final int PROBE_PORT = 7099;

    private static final Pattern COUNTED =
            Pattern.compile(
                    "^\\[(\\d+):\\d+\\] -A "
                            + CHAIN
                            + " .*--comment \"?(arrived|passed):([A-Za-z0-9_.-]+)\"?.*");

    private CutRules() {}

    /** Returns whether datagrams to a port are the lab's own. */
    public static boolean isProbePort(int port) {
        return port == PROBE_PORT || port == PacketRules.PROBE_PORT;
    }

    /** How many probes of one peer the receiver counted. */
    record Count(long arrived, long passed) {}

    /**
     * Returns the whole chain as input for {@code iptables-restore --noflush}. It replaces the
     * content of this chain and nothing else.
     *
     * @param peers address of every other host, by name
     * @param cutSources peers whose packets are all dropped
     * @param lossPercent percentage of packets to drop at random, by peer
     */
    static String restoreInput(
            SortedMap<String, String> peers,
            Set<String> cutSources,
            Map<String, Double> lossPercent) {
        StringBuilder text = new StringBuilder();
        text.append("*filter\n:").append(CHAIN).append(" - [0:0]\n-F ").append(CHAIN).append('\n');
        peers.forEach((name, address) -> text.append(probe(name, address, "arrived", "")));
        if (peers.values().stream().anyMatch(address -> address.indexOf(':') >= 0)) {
            // IPv6 neighbours find each other's MAC address with ICMPv6. (IPv4 uses ARP, which
            // these rules do not see.) Let these ICMPv6 packets pass. Otherwise a one-way cut
            // would block both directions.
            text.append(neighbourDiscovery(135)).append(neighbourDiscovery(136));
        }
        peers.forEach((name, address) -> {
            if (cutSources.contains(name)) {
                text.append("-A ")
                        .append(CHAIN)
                        .append(" -s ")
                        .append(address)
                        .append(" -m comment --comment cut:")
                        .append(name)
                        .append(" -j DROP\n");
            } else if (lossPercent.containsKey(name)) {
                text.append("-A ")
                        .append(CHAIN)
                        .append(" -s ")
                        .append(address)
                        .append(" -m statistic --mode random --probability ")
                        .append(
                                String.format(
                                        Locale.ROOT,
                                        "%.4f",
                                        lossPercent.getOrDefault(name, 0.0) / 100))
                        .append(" -m comment --comment loss:")
                        .append(name)
                        .append(" -j DROP\n");
            }
        });
        // Drop the probe after counting it. Otherwise the host would answer "unreachable", which
        // adds needless traffic.
        peers.forEach((name, address) -> text.append(probe(name, address, "passed", " -j DROP")));
        return text.append("COMMIT\n").toString();
    }

    private static String neighbourDiscovery(int type) {
        return "-A " + CHAIN + " -p ipv6-icmp -m icmp6 --icmpv6-type " + type + " -j RETURN\n";
    }

    private static String probe(String name, String address, String mark, String target) {
        return "-A "
                + CHAIN
                + " -s "
                + address
                + " -p udp -m udp --dport "
                + PROBE_PORT
                + " -m comment --comment "
                + mark
                + ":"
                + name
                + target
                + "\n";
    }

    /**
     * Returns the shell command that installs the chain. The jump to it is the first rule of INPUT,
     * so no other rule there can accept packets that must be dropped.
     *
     * @param tool "iptables" or "ip6tables"
     */
    static String applyCommand(String tool, String restoreInput) {
        return tool
                + "-restore -w --noflush <<'RULES'\n"
                + restoreInput
                + "RULES\n"
                + "[ $? = 0 ] && { [ \"$("
                + tool
                + " -w -S INPUT 1)\" = '-A INPUT -j "
                + CHAIN
                + "' ] || { "
                + unhook(tool)
                + " "
                + tool
                + " -w -I INPUT 1 -j "
                + CHAIN
                + "; }; }";
    }

    /**
     * Returns the shell command that removes the chain and the rule that jumps to it. It also
     * succeeds if neither exists.
     */
    static String removeCommand(String tool) {
        return unhook(tool)
                + " if "
                + tool
                + " -w -n -L "
                + CHAIN
                + " >/dev/null 2>&1; then "
                + tool
                + " -w -F "
                + CHAIN
                + " && "
                + tool
                + " -w -X "
                + CHAIN
                + "; fi";
    }

    private static String unhook(String tool) {
        return "while " + tool + " -w -D INPUT -j " + CHAIN + " 2>/dev/null; do :; done;";
    }

    /** Returns the command whose output {@link #counts} parses. */
    static String countsCommand(String tool) {
        return tool + "-save -c -t filter | grep -e '-A " + CHAIN + " ' || true";
    }

    /** Parses the output of iptables-save, and returns each sender's probe counts. */
    static Map<String, Count> counts(String saved) {
        Map<String, Long> arrived = new TreeMap<>();
        Map<String, Long> passed = new TreeMap<>();
        saved.lines()
                .map(COUNTED::matcher)
                .filter(Matcher::matches)
                .forEach(m ->
                        (m.group(2).equals("arrived") ? arrived : passed)
                                .put(m.group(3), Long.parseLong(m.group(1))));
        Map<String, Count> counts = new LinkedHashMap<>();
        arrived.forEach(
                (name, count) -> counts.put(name, new Count(count, passed.getOrDefault(name, 0L))));
        return counts;
    }

    /** Returns a command that sends {@code count} probes to each address. It needs only bash. */
    static String probeCommand(Iterable<String> addresses, int port, int count) {
        StringBuilder text = new StringBuilder();
        text.append("for ((i = 0; i < ").append(count).append("; i++)); do ");
        for (String address : addresses) {
            text.append("echo probe >/dev/udp/")
                    .append(address)
                    .append('/')
                    .append(port)
                    .append("; ");
        }
        return text.append("true; done").toString();
    }
}
