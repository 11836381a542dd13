package raft.harness.traffic.decode;

import static raft.harness.traffic.decode.Values.NODES;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Decoded.Part;

import tools.jackson.databind.node.ArrayNode;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads ZeroMQ's protocol ZMTP 3. */
final class ZmtpReader extends Reader {
    private static final int GREETING_BYTES = 64;
    private static final int MORE = 1;
    private static final int LONG = 2;
    private static final int COMMAND = 4;
    private static final int PARTS = 16;
    private static final Pattern TOPIC = Pattern.compile("[\\w.:/-]{1,64}");

    private final Payloads payloads;

    /** The parts of the current message, without the empty ones that end an envelope. */
    private final List<byte[]> parts = new ArrayList<>();

    private long partBytes;
    private boolean isZmtp;
    private boolean isGreeted;
    private Part part = Part.UNKNOWN;

    ZmtpReader(Input in, Payloads payloads) {
        super(in);
        this.payloads = payloads;
    }

    @Override
    @Nullable Decoded next() {
        while (isGreeted || readGreeting()) {
            int flags = in.at(0);
            int width = (flags & LONG) != 0 ? 8 : 1;
            if (in.size() < 1 + width) {
                return null;
            }
            int length = Limits.checkSize(in.bigEndian(1, width));
            Limits.checkSize(partBytes + length);
            Unreadable.unless(
                    flags < 8 && parts.size() < PARTS,
                    "a ZeroMQ message is malformed or has too many parts");
            if (in.size() < 1 + width + length) {
                return null;
            }
            in.skip(1 + width);
            byte[] frame = in.take(length);
            if ((flags & COMMAND) != 0) {
                readCommand(new String(frame, ISO_8859_1));
                continue;
            }
            if (length > 0) {
                parts.add(frame);
                partBytes += length;
            }
            if ((flags & MORE) == 0) {
                Decoded message = message();
                parts.clear();
                partBytes = 0;
                return message.inCall(message.label(), part, -1).over("ZeroMQ");
            }
        }
        return null;
    }

    private boolean readGreeting() {
        Unreadable.unless(
                in.mayHave(0, "\377\0\0\0\0") && in.mayHave(9, "\177"), "it is not ZeroMQ");
        isZmtp = in.size() > 9;
        boolean isPlain = in.mayHave(12, "NULL") || in.mayHave(12, "PLAIN");
        Unreadable.unless(
                in.mayHave(10, "\3") && isPlain, "its ZeroMQ is encrypted or older than ZMTP 3");
        isGreeted = in.size() >= GREETING_BYTES;
        in.skip(isGreeted ? GREETING_BYTES : 0);
        return isGreeted;
    }

    private void readCommand(String command) {
        if (command.contains("Socket-Type\0\0\0\3REQ")) {
            part = Part.REQUEST;
        } else if (command.contains("Socket-Type\0\0\0\3REP")) {
            part = Part.ANSWER;
        }
    }

    /** A first part that is only a word is a topic or a name, and becomes the label. */
    private Decoded message() {
        if (parts.isEmpty()) {
            return Decoded.of(NODES.objectNode(), "empty messages");
        }
        Decoded last = payloads.read(parts.removeLast());
        String first = parts.isEmpty() ? "" : new String(parts.getFirst(), ISO_8859_1);
        if (last.label().isEmpty() && TOPIC.matcher(first).matches()) {
            parts.removeFirst();
            last = last.inCall(first, part, -1);
        }
        if (parts.isEmpty() || last.body().isMissingNode()) {
            return last;
        }
        ArrayNode bodies = NODES.arrayNode();
        for (byte[] bytes : parts) {
            Decoded other = Payloads.readKnown(bytes);
            bodies.add(
                    other != null && other.label().isEmpty() ? other.body() : Values.string(bytes));
        }
        return last.withBody(NODES.objectNode().set("parts", bodies.add(last.body())));
    }

    @Override
    boolean isCertain() {
        return isZmtp;
    }

    @Override
    boolean isBetweenMessages() {
        return !isGreeted ? isZmtp : in.size() == 0 && parts.isEmpty();
    }

    @Override
    long heldBytes() {
        return partBytes;
    }
}
