package raft.harness.real.docker.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * Chooses an unused network with 254 addresses. It is in the range from 10.77.0.0/16 to
 * 10.92.0.0/16, which other networks seldom use. The result is only a candidate: the Docker engine
 * may still refuse it.
 */
public final class Subnets {
    private static final int FIRST_BLOCK = 77;
    private static final int BLOCKS = 16;
    private static final int ROUTE_BITS_MIN = 16;

    private Subnets() {}

    /**
     * Returns up to {@code countMax} candidates that overlap with none of {@code taken}. The search
     * starts at a subnet that depends on {@code runId}, so concurrent runs seldom choose the same
     * subnet.
     */
    public static List<String> candidates(String runId, Collection<String> taken, int countMax) {
        List<String> candidates = new ArrayList<>();
        int total = BLOCKS * 256;
        int start = Math.floorMod(runId.hashCode(), total);
        for (int i = 0; i < total && candidates.size() < countMax; i++) {
            int at = (start + i) % total;
            String subnet = "10." + (FIRST_BLOCK + at / 256) + "." + at % 256 + ".0/24";
            if (taken.stream().noneMatch(other -> overlap(subnet, other))) {
                candidates.add(subnet);
            }
        }
        return candidates;
    }

    /**
     * Whether two networks in the form 10.1.2.0/24 share an address. Returns false for any other
     * form.
     */
    public static boolean overlap(String a, String b) {
        long[] first = parse(a);
        long[] second = parse(b);
        if (first.length == 0 || second.length == 0) {
            return false;
        }
        int bits = (int) Math.min(first[1], second[1]);
        long mask = bits == 0 ? 0 : 0xffffffffL << (32 - bits) & 0xffffffffL;
        return (first[0] & mask) == (second[0] & mask);
    }

    /**
     * Returns the address and the prefix length, or an empty array if the text is not an IPv4
     * network.
     */
    private static long[] parse(String network) {
        String[] parts = network.split("[./]", -1);
        if (parts.length != 5) {
            return new long[0];
        }
        try {
            long address = 0;
            for (int i = 0; i < 4; i++) {
                address = address << 8 | Integer.parseInt(parts[i]);
            }
            return new long[] {address, Integer.parseInt(parts[4])};
        } catch (NumberFormatException e) {
            return new long[0];
        }
    }

    /**
     * Returns the networks in this machine's routing table. The Docker engine accepts a subnet that
     * overlaps with one of them, and the new bridge would then hide that network. Networks larger
     * than /16, such as a VPN's 10.0.0.0/8, are ignored: they might rule out every candidate, and
     * our subnet hides only a small part of them.
     */
    public static List<String> routed() {
        try {
            return routes(Files.readString(Path.of("/proc/net/route")));
        } catch (IOException e) {
            return List.of(); // Not Linux: the engine then runs in its own virtual machine.
        }
    }

    /**
     * Reads Linux's routing table and returns its networks with a prefix of 16 bits or more, in the
     * form 10.1.2.0/24.
     */
    static List<String> routes(String table) {
        List<String> networks = new ArrayList<>();
        for (String line : table.lines().skip(1).toList()) {
            String[] fields = line.trim().split("\\s+", -1);
            if (fields.length < 8) {
                continue;
            }
            // The numbers are in the machine's byte order, which is little-endian on all common
            // machines.
            int address = Integer.reverseBytes(Integer.parseUnsignedInt(fields[1], 16));
            int bits = Integer.bitCount(Integer.parseUnsignedInt(fields[7], 16));
            if (bits >= ROUTE_BITS_MIN) {
                networks.add(
                        (address >>> 24)
                                + "."
                                + (address >>> 16 & 0xff)
                                + "."
                                + (address >>> 8 & 0xff)
                                + "."
                                + (address & 0xff)
                                + "/"
                                + bits);
            }
        }
        return networks;
    }

    /**
     * Returns the address with the host number {@code last} in a subnet from {@link #candidates}.
     */
    static String address(String subnet, int last) {
        return subnet.substring(0, subnet.lastIndexOf('.') + 1) + last;
    }

    /**
     * Returns the IPv6 network that belongs to an IPv4 subnet. It is in the range of unique local
     * addresses.
     */
    static String subnet6(String subnet) {
        return prefix6(subnet) + "/64";
    }

    /** Returns the address with the host number {@code last} in {@link #subnet6}. */
    static String address6(String subnet, int last) {
        return prefix6(subnet) + Integer.toHexString(last);
    }

    private static String prefix6(String subnet) {
        String[] parts = subnet.substring(0, subnet.indexOf('/')).split("\\.", -1);
        return String.format(
                "fd72:6166:74:%02x%02x::", Integer.parseInt(parts[1]), Integer.parseInt(parts[2]));
    }

    /** Whether the engine refused a network because its addresses are already in use. */
    static boolean isTaken(String reason) {
        String lower = reason.toLowerCase(Locale.ROOT);
        return lower.contains("overlap") || lower.contains("conflict");
    }
}
