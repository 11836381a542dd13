package raft.harness.traffic.wire;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Backlog;
import raft.harness.traffic.decode.Connection;
import raft.harness.traffic.decode.Connection.Side;
import raft.harness.traffic.decode.Decoded;
import raft.harness.traffic.decode.Decoders;
import raft.harness.traffic.messages.ObservedNode;
import raft.harness.traffic.messages.Said;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** One TCP connection between two nodes. It decodes both directions, and pairs what it can. */
final class Conversation implements Connection.Listener {
    private static final int EXCHANGES_MAX = 1_000;

    private final ObservedNode caller;
    private final Transcript.Port port;
    private final Transcript transcript;
    private final Connection decoder;
    private final Backlog backlog;
    private final Map<Side, Stream> streams = new EnumMap<>(Side.class);
    private final Set<Side> unreadable = EnumSet.noneOf(Side.class);
    private final Set<Side> closed = EnumSet.noneOf(Side.class);
    private final Map<Long, Said> exchanges = new Newest<>(EXCHANGES_MAX);

    /** Whether the caller has so far waited for one message after each of its own. */
    private boolean takesTurns = true;

    private @Nullable Said unanswered;

    /** It has no name until the first byte, which tells the protocols at one port apart. */
    private Transcript.Channel channel;

    private long nanos;
    private boolean isBroken;

    @SuppressWarnings("this-escape") // The decoder calls back only when it reads.
    Conversation(
            ObservedNode caller,
            Transcript.Port port,
            Packet opening,
            Decoders decoders,
            Transcript transcript) {
        this.caller = caller;
        this.port = port;
        this.channel = new Transcript.Channel(port, "");
        this.transcript = transcript;
        this.streams.put(Side.CALLER, new Stream(opening.sequence(), caller.life()));
        this.backlog = decoders.backlog();
        this.decoder = decoders.open(this);
    }

    boolean wasOpenedBy(Packet opening) {
        Stream first = streams.get(Side.CALLER);
        return first != null && first.opening == opening.sequence();
    }

    boolean isClosed() {
        return closed.size() == 2;
    }

    private ObservedNode node(Side side) {
        return side == Side.CALLER ? caller : port.node();
    }

    /** Takes a segment, and returns what to do when it arrives. */
    Runnable add(ObservedNode sender, Packet segment) {
        Side side = sender.equals(caller) ? Side.CALLER : Side.LISTENER;
        nanos = segment.nanos;
        Stream known = streams.get(side);
        if (segment.opens()
                && (known == null
                        || (known.readCount() == 0 && known.opening != segment.sequence()))) {
            streams.put(side, new Stream(segment.sequence(), sender.life()));
        }
        Stream stream = streams.get(side);
        transcript.passed(
                sender,
                node(side == Side.CALLER ? Side.LISTENER : Side.CALLER),
                nanos,
                segment.dataLength(),
                stream != null);
        if (stream == null || segment.resets()) {

            return () -> {};
        }
        Stream opposite = streams.get(side == Side.CALLER ? Side.LISTENER : Side.CALLER);
        if (opposite != null
                && segment.acknowledges()
                && !segment.opens()
                && !opposite.acknowledged(segment.acknowledged())) {
            transcript.missed("the lab missed a part of a connection");
        }
        long end = stream.position(segment) + segment.dataLength();
        if (!stream.add(
                segment, (bytes, from, length) -> read(side, stream, bytes, from, length))) {
            drop(side);
        }
        backlog.hold(stream, stream.earlyBytes(), () -> drop(side));
        if (stream.isClosed() && closed.add(side)) {
            decoder.closed(side);
        }
        return () -> {
            if (!isBroken) {
                stream.arrivedUpTo(end);
            }
        };
    }

    /** Nothing arrives from now on. */
    void broke() {
        isBroken = true;
    }

    boolean isBroken() {
        return isBroken;
    }

    private void drop(Side side) {
        transcript.missed("too much data was under way between the nodes");
        streams.remove(side);
    }

    private void read(Side side, Stream stream, byte[] bytes, int from, int length) {
        if (channel.name().isEmpty() && length > 0) {
            channel = new Transcript.Channel(port, "byte " + bytes[from]);
        }
        decoder.read(side, bytes, from, length);
        if (unreadable.contains(side)) {
            ObservedNode to = node(side == Side.CALLER ? Side.LISTENER : Side.CALLER);
            stream.whenArrived(
                    stream.readCount(),
                    transcript.opaque(node(side), to, port, stream.life, nanos));
        }
    }

    @Override
    public void message(Side sender, Decoded message) {
        Stream stream = streams.get(sender);
        if (stream == null) {
            return;
        }
        ObservedNode to = node(sender == Side.CALLER ? Side.LISTENER : Side.CALLER);
        Said said =
                new Said(
                        node(sender),
                        to,
                        stream.life,
                        message.label(),
                        message.whole(),
                        nanos / 1_000_000);
        pair(sender, message, said);
        stream.whenArrived(
                message.end(),
                transcript.sent(said, message, channel, sender == Side.CALLER, nanos));
    }

    private void pair(Side sender, Decoded message, Said said) {
        long key = 2 * message.exchange() + (sender == Side.CALLER ? 0 : 1);
        switch (message.part()) {
            case REQUEST -> {
                if (message.exchange() >= 0) {
                    exchanges.put(key, said);
                }
            }
            case ANSWER -> {
                Said asked = exchanges.remove(key ^ 1);
                if (asked == null && message.exchange() >= 0 && !message.body().isMissingNode()) {
                    transcript.unreadable(channel, "an answer came before the end of its request");
                }
                said.answers(asked);
            }
            case UNKNOWN -> {
                Said asked = unanswered;
                takesTurns &= (sender == Side.CALLER) == (asked == null);
                unanswered = takesTurns && sender == Side.CALLER ? said : null;
                if (takesTurns && asked != null) {
                    said.follows(asked);
                }
            }
        }
    }

    @Override
    public void unreadable(Side sender, String why) {
        unreadable.add(sender);
        // A kill may cut off the last message, which the receiver cannot read either.
        if (!closed.contains(sender)) {
            transcript.unreadable(channel, why);
        }
    }
}
