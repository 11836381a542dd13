package raft.harness.real.host;

import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The TCP ports on which a node listens. They show why a node cannot be reached.
 *
 * @param open ports that other machines can reach
 * @param loopback ports that only the node itself can reach
 */
public record Listeners(SortedSet<Integer> open, SortedSet<Integer> loopback) {
    private static final long COMMAND_MILLIS = 5_000;
    private static final String LISTENING = "0A";

    /** Docker's name server listens at 127.0.0.11 in every container. */
    private static final String NAME_SERVER = "0B00007F";

    private static final String LOOPBACK_6 = "0".repeat(24) + "01000000";

    /** Asks a host. If its shell does not work, no port is known. */
    public static Listeners of(NodeHost host) {
        try {
            return parse(
                    host.shell().run("cat /proc/net/tcp /proc/net/tcp6", COMMAND_MILLIS).output());
        } catch (IOException e) {
            return parse("");
        }
    }

    /** Reads /proc/net/tcp and tcp6. The kernel writes each four bytes of an address backwards. */
    static Listeners parse(String tables) {
        var found = new Listeners(new TreeSet<>(), new TreeSet<>());
        for (String line : tables.lines().toList()) {
            List<String> words = List.of(line.strip().split("[\\s:]+"));
            if (words.size() < 6
                    || !words.get(5).equals(LISTENING)
                    || words.get(1).equals(NAME_SERVER)) {
                continue;
            }
            String address = words.get(1);
            boolean local =
                    address.equals(LOOPBACK_6) || address.matches("(0{16}FFFF0000)?\\w{6}7F");
            (local ? found.loopback : found.open).add(Integer.parseInt(words.get(2), 16));
        }
        found.loopback.removeAll(found.open);
        return found;
    }

    /** Returns whether the node listens on this port, but only for itself. */
    public boolean hides(int port) {
        return loopback.contains(port);
    }

    /**
     * Says why the node does not answer at {@code port}, and what to do, as the end of a sentence.
     */
    public String whyNot(int port) {
        if (hides(port)) {
            return "it listens on this port only at 127.0.0.1, which clients and other nodes cannot"
                    + " reach; make it listen on 0.0.0.0";
        }
        if (open.contains(port)) {
            return "it listens there, but does not respond; if it is still starting, give it more"
                    + " time with --startup";
        }
        if (!open.isEmpty()) {
            return "it listens only on "
                    + ports(open)
                    + "; correct the port (--port with --compose),"
                    + " or give it more time with --startup";
        }
        return loopback.isEmpty()
                ? "it listens on no port yet; give it more time with --startup"
                : "it listens only on "
                        + ports(loopback)
                        + " of 127.0.0.1; make it listen on 0.0.0.0:"
                        + port;
    }

    /** Returns a clause about the ports that the node's peers cannot reach, or "". */
    public String hidden(String node) {
        return loopback.isEmpty()
                ? ""
                : "; "
                        + node
                        + " listens on "
                        + ports(loopback)
                        + " only at 127.0.0.1, which other nodes cannot reach";
    }

    private static String ports(SortedSet<Integer> ports) {
        return (ports.size() == 1 ? "port " : "ports ")
                + ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}
