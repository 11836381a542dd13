package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.traffic.decode.Decoded.Part;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Objects;

/** One direction of one gRPC call. It splits the data of an HTTP/2 stream into messages. */
final class GrpcCall {

    private static final int PREFIX_BYTES = 5;

    private final String path;
    private final Part part;
    private final int stream;
    private final Payloads payloads;
    private final List<ProtoFile.Method> methods;
    private ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** The length of the current message; -1 while its prefix is read. */
    private int length = -1;

    private boolean isCompressed;
    private boolean hasRead;

    GrpcCall(String path, Part part, int stream, boolean isProtobuf, Payloads payloads) {
        this.path = path;
        this.part = part;
        this.stream = stream;
        this.payloads = payloads;
        this.methods = isProtobuf ? payloads.protos.methods(path) : List.of();
    }

    /** Health checks and reflection belong to gRPC itself. */
    private boolean isIgnored() {
        return path.matches("/grpc\\.(health|reflection|channelz)\\..*");
    }

    /** Without a declaration, only a second message shows that. */
    private boolean isStreaming() {
        return methods.isEmpty() ? hasRead : methods.getFirst().isStreaming();
    }

    /** Returns how many bytes {@link #add} takes at most. */
    int wanted() {
        return (length < 0 ? PREFIX_BYTES : length) - bytes.size();
    }

    int buffered() {
        return bytes.size();
    }

    boolean isBetweenMessages() {
        return length < 0 && bytes.size() == 0;
    }

    /** Returns the message that these bytes complete, if any. */
    @Nullable Decoded add(byte[] more) {
        bytes.writeBytes(more);
        if (length < 0 && wanted() == 0) {
            Input prefix = Input.of(bytes.toByteArray());
            Unreadable.unless(prefix.at(0) <= 1, "a gRPC message is malformed");
            isCompressed = prefix.at(0) == 1;
            length = Limits.checkSize(prefix.bigEndian(1, 4));
            bytes.reset();
        }
        if (wanted() > 0) {
            return null;
        }
        byte[] whole = bytes.toByteArray();
        bytes = new ByteArrayOutputStream();
        length = -1;
        Decoded message =
                isIgnored() ? null : inCall(read(isCompressed ? Compression.expand(whole) : whole));
        hasRead = true;
        return message;
    }

    /** Returns the answer of a unary call that has ended without one, which means it failed. */
    @Nullable Decoded end() {
        Unreadable.unless(isBetweenMessages(), "a gRPC call ends in the middle of a message");
        boolean hasFailed = part == Part.ANSWER && !hasRead && !isStreaming() && !isIgnored();
        return hasFailed ? inCall(Decoded.of(Values.MISSING, Protobuf.ENCODING)) : null;
    }

    /** Tries every declaration, because a project may hold copies and old versions of a file. */
    private Decoded read(byte[] message) {
        List<ProtoFile.Message> types =
                methods.stream()
                        .map(method -> payloads.protos.type(method, part == Part.REQUEST))
                        .filter(Objects::nonNull)
                        .toList();
        List<Protobuf> best =
                Ranking.best(
                        types.stream()
                                .map(type -> Protobuf.read(message, type, payloads.protos))
                                .filter(Objects::nonNull)
                                .toList(),
                        one -> one.fitsExactly() ? 1 : 0);
        if (best.isEmpty()) {
            return readOther(
                    message,
                    types.isEmpty()
                            ? "no .proto file declares the gRPC method "
                                    + path
                                    + " and its messages; put the .proto file into the project"
                            : "a message of " + path + " does not match its .proto file");
        }
        for (Protobuf other : best) {
            if (!other.body.equals(best.getFirst().body)) {
                return Decoded.unread(
                        message,
                        "%s and %s declare %s differently; remove one of them"
                                .formatted(best.getFirst().type.file(), other.type.file(), path));
            }
        }
        return best.getFirst().decoded();
    }

    /** gRPC can carry any encoding. */
    private Decoded readOther(byte[] bytes, String problem) {
        Decoded own = payloads.readOwn(bytes);
        if (own != null) {
            return own;
        }
        Decoded message = Payloads.readKnown(bytes);
        return message != null && message.body().isContainer()
                ? message
                : Decoded.unread(bytes, problem);
    }

    private Decoded inCall(Decoded message) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return message.inCall(name, part, isStreaming() ? -1 : stream).over("gRPC");
    }
}
