package raft.harness.traffic.wire;

import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A packet of IPv4 with TCP or UDP, or its start. */
final class Packet {
    static final int TCP = 6;
    static final int UDP = 17;

    private static final int FIN = 1;
    private static final int SYN = 2;
    private static final int RST = 4;
    private static final int ACK = 16;
    private static final int UDP_HEADER_BYTES = 8;
    private static final int MORE_FRAGMENTS = 0x2000;
    private static final int FRAGMENT_OFFSET = 0x1fff;

    /** How much data goes into a fingerprint. The tap copies this much of every arrival. */
    private static final int FINGERPRINT_BYTES = 32;

    final byte[] bytes;
    final long nanos;
    private final ByteBuffer fields;

    Packet(byte[] bytes, long nanos) {
        this.bytes = bytes;
        this.nanos = nanos;
        this.fields = ByteBuffer.wrap(bytes);
    }

    /** Returns an address of IPv4 as a packet has it. */
    static int address(String text) {
        return ByteBuffer.wrap(Inet4Address.ofLiteral(text).getAddress()).getInt();
    }

    private int unsigned(int at) {
        return fields.getShort(at) & 0xffff;
    }

    /** Returns whether the headers are complete, so that the other methods can be called. */
    boolean isWhole() {
        if (bytes.length < 20 || (protocol() != TCP && protocol() != UDP) || headerEnd() < 20) {
            return false;
        }
        return isFragment()
                ? headerEnd() <= end()
                : end() >= headerEnd() + (protocol() == TCP ? 20 : UDP_HEADER_BYTES)
                        && dataStart() <= end();
    }

    int protocol() {
        return bytes[9] & 0xff;
    }

    int source() {
        return fields.getInt(12);
    }

    int destination() {
        return fields.getInt(16);
    }

    int id() {
        return unsigned(4);
    }

    int headerEnd() {
        return (bytes[0] & 15) * 4;
    }

    /** A segment that the kernel will split later may be too long for the field with the length. */
    int end() {
        return unsigned(2) == 0 ? bytes.length : Math.min(bytes.length, unsigned(2));
    }

    boolean isFragment() {
        return (unsigned(6) & (MORE_FRAGMENTS | FRAGMENT_OFFSET)) != 0;
    }

    boolean isLastFragment() {
        return (unsigned(6) & MORE_FRAGMENTS) == 0;
    }

    int fragmentOffset() {
        return (unsigned(6) & FRAGMENT_OFFSET) * 8;
    }

    /** Returns the packet that has this one's header, and the content of all fragments. */
    Packet whole(byte[] content, long lastNanos) {
        ByteBuffer all = ByteBuffer.allocate(headerEnd() + content.length);
        all.put(bytes, 0, headerEnd()).put(content).putShort(2, (short) all.capacity());
        return new Packet(all.putShort(6, (short) 0).array(), lastNanos);
    }

    int sourcePort() {
        return unsigned(headerEnd());
    }

    int destinationPort() {
        return unsigned(headerEnd() + 2);
    }

    int sequence() {
        return fields.getInt(headerEnd() + 4);
    }

    int acknowledged() {
        return fields.getInt(headerEnd() + 8);
    }

    private boolean has(int flag) {
        return (bytes[headerEnd() + 13] & flag) != 0;
    }

    boolean opens() {
        return has(SYN);
    }

    boolean acknowledges() {
        return has(ACK);
    }

    boolean closes() {
        return has(FIN);
    }

    boolean resets() {
        return has(RST);
    }

    /** Keeps the old checksum, which no virtual link verifies. */
    Packet asReset() {
        byte[] copy = bytes.clone();
        copy[headerEnd() + 13] = RST;
        return new Packet(copy, nanos);
    }

    /** Returns the reset with which a closed port would answer this segment. */
    Packet answeredByReset() {
        Packet answer = asReset();
        answer.fields.putInt(12, destination()).putInt(16, source());
        answer.fields
                .putShort(headerEnd(), (short) destinationPort())
                .putShort(headerEnd() + 2, (short) sourcePort());
        answer.fields.putInt(headerEnd() + 4, acknowledged());
        return answer;
    }

    int dataStart() {
        return headerEnd()
                + (protocol() == TCP ? (bytes[headerEnd() + 12] & 0xf0) >> 2 : UDP_HEADER_BYTES);
    }

    int dataLength() {
        return end() - dataStart();
    }

    byte[] data() {
        return Arrays.copyOfRange(bytes, dataStart(), end());
    }

    /**
     * Returns whether this datagram is a copy of another with the same fingerprint. Address
     * translation may give a copy another source port.
     */
    boolean hasDataOf(Packet other) {
        return source() == other.source()

                // Without an ID, a node's own repetition looks like a copy.
                && id() != 0
                && Arrays.equals(
                        bytes, dataStart(), end(), other.bytes, other.dataStart(), other.end());
    }

    boolean hasRightChecksum() {
        if (protocol() == UDP && unsigned(headerEnd() + 6) == 0) {
            return true;
        }
        long sum = protocol() + (long) end() - headerEnd();
        for (int at = 12; at < 20; at += 2) {
            sum += unsigned(at);
        }
        for (int at = headerEnd(); at < end(); at += 2) {
            sum += at + 1 < end() ? unsigned(at) : (bytes[at] & 0xff) << 8;
        }
        return sum % 0xffff == 0;
    }

    /** Identifies a packet by the fields that address translation leaves alone. */
    long fingerprint() {
        long hash = (long) protocol() << 32 | (long) id() << 16 | destinationPort();
        hash = hash * 1_000_003 + (protocol() == TCP ? sequence() : unsigned(headerEnd() + 4));
        for (int at = dataStart(); at < Math.min(end(), dataStart() + FINGERPRINT_BYTES); at++) {
            hash = hash * 1_000_003 + bytes[at];
        }
        return hash;
    }
}
