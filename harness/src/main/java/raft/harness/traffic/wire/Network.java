package raft.harness.traffic.wire;

import raft.harness.traffic.decode.Connection;
import raft.harness.traffic.decode.Decoded;
import raft.harness.traffic.decode.Decoders;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.Said;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sorts the packets between the nodes into connections and datagrams. */
final class Network {
    private static final int OPEN_MAX = 20_000;

    /** Segments can still come after a connection has ended. */
    private static final int ENDED_MAX = 2_000;

    /** The ends of a connection. The node with the lower number comes first. */
    private record Ends(Transcript.Port one, Transcript.Port other) {
        static Ends of(ObservedNode from, ObservedNode to, Packet packet) {
            var source = new Transcript.Port(from, packet.sourcePort());
            var destination = new Transcript.Port(to, packet.destinationPort());
            return from.number() < to.number()
                    ? new Ends(source, destination)
                    : new Ends(destination, source);
        }
    }

    /** A call whose transport gives its request and its answer the same number. */
    private record Call(ObservedNode caller, ObservedNode callee, long number) {}

    private final Decoders decoders;
    private final Transcript transcript;
    private final Map<Ends, Conversation> open = new Newest<>(OPEN_MAX);
    private final Map<Ends, Conversation> ended = new Newest<>(ENDED_MAX);

    /** The earliest life of each node whose datagrams can still be on their way. */
    private final Map<ObservedNode, Integer> datagramLives = new HashMap<>();

    private final Map<Call, Said> datagramCalls = new Newest<>(OPEN_MAX);

    private boolean hasOverflowed;
    private boolean hasBroken;
    private boolean hasSeenPacket;

    Network(Decoders decoders, Transcript transcript) {
        this.decoders = decoders;
        this.transcript = transcript;
    }

    /** Notes that no datagram of a node's earlier processes can come any more. */
    void flushed(ObservedNode node) {
        datagramLives.put(node, node.life());
    }

    boolean hasSeenPacket() {
        return hasSeenPacket;
    }

    /** Takes a packet, and returns what to do each time it arrives. */
    Runnable add(ObservedNode from, ObservedNode to, Packet packet) {
        hasSeenPacket = true;

        Transcript.Port destination = new Transcript.Port(to, packet.destinationPort());
        if (packet.protocol() == Packet.UDP) {
            transcript.passed(from, to, packet.nanos, packet.dataLength(), true);
            return packet.dataLength() == 0 ? () -> {} : datagram(from, destination, packet);
        }
        Ends ends = Ends.of(from, to, packet);
        Conversation known = open.get(ends);
        if (known == null) {
            known = ended.get(ends);
        }
        if (packet.opens()
                && !packet.acknowledges()
                && (known == null || !known.wasOpenedBy(packet))) {
            known = new Conversation(from, destination, packet, decoders, transcript);
            hasOverflowed |= open.size() == OPEN_MAX;
            open.put(ends, known);
        }
        if (known == null) {
            transcript.passed(from, to, packet.nanos, packet.dataLength(), !hasOverflowed);
            // Otherwise it is a stray copy, to which address translation gave another port.
            if (hasOverflowed && packet.dataLength() > 0) {
                transcript.missed("the nodes use more connections than the lab can follow");
            }
            return () -> {};
        }
        Runnable onArrival = known.add(from, packet);
        if ((packet.resets() || known.isClosed()) && open.remove(ends) != null) {
            ended.put(ends, known);
        }
        return onArrival;
    }

    /** Notes that the lab has reset the connection of this segment. */
    void broke(ObservedNode from, ObservedNode to, Packet segment) {
        Ends ends = Ends.of(from, to, segment);
        Conversation known = open.containsKey(ends) ? open.remove(ends) : ended.get(ends);
        if (known != null) {
            hasBroken = true;
            known.broke();
            ended.put(ends, known);
        }
    }

    boolean isBroken(ObservedNode from, ObservedNode to, Packet segment) {
        if (!hasBroken) {
            return false;
        }
        Ends ends = Ends.of(from, to, segment);
        Conversation known = open.containsKey(ends) ? null : ended.get(ends);
        return known != null && known.isBroken();
    }

    private Runnable datagram(ObservedNode from, Transcript.Port to, Packet packet) {
        int life = datagramLives.getOrDefault(from, 0);
        List<Runnable> onArrival = new ArrayList<>(1);
        var channel = new Transcript.Channel(to, "");
        decoders.datagram(
                packet.data(),
                new Connection.Listener() {
                    @Override
                    public void message(Connection.Side sender, Decoded message) {
                        Said said =
                                new Said(
                                        from,
                                        to.node(),
                                        life,
                                        message.label(),
                                        message.whole(),
                                        packet.nanos / 1_000_000);
                        pair(new Call(from, to.node(), message.exchange()), message, said);
                        onArrival.add(transcript.sent(said, message, channel, false, packet.nanos));
                    }

                    @Override
                    public void unreadable(Connection.Side sender, String why) {
                        transcript.unreadable(channel, why);
                        onArrival.add(transcript.opaque(from, to.node(), to, life, packet.nanos));
                    }
                });
        return () -> onArrival.forEach(Runnable::run);
    }

    /**
     * @param asSent the call, if this message is its request
     */
    private void pair(Call asSent, Decoded message, Said said) {
        if (message.part() == Decoded.Part.REQUEST && asSent.number >= 0) {
            datagramCalls.put(asSent, said);
        } else if (message.part() == Decoded.Part.ANSWER && asSent.number >= 0) {
            said.answers(
                    datagramCalls.remove(new Call(asSent.callee, asSent.caller, asSent.number)));
        }
    }
}
