package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.messages.ObservedNode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Merges the packets of all taps in the order of their times. The kernel stamps a packet before the
 * node can read it, so a message always comes before those that it causes.
 */
final class Capture {
    private record Mark(long nanos, Runnable action) {}

    private final Network network;
    private final Transcript transcript;
    private final List<Tap> taps = new ArrayList<>();
    private final Map<Integer, ObservedNode> byAddress = new HashMap<>();

    private final Queue<Mark> marks = new PriorityQueue<>(Comparator.comparingLong(Mark::nanos));

    Capture(Network network, Transcript transcript) {
        this.network = network;
        this.transcript = transcript;
    }

    Tap add(ObservedNode node, String address) {
        Tap tap = new Tap(node, transcript::missedPackets);
        taps.add(tap);

        byAddress.put(Packet.address(address), node);
        return tap;
    }

    /**
     * Arranges an action for the moment at which a tap answers its next question. Any thread may
     * call it.
     */
    void atNextMark(Tap tap, Runnable action) {
        tap.actions.add(action);
    }

    /** Passes on all packets that no tap can precede any more. */
    void advance() {
        long until = Long.MAX_VALUE;
        for (Tap tap : taps) {
            until = Math.min(until, tap.completeUpTo);

            while (!tap.marks.isEmpty() && !tap.actions.isEmpty()) {
                marks.add(new Mark(tap.marks.removeFirst(), tap.actions.remove()));
            }
        }
        for (Tap tap = earliest(until); tap != null; tap = earliest(until)) {
            Tap.Sighting sighting = tap.waiting.remove();
            runMarks(sighting.packet.nanos);
            pass(tap, sighting);
        }
        runMarks(until);
    }

    private @Nullable Tap earliest(long until) {
        Tap earliest = null;
        long least = until;
        for (Tap tap : taps) {
            Tap.Sighting first = tap.waiting.peek();
            if (first != null && first.packet.nanos <= least) {
                earliest = tap;
                least = first.packet.nanos;
            }
        }
        return earliest;
    }

    private void runMarks(long until) {
        while (!marks.isEmpty() && marks.element().nanos <= until) {
            marks.remove().action.run();
        }
    }

    private void pass(Tap tap, Tap.Sighting sighting) {
        ObservedNode sender = byAddress.get(sighting.packet.source());
        if (sender != null) {
            transcript.nowNanos = sighting.packet.nanos;
            Runnable onArrival = network.add(sender, tap.node, sighting.packet);
            sighting.onArrival = onArrival;
            for (int i = 0; i < sighting.arrivedCount; i++) {
                onArrival.run();
            }
        }
    }
}
