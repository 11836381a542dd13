package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import raft.harness.real.host.CutRules;
import raft.harness.traffic.messages.ObservedNode;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Reads the output of harness/native/tap.c on one host: the packets that were sent to its node, and
 * which of them passed the firewall.
 */
final class Tap {
    static final int HEADER_BYTES = 16;
    static final int LENGTH_AT = 4;
    static final char MARK = 'M';

    private static final int RECORD_BYTES_MAX = 1 << 18;
    private static final int REMEMBERED_MAX = 8_192;
    private static final int IPV6_HEADER_BYTES = 40;

    /** A packet on its way to the node. */
    static final class Sighting {
        final Packet packet;

        /** How many copies were seen, and how many of them have arrived. */
        int copyCount = 1;

        int arrivedCount;

        /** Takes each arrival; null until the packet has had its turn. */
        @Nullable Runnable onArrival;

        /** An earlier segment with the same fingerprint. An arrival may be that of either. */
        @Nullable Sighting twin;

        Sighting(Packet packet) {
            this.packet = packet;
        }

        void arrive() {
            if (twin != null) {
                twin.arrive();
            }
            if (arrivedCount < copyCount) {
                arrivedCount++;
                if (onArrival != null) {
                    onArrival.run();
                }
            }
        }
    }

    final ObservedNode node;

    /** The packets that have not had their turn, oldest first. */
    final Queue<Sighting> waiting =
            new PriorityQueue<>(Comparator.comparingLong(one -> one.packet.nanos));

    /** The times at which the tap has answered a question. */
    final Deque<Long> marks = new ArrayDeque<>();

    /** What is to happen at these times. */
    final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();

    /** All packets up to this time have been read. */
    long completeUpTo;

    private final Consumer<String> missed;
    private final Fragments fragments = new Fragments();
    private final Map<Long, Sighting> recent = new Newest<>(REMEMBERED_MAX);

    /** The packets of this round of the tap and of the round before. */
    private Deque<Sighting> round = new ArrayDeque<>();

    private Deque<Sighting> roundBefore = new ArrayDeque<>();
    private final ByteBuffer input = ByteBuffer.allocate(2 * RECORD_BYTES_MAX);

    /**
     * @param missed is told why packets may be missing
     */
    Tap(ObservedNode node, Consumer<String> missed) {
        this.node = node;
        this.missed = missed;
    }

    void read(byte[] output) {
        for (int at = 0; at < output.length; ) {
            int count = Math.min(input.remaining(), output.length - at);
            input.put(output, at, count).flip();
            at += count;
            while (hasRecord()) {
                readRecord();
            }

            input.compact();
        }
    }

    private boolean hasRecord() {
        if (input.remaining() < HEADER_BYTES) {
            return false;
        }
        int start = input.position();
        int length = input.getInt(start + LENGTH_AT);
        if (length < 0 || length > RECORD_BYTES_MAX) {
            throw new IllegalStateException("the capture at " + node + " is garbled");
        }
        return input.remaining() >= HEADER_BYTES + length;
    }

    private void readRecord() {
        int start = input.position();
        byte[] content = new byte[input.getInt(start + LENGTH_AT)];
        input.position(start + HEADER_BYTES).get(content);
        take(
                (char) input.get(start),
                input.get(start + 1) != 0,
                new Packet(content, input.getLong(start + 8)));
    }

    private void take(char type, boolean lacksChecksum, Packet packet) {
        switch (type) {
            case 'P' -> sent(packet, lacksChecksum);
            case 'A' -> {
                Sighting sighting = packet.isWhole() ? recent.get(packet.fingerprint()) : null;
                if (sighting != null) {
                    sighting.arrive();
                }
            }
            case 'U' -> {
                // No rule is harmed by an arrival that did not happen.
                roundBefore.forEach(Sighting::arrive);
                round.forEach(Sighting::arrive);
            }
            case 'W', MARK -> {
                completeUpTo = Math.max(completeUpTo, packet.nanos);
                roundBefore = round;
                round = new ArrayDeque<>();
                if (type == MARK) {
                    marks.add(packet.nanos);
                }
            }
            case '6' -> {
                if (isFromNode(packet.bytes)) {
                    missed.accept("the nodes use IPv6, which the lab does not capture");
                }
            }
            default -> missed.accept("the capture at " + node + " lost packets");
        }
    }

    private static boolean isFromNode(byte[] ipv6) {
        return ipv6.length >= IPV6_HEADER_BYTES + 4
                && (ipv6[6] == Packet.TCP || ipv6[6] == Packet.UDP)
                && !CutRules.isProbePort(
                        ByteBuffer.wrap(ipv6).getShort(IPV6_HEADER_BYTES + 2) & 0xffff);
    }

    private void sent(Packet seen, boolean lacksChecksum) {
        Packet packet = seen.isWhole() && seen.isFragment() ? fragments.add(seen) : seen;
        // The receiver drops a packet that a fault has corrupted.
        if (packet == null || !packet.isWhole() || !(lacksChecksum || packet.hasRightChecksum())) {
            return;
        }
        boolean isDatagram = packet.protocol() == Packet.UDP;
        if (isDatagram && CutRules.isProbePort(packet.destinationPort())) {
            return;
        }
        if (packet.dataLength() == 0) {
            waiting.add(new Sighting(packet));
            return;
        }
        Sighting original = recent.get(packet.fingerprint());
        if (isDatagram && original != null && original.packet.hasDataOf(packet)) {
            original.copyCount++;
            round.add(original);
            return;
        }
        Sighting sighting = new Sighting(packet);
        sighting.twin = original == null || original.twin == null ? original : original.twin;
        recent.put(packet.fingerprint(), sighting);
        round.add(sighting);
        waiting.add(sighting);
    }
}
