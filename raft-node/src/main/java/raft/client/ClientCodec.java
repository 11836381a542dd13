package raft.client;

import raft.base.Bytes;
import raft.base.Refusal;

import java.nio.ByteBuffer;

/**
 * Encodes and decodes version 1 of the client protocol, described in raft-node/PROTOCOL.md.
 *
 * <p>A {@link ByteBuffer} from an encoder holds a whole frame, length included, ready to be read. A
 * decoder takes a frame without its length, in the form that {@link FrameBuffer#next} returns. For
 * any input, a decoder returns a value or throws {@link ProtocolException}, and allocates no more
 * than a small multiple of the frame's size. All integers are big-endian.
 */
public final class ClientCodec {
    /** The protocol version of this codec. */
    public static final int VERSION = 1;

    /** "RAFT" in ASCII. The first frame of both sides starts with it. */
    public static final int MAGIC = 0x52414654;

    private static final byte OK = 0;
    private static final byte REFUSED = 1;
    private static final byte UNKNOWN = 2;

    private static final int ID_BYTES = 8;

    private ClientCodec() {}

    // ---- handshake

    /** Encodes the client's first frame. */
    public static ByteBuffer encodeClientHello() {
        return Output.frame(out -> out.u32(MAGIC).u16(VERSION));
    }

    /**
     * Reads a client's first frame.
     *
     * @return the version that the client asks for, 0 to 65535. Any bytes after it are ignored, so
     *     that later versions can add fields
     */
    public static int decodeClientHello(ByteBuffer frame) throws ProtocolException {
        return helloVersion(frame, "client");
    }

    /** Encodes the server's first frame. */
    public static ByteBuffer encodeServerHello(ServerHello hello) {
        return Output.frame(out -> {
            switch (hello) {
                case ServerHello.Accepted(int version, String nodeId, String clusterId) ->
                        out.u32(MAGIC).u16(version).u8(0).id(nodeId).id(clusterId);
                case ServerHello.Refused(int version, String reason) ->
                        out.u32(MAGIC).u16(version).u8(1).message(reason);
            }
        });
    }

    /** Reads a server's first frame. */
    public static ServerHello decodeServerHello(ByteBuffer frame) throws ProtocolException {
        int version = helloVersion(frame, "server");
        Fields in = new Fields(frame, 0);
        int outcome = in.u8("outcome of the handshake");
        return switch (outcome) {
            case 0 -> new ServerHello.Accepted(version, in.id(), in.id());
            case 1 -> new ServerHello.Refused(version, in.message());
            default -> throw in.invalid("The handshake has the invalid outcome " + outcome + ".");
        };
    }

    private static int helloVersion(ByteBuffer frame, String side) throws ProtocolException {
        if (frame.remaining() < 6 || frame.getInt() != MAGIC) {
            throw new Fields(frame, 0)
                    .invalid("The " + side + "'s first frame does not start with RAFT.");
        }
        return Short.toUnsignedInt(frame.getShort());
    }

    // ---- requests

    /**
     * Encodes a request as a frame.
     *
     * @param id not 0
     */
    public static ByteBuffer encodeCall(long id, Request request) {
        if (id == 0) {
            throw new IllegalArgumentException("request id 0 is reserved");
        }
        return Output.frame(out -> CommandCodec.write(out.u64(id), request));
    }

    /**
     * Encodes a request's code, flags, session and fields, without the frame's length and the
     * request id. A write's log entry holds these bytes, so the state machine reads exactly what
     * the client sent.
     */
    public static Bytes encodeCommand(Request request) {
        return Output.bytes(out -> CommandCodec.write(out, request));
    }

    /**
     * Reads a request.
     *
     * @throws ProtocolException if the frame is invalid. If the exception has a request id other
     *     than 0, the connection stays usable
     */
    public static Call decodeCall(ByteBuffer frame) throws ProtocolException {
        if (frame.remaining() < ID_BYTES) {
            throw new Fields(frame, 0)
                    .invalid("A request of " + frame.remaining() + " bytes has no request id.");
        }
        long id = frame.getLong();
        if (id == 0) {
            throw new Fields(frame, 0).invalid("A request has id 0, which is reserved.");
        }
        ByteBuffer body = frame.slice();
        Request request = CommandCodec.read(new Fields(frame, id));
        byte[] command = new byte[body.remaining()];
        body.get(command);
        return new Call(id, request, Bytes.wrap(command));
    }

    /**
     * Reads what {@link #encodeCommand} wrote.
     *
     * @throws ProtocolException if the bytes are invalid. The error message depends only on the
     *     bytes, so every node reports the same error
     */
    public static Request decodeCommand(Bytes command) throws ProtocolException {
        return CommandCodec.read(new Fields(ByteBuffer.wrap(command.unsafeArray()), 0));
    }

    // ---- replies

    /** Encodes a reply as a frame. Long error messages are truncated. */
    public static ByteBuffer encodeAnswer(long id, Reply reply) {
        return Output.frame(out -> {
            out.u64(id);
            switch (reply) {
                case Reply.Ok(Result result, long term, long logIndex) ->
                        ResultCodec.write(out.u8(OK).u64(term).u64(logIndex), result);
                case Reply.Refused(Refusal reason, String leader, String text) ->
                        out.u8(REFUSED)
                                .u8(reason.code())
                                .id(leader == null ? "" : leader)
                                .message(text);
                case Reply.Unknown(String text) -> out.u8(UNKNOWN).message(text);
            }
        });
    }

    /**
     * Encodes only a result, without the rest of the reply. Snapshots store results in this form.
     */
    public static Bytes encodeResult(Result result) {
        return Output.bytes(out -> ResultCodec.write(out, result));
    }

    /**
     * Reads what {@link #encodeResult} wrote.
     *
     * @throws ProtocolException if the bytes are invalid
     */
    public static Result decodeResult(Bytes bytes) throws ProtocolException {
        Fields in = new Fields(ByteBuffer.wrap(bytes.unsafeArray()), 0);
        Result result = ResultCodec.read(in);
        in.end("result");
        return result;
    }

    /** Reads a reply. */
    public static Answer decodeAnswer(ByteBuffer frame) throws ProtocolException {
        if (frame.remaining() < ID_BYTES + 1) {
            throw new Fields(frame, 0)
                    .invalid("A reply of " + frame.remaining() + " bytes is too short.");
        }
        long id = frame.getLong();
        Fields in = new Fields(frame, id);
        byte status = frame.get();
        Reply reply =
                switch (status) {
                    case OK -> takeOk(in);
                    case REFUSED -> takeRefused(in);
                    case UNKNOWN -> new Reply.Unknown(in.message());
                    default -> throw in.invalid("A reply has the invalid status " + status + ".");
                };
        in.end("reply");
        return new Answer(id, reply);
    }

    private static Reply takeOk(Fields in) throws ProtocolException {
        long term = in.u64("the term");
        long logIndex = in.u64("the log index");
        return new Reply.Ok(ResultCodec.read(in), term, logIndex);
    }

    private static Reply takeRefused(Fields in) throws ProtocolException {
        Refusal reason = Refusal.ofCode(in.u8("reason"));
        String leader = in.id();
        return new Reply.Refused(reason, leader.isEmpty() ? null : leader, in.message());
    }
}
