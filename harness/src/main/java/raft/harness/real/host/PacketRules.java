package raft.harness.real.host;

import raft.harness.faults.FaultAction;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Builds the shell commands that {@link PacketQueues} runs in a host, and parses their output. The
 * commands set two kinds of iptables rules. The first kind sends packets to queues, where a helper
 * program ({@code harness/native/packets.c}) delays, duplicates or corrupts them. The second kind
 * counts arriving probes, which are test packets that measure a link.
 *
 * <p>As in {@link CutRules}, all rules are in chains of our own. Arrivals are counted before any
 * filter, so a link can be measured even if another fault cuts it.
 */
public final class PacketRules {
    static final String PROGRAM = "\"${RAFT_PACKETS:-/opt/faults/lib/packets}\"";

    /** Port for probes. {@link CutRules} counts its own probes on another port. */
    static final int PROBE_PORT = 7098;

    private static final String SENDING = "RAFTQUEUE";
    private static final String ARRIVED = "RAFTARRIVED";

    /**
     * Mark of duplicated packets, the same as in packets.c. Marked packets do not enter a queue
     * again.
     */
    private static final String MARK = "0x7af7";

    private static final String STATISTICS = "${RAFT_SCRATCH:-/run}/packets.statistics";
    private static final String PROCESS = "${RAFT_SCRATCH:-/run}/packets.pid";
    private static final String WORDS = "${RAFT_SCRATCH:-/run}/packets.log";

    private static final Pattern LINE =
            Pattern.compile(
                    "queue (\\d+) seen (\\d+) held (\\d+) doubled (\\d+) corrupted (\\d+) least"
                            + " (\\d+) most (\\d+) all (\\d+)");
    private static final Pattern COUNTED =
            Pattern.compile(
                    "^\\[(\\d+):\\d+\\] -A "
                            + ARRIVED
                            + " .*--comment \"?arrived:([A-Za-z0-9_.-]+)\"?.*");

    private PacketRules() {}

    /**
     * Statistics of one queue since the helper program started.
     *
     * @param allMicros total time for which packets were held
     * @param held number of packets that were delayed
     */
    record Statistics(
            long seen,
            long held,
            long doubled,
            long corrupted,
            long leastMicros,
            long mostMicros,
            long allMicros) {
        static final Statistics NONE = new Statistics(0, 0, 0, 0, 0, 0, 0);
    }

    /** Returns what one fault does to packets, in the syntax of packets.c. */
    static String stage(FaultAction.Packets packets) {
        return switch (packets) {
            case FaultAction.ConnectionReset _ ->
                    throw new IllegalArgumentException(FaultAction.ConnectionReset.NEEDS_RELAY);
            case FaultAction.PacketHold _ ->
                    throw new IllegalArgumentException(FaultAction.PacketHold.ONLY_PROGRAMS);
            case FaultAction.PacketDelay(var links, int delay, int jitter) ->
                    "delay:" + delay + ":" + jitter;
            case FaultAction.PacketReordering(var links, int percent, int delay) ->
                    "reorder:" + percent + ":" + delay;
            case FaultAction.PacketDuplication(var links, int percent) -> "duplicate:" + percent;
            case FaultAction.PacketCorruption(var links, int percent) -> "corrupt:" + percent;
            case FaultAction.PacketRate ignored -> throw noStage(packets);
            case FaultAction.PacketLoss ignored -> throw noStage(packets);
        };
    }

    private static IllegalStateException noStage(FaultAction.Packets packets) {
        return new IllegalStateException("this fault uses no queue: " + packets);
    }

    /**
     * Returns the rules that send packets to queues by their destination, as input for {@code
     * iptables-restore --noflush}. If no program listens to a queue, its packets pass.
     */
    static String sendingRules(Map<String, Integer> queueByAddress) {
        StringBuilder text = new StringBuilder(chain("filter", SENDING));
        text.append("-A " + SENDING + " -m mark --mark " + MARK + " -j RETURN\n");
        new TreeMap<>(queueByAddress)
                .forEach((address, queue) ->
                        text.append("-A " + SENDING + " -d ")
                                .append(address)
                                .append(" -j NFQUEUE --queue-num ")
                                .append(queue)
                                .append(" --queue-bypass\n"));
        return text.append("COMMIT\n").toString();
    }

    /** Returns the rules that count arriving probes. Loading them resets the counters to 0. */
    static String arrivalRules(SortedMap<String, String> peers) {
        StringBuilder text = new StringBuilder(chain("mangle", ARRIVED));
        peers.forEach((name, address) ->
                text.append("-A " + ARRIVED + " -s ")
                        .append(address)
                        .append(" -p udp -m udp --dport " + PROBE_PORT)
                        .append(" -m comment --comment arrived:")
                        .append(name)
                        .append('\n'));
        return text.append("COMMIT\n").toString();
    }

    private static String chain(String table, String name) {
        return "*" + table + "\n:" + name + " - [0:0]\n-F " + name + "\n";
    }

    static String applySending(String tool, String rules) {
        return apply(tool, rules, "-w", "OUTPUT -j " + SENDING);
    }

    static String applyArrivals(String tool, String rules) {
        return apply(tool, rules, "-w -t mangle", "PREROUTING -j " + ARRIVED);
    }

    private static String apply(String tool, String rules, String table, String hook) {
        return tool
                + "-restore -w --noflush <<'RULES'\n"
                + rules
                + "RULES\n"
                + "[ $? = 0 ] && { %1$s %2$s -C %3$s 2>/dev/null || %1$s %2$s -A %3$s; }"
                        .formatted(tool, table, hook);
    }

    static String removeSending(String tool) {
        return remove(tool, "-w", "OUTPUT", SENDING);
    }

    static String removeArrivals(String tool) {
        return remove(tool, "-w -t mangle", "PREROUTING", ARRIVED);
    }

    /**
     * Returns a command that removes a chain and the rules that jump to it. The command succeeds
     * even if neither exists.
     */
    private static String remove(String tool, String table, String from, String chain) {
        return ("while %1$s %2$s -D %3$s -j %4$s 2>/dev/null; do :; done;"
                        + " if %1$s %2$s -n -L %4$s >/dev/null 2>&1; then"
                        + " %1$s %2$s -F %4$s && %1$s %2$s -X %4$s; fi")
                .formatted(tool, table, from, chain);
    }

    /**
     * Returns a command that starts or restarts the helper program and waits up to 5 s for it to
     * listen.
     */
    static String startProgram(SortedMap<Integer, String> stagesByQueue) {
        String queues =
                stagesByQueue.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(" "));
        return stopProgram()
                + "; %1$s %2$s %5$s </dev/null >%4$s 2>&1 & echo $! >%3$s;"
                        .formatted(PROGRAM, STATISTICS, PROCESS, WORDS, queues)
                + " for ((i = 0; i < 500; i++)); do [ -s %1$s ] && break; sleep 0.01; done;"
                        .formatted(STATISTICS)
                + " [ -s %1$s ] || { cat %2$s; (exit 1); }".formatted(STATISTICS, WORDS);
    }

    /**
     * Returns a command that stops the helper program, which then releases all held packets. Run
     * the command in the shell that started the program, because a shell can wait only for its own
     * children.
     */
    static String stopProgram() {
        return "if [ -s %1$s ]; then kill $(cat %1$s) && wait $(cat %1$s); fi; rm -f %1$s %2$s"
                .formatted(PROCESS, STATISTICS);
    }

    static String readStatistics() {
        return "cat " + STATISTICS + " 2>/dev/null || true";
    }

    /** Reads the statistics by queue number. */
    static Map<Integer, Statistics> statistics(String file) {
        Map<Integer, Statistics> found = new TreeMap<>();
        Matcher line = LINE.matcher(file);
        while (line.find()) {
            found.put(
                    Integer.parseInt(line.group(1)),
                    new Statistics(
                            Long.parseLong(line.group(2)),
                            Long.parseLong(line.group(3)),
                            Long.parseLong(line.group(4)),
                            Long.parseLong(line.group(5)),
                            Long.parseLong(line.group(6)),
                            Long.parseLong(line.group(7)),
                            Long.parseLong(line.group(8))));
        }
        return found;
    }

    static String readArrivals(String tool) {
        return tool + "-save -c -t mangle | grep -e '-A " + ARRIVED + " ' || true";
    }

    /** Returns the number of arrived probes by the sender's name. */
    static Map<String, Long> arrivals(String saved) {
        Map<String, Long> arrived = new TreeMap<>();
        saved.lines()
                .map(COUNTED::matcher)
                .filter(Matcher::matches)
                .forEach(m -> arrived.put(m.group(2), Long.parseLong(m.group(1))));
        return arrived;
    }

    /**
     * Returns a command that checks whether the host supports packet queues. It leaves nothing
     * behind.
     */
    public static String trial() {
        return PROGRAM
                + " try && iptables -w -N RAFTTRY && iptables -w -A RAFTTRY -m mark --mark "
                + MARK
                + " -j RETURN && iptables -w -A RAFTTRY -j NFQUEUE --queue-num 1 --queue-bypass"
                + " && iptables -w -t mangle -L PREROUTING -n >/dev/null; s=$?;"
                + " iptables -w -F RAFTTRY; iptables -w -X RAFTTRY; (exit $s)";
    }
}
