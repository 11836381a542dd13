package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.clients.program.PrivateEncoding;
import raft.harness.traffic.decode.Decoded.Part;

import java.util.List;
import java.util.function.Function;

/** Reads bytes that a transport has framed as one message. */
final class Payloads {
    private final @Nullable PrivateEncoding own;

    final ProtoTypes types;
    final Protos protos;

    Payloads(@Nullable PrivateEncoding own, Protos protos) {
        this.protos = protos;
        this.types = new ProtoTypes(protos);
        this.own = own;
    }

    /** Returns the message; it has its bytes instead of a body if no decoder can read it. */
    Decoded read(byte[] bytes) {
        Decoded message = readOwn(bytes);
        message = message != null ? message : readKnown(bytes);
        return message != null ? message : readTyped(bytes, List.of());
    }

    /**
     * Reads what does not describe itself.
     *
     * @param names words that may name its type in a .proto file
     */
    Decoded readTyped(byte[] bytes, List<String> names) {
        Decoded message = types.read(bytes, names);
        return message != null ? message : Decoded.unread(bytes);
    }

    static @Nullable Decoded readKnown(byte[] bytes) {
        List<Function<byte[], Decoded>> readers = List.of(Format::readAny, XmlRpc::read);
        for (Function<byte[], Decoded> reader : readers) {
            try {
                return reader.apply(bytes);
            } catch (RuntimeException e) {
                // The next reader may know this encoding.
            }
        }
        return null;
    }

    /** Returns what the user's decoder makes of the bytes, if they are exactly one message. */
    @Nullable Decoded readOwn(byte[] bytes) {
        try {
            PrivateEncoding.First first =
                    own == null || !own.exists() ? null : PrivateReader.ask(own, bytes);
            boolean isWhole = first != null && first.length() == bytes.length;
            return first != null && isWhole
                    ? Decoded.of(first.body(), PrivateReader.ENCODING)
                    : null;
        } catch (Unreadable e) {
            return null;
        }
    }

    /** Returns whether the user's decoder has asked to skip this message. */
    static boolean isSkipped(Decoded message) {
        return message.body().isMissingNode()
                && message.part() == Part.UNKNOWN
                && message.bytes() == null;
    }
}
