package raft.harness.traffic.decode;

import com.google.protobuf.CodedInputStream;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads protobuf messages that have their length in front, perhaps with the number of their type.
 */
final class ProtobufReader extends Reader {
    /** A datagram needs no length. */
    static final Prefix WHOLE =
            in -> in.isClosed() && in.size() > 0 ? new Prefix.Frame(0, in.size()) : null;

    /** The ways to write a length, alone or with a number of one, two or four bytes. */
    static final List<Prefix> PREFIXES =
            Stream.concat(
                            Prefix.ALL.stream(),
                            Stream.of(5, 6, 8)
                                    .map(FrameHeader::all)
                                    .flatMap(List::stream)
                                    .filter(ProtobufReader::isUsual))
                    .toList();

    private static final Set<Integer> WIRE_TYPES = Set.of(0, 1, 2, 5);
    private static final int CHECKED_BYTES = 256;

    private final Prefix prefix;
    private final ProtoTypes types;
    private boolean hasRead;

    ProtobufReader(Input in, Prefix prefix, ProtoTypes types) {
        super(in);
        this.prefix = prefix;
        this.types = types;
    }

    /**
     * The start of a message is often a message too. So few lengths can be told from each other.
     */
    private static boolean isUsual(FrameHeader header) {
        boolean isFirst = header.lengthAt() == 0;
        boolean countsTypeByte = isFirst && header.size() == 5 && header.excess() == 1;
        return header.width() == 4
                && (header.lengthAt() + 4 == header.size() || (isFirst && header.size() == 5))
                && (header.excess() == 0 || countsTypeByte);
    }

    @Override
    @Nullable Decoded next() {
        Prefix.Frame frame = prefix.read(in);
        if (frame == null) {
            return null;
        }
        Unreadable.unless(
                frame.length() >= (hasRead ? 0 : 2) && frame.length() <= Limits.MESSAGE_BYTES,
                "a length is out of range");
        int end = frame.start() + (int) frame.length();
        checkTags(
                in.copy(
                        frame.start(),
                        Math.min(Math.min(in.size(), end) - frame.start(), CHECKED_BYTES)));
        if (in.size() < end) {
            return null;
        }
        byte[] whole = in.take(end);
        byte[] payload = Arrays.copyOfRange(whole, frame.start(), end);
        List<String> names =
                prefix instanceof FrameHeader header
                        ? types.constants(header.otherNumber(whole))
                        : List.of();
        Decoded message = types.read(payload, names);
        Unreadable.unless(message != null || hasRead, "it is unknown");
        hasRead = true;
        return message == null
                ? Decoded.unread(payload)
                : message.withUnnamed(prefix.rest(whole, payload));
    }

    /** Lets a wrong length fail early. */
    private static void checkTags(byte[] start) {
        CodedInputStream fields = CodedInputStream.newInstance(start);
        try {
            while (!fields.isAtEnd()) {
                int tag = fields.readRawVarint32();
                Unreadable.unless(
                        tag >>> 3 > 0 && WIRE_TYPES.contains(tag & 7) && fields.skipField(tag),
                        "it is not protobuf");
            }
        } catch (IOException e) {
            // The rest of this field has not arrived.
        }
    }
}
