package raft.harness.real.host;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A port on which a node listens.
 *
 * @param protocol "tcp" or "udp"
 * @param address the IPv4 address that it is bound to; {@link #ANY} for all of them
 */
public record OpenPort(String protocol, String address, int port) {
    public static final String ANY = "0.0.0.0";

    /** The files of /proc/net that list sockets. */
    public static final List<String> TABLES = List.of("tcp", "tcp6", "udp", "udp6");

    /** Ports from here on are those that the kernel gives to outgoing connections. */
    public static final int FIRST_TEMPORARY = 61_000;

    /** Docker's name server listens here in every container. */
    private static final String NAME_SERVER = "127.0.0.11";

    /**
     * Reads a line of one of the {@link #TABLES}. Returns null unless IPv4 packets can reach that
     * socket from anywhere.
     */
    public static @Nullable OpenPort parse(String table, String line) {
        List<String> words = List.of(line.strip().split("[\\s:]+"));
        String protocol = table.substring(0, 3);
        if (words.size() < 6 || !words.get(5).equals(protocol.equals("tcp") ? "0A" : "07")) {
            return null;
        }
        // The kernel writes each four bytes of an address backwards.
        String digits = words.get(1).replaceFirst("^0{16}(FFFF0000|0{8}(?=0{8}))", "");
        int port = Integer.parseInt(words.get(2), 16);
        if (digits.length() != 8 || (protocol.equals("udp") && port >= FIRST_TEMPORARY)) {
            return null;
        }
        String address =
                IntStream.of(6, 4, 2, 0)
                        .mapToObj(at ->
                                Integer.toString(
                                        Integer.parseInt(digits.substring(at, at + 2), 16)))
                        .collect(Collectors.joining("."));
        return address.equals(NAME_SERVER) ? null : new OpenPort(protocol, address, port);
    }

    boolean isFixed() {
        return port < FIRST_TEMPORARY;
    }

    /** Returns whether one packet could be for both. */
    boolean overlaps(OpenPort other) {
        return protocol.equals(other.protocol)
                && port == other.port
                && (address.equals(other.address)
                        || address.equals(ANY)
                        || other.address.equals(ANY));
    }

    boolean isLoopback() {
        return address.startsWith("127.");
    }
}
