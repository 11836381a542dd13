package raft.harness.decode;

import org.jspecify.annotations.Nullable;

import raft.harness.decode.Decoded.Part;

import tools.jackson.databind.JsonNode;

import java.io.ByteArrayOutputStream;
import java.util.List;

/** One direction of one gRPC call. It splits the data of an HTTP/2 stream into messages. */
final class GrpcCall {
    private static final String ENCODING = "protobuf over gRPC";
    private static final int PREFIX_BYTES = 5;

    private final String path;
    private final Part part;
    private final int stream;
    private final Protos protos;
    private final List<ProtoFile.Method> methods;
    private ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    /** The length of the current message; -1 while its prefix is read. */
    private int length = -1;

    private boolean isCompressed;
    private boolean hasRead;

    GrpcCall(String path, Part part, int stream, Protos protos) {
        this.path = path;
        this.part = part;
        this.stream = stream;
        this.protos = protos;
        this.methods = protos.methods(path);
        if (methods.isEmpty()) {
            throw undeclared("the gRPC method " + path);
        }
    }

    private static Unreadable undeclared(String what) {
        return new Unreadable(
                "no .proto file declares " + what + "; put the .proto file into the project");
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
        hasRead = true;
        return inCall(read(isCompressed ? Compression.expand(whole) : whole));
    }

    /** Returns the answer of a unary call that has ended without one, which means it failed. */
    @Nullable Decoded end() {
        Unreadable.unless(isBetweenMessages(), "a gRPC call ends in the middle of a message");
        boolean hasFailed = part == Part.ANSWER && !hasRead && !methods.getFirst().isStreaming();
        return hasFailed ? inCall(Decoded.of(Values.MISSING, ENCODING)) : null;
    }

    /** Tries every declaration, because a project may hold copies and old versions of a file. */
    private Decoded read(byte[] message) {
        JsonNode body = null;
        String source = "";
        for (ProtoFile.Method method : methods) {
            JsonNode other = read(message, method);
            if (other == null) {
                continue;
            }
            if (body != null && !body.equals(other)) {
                throw new Unreadable(
                        source
                                + " and "
                                + method.file().path()
                                + " declare "
                                + path
                                + " differently; remove one of them");
            }
            body = other;
            source = method.file().path();
        }
        return body == null ? Decoded.unread(message).over("gRPC") : Decoded.of(body, ENCODING);
    }

    private @Nullable JsonNode read(byte[] message, ProtoFile.Method method) {
        String name = part == Part.REQUEST ? method.request() : method.answer();
        if (!(protos.type(method.file(), method.service(), name)
                instanceof ProtoFile.Message type)) {
            throw undeclared("the message " + name);
        }
        try {
            return Protobuf.read(message, type, protos);
        } catch (RuntimeException e) {
            return null;
        }
    }

    private Decoded inCall(Decoded message) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return message.inCall(name, part, methods.getFirst().isStreaming() ? -1 : stream);
    }
}
