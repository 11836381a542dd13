package raft.peer;

import raft.base.Bytes;
import raft.core.Entry;
import raft.core.Message;
import raft.core.NodeId;
import raft.peer.Handshake.Goodbye;
import raft.peer.Handshake.Hello;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes messages and handshakes as {@link Frame}s, and decodes them. This is version 2 of the
 * protocol.
 *
 * <p>A message's fields are written in the order in which its record declares them. A long takes 8
 * bytes, and a boolean is one byte, 0 or 1. A text is a two-byte length followed by UTF-8. A list
 * of entries starts with a four-byte count. An entry is written as index, term, kind (one byte),
 * payload length (four bytes) and payload. A frame with extra bytes is refused. This class checks
 * only the format; {@code raft.core} checks Raft's rules.
 */
public final class PeerCodec {
    private static final int HELLO = 1;
    private static final int GOODBYE = 2;

    /**
     * Sent regularly by the node that connected, so that a missing answer reveals a broken
     * connection.
     */
    public static final int PING = 3;

    /** Answers each {@link #PING}. */
    public static final int PONG = 4;

    /**
     * A node sends this while it slowly receives a large frame, so that the other node does not
     * consider the connection broken.
     */
    public static final int RECEIVING = 5;

    /** The index of the entry that added the sender to the cluster. It is sent after a refusal. */
    public static final int ADDED_AT = 6;

    private static final int PRE_VOTE_REQUEST = 16;
    private static final int PRE_VOTE_REPLY = 17;
    private static final int VOTE_REQUEST = 18;
    private static final int VOTE_REPLY = 19;
    private static final int APPEND_ENTRIES = 20;
    private static final int APPEND_ACCEPTED = 21;
    private static final int APPEND_REJECTED = 22;
    private static final int HEARTBEAT = 23;
    private static final int HEARTBEAT_REPLY = 24;
    private static final int INSTALL_SNAPSHOT = 25;
    private static final int SNAPSHOT_REPLY = 26;
    private static final int TIMEOUT_NOW = 27;
    private static final int READ_INDEX_REQUEST = 28;
    private static final int READ_INDEX_REPLY = 29;
    private static final int REPAIR_NEEDED = 31;

    /** A {@link #HEARTBEAT_REPLY} with {@code diskFull} set. That field is not in the body. */
    private static final int HEARTBEAT_REPLY_DISK_FULL = 30;

    private static final int FIXED_BYTES_MAX = 64;
    private static final int ENTRY_HEADER_BYTES = 8 + 8 + 1 + 4;
    private static final int REASON_BYTES_MAX = 512;

    private PeerCodec() {}

    /** Returns an upper bound for the bytes that {@link #encode(Message, ByteBuffer)} adds. */
    public static int frameBytesBound(Message message) {
        int bound = Frame.HEADER_BYTES + FIXED_BYTES_MAX;
        if (message instanceof Message.InstallSnapshot piece) {
            bound += piece.data().sizeBytes();
        }
        if (message instanceof Message.AppendEntries append) {
            for (Entry entry : append.entries()) {
                bound += ENTRY_HEADER_BYTES + entry.payload().sizeBytes();
            }
        }
        return bound;
    }

    /** Appends a whole frame; needs {@link #frameBytesBound} bytes of room. */
    public static void encode(Message message, ByteBuffer out) {
        int start = out.position();
        out.position(start + Frame.HEADER_BYTES);
        int type =
                switch (message) {
                    case Message.PreVoteRequest(
                                    long term,
                                    long prospective,
                                    long lastIndex,
                                    long lastTerm) -> {
                        out.putLong(term).putLong(prospective);
                        out.putLong(lastIndex).putLong(lastTerm);
                        yield PRE_VOTE_REQUEST;
                    }
                    case Message.PreVoteReply(long term, long prospective, boolean granted) -> {
                        out.putLong(term).putLong(prospective).put(flag(granted));
                        yield PRE_VOTE_REPLY;
                    }
                    case Message.VoteRequest(
                                    long term,
                                    long lastIndex,
                                    long lastTerm,
                                    boolean handedOver) -> {
                        out.putLong(term).putLong(lastIndex).putLong(lastTerm);
                        out.put(flag(handedOver));
                        yield VOTE_REQUEST;
                    }
                    case Message.VoteReply(long term, boolean granted) -> {
                        out.putLong(term).put(flag(granted));
                        yield VOTE_REPLY;
                    }
                    case Message.AppendEntries append -> {
                        putAppendEntries(append, out);
                        yield APPEND_ENTRIES;
                    }
                    case Message.AppendAccepted(long term, long matchIndex) -> {
                        out.putLong(term).putLong(matchIndex);
                        yield APPEND_ACCEPTED;
                    }
                    case Message.AppendRejected(
                                    long term,
                                    long prevLogIndex,
                                    long hintIndex,
                                    long hintTerm) -> {
                        out.putLong(term).putLong(prevLogIndex);
                        out.putLong(hintIndex).putLong(hintTerm);
                        yield APPEND_REJECTED;
                    }
                    case Message.Heartbeat(long term, long commit, long round) -> {
                        out.putLong(term).putLong(commit).putLong(round);
                        yield HEARTBEAT;
                    }
                    case Message.HeartbeatReply(long term, long round, boolean diskFull) -> {
                        out.putLong(term).putLong(round);
                        yield diskFull ? HEARTBEAT_REPLY_DISK_FULL : HEARTBEAT_REPLY;
                    }
                    case Message.InstallSnapshot piece -> {
                        out.putLong(piece.term()).putLong(piece.index());
                        out.putLong(piece.snapshotTerm()).putLong(piece.sizeBytes());
                        out.putLong(piece.offsetBytes()).putInt(piece.data().sizeBytes());
                        out.put(piece.data().unsafeArray());
                        yield INSTALL_SNAPSHOT;
                    }
                    case Message.SnapshotReply(long term, long index, long wanted) -> {
                        out.putLong(term).putLong(index).putLong(wanted);
                        yield SNAPSHOT_REPLY;
                    }
                    case Message.RepairNeeded(long term, long lastIndex, long lastTerm) -> {
                        out.putLong(term).putLong(lastIndex).putLong(lastTerm);
                        yield REPAIR_NEEDED;
                    }
                    case Message.TimeoutNow(long term) -> {
                        out.putLong(term);
                        yield TIMEOUT_NOW;
                    }
                    case Message.ReadIndexRequest(long term, long token) -> {
                        out.putLong(term).putLong(token);
                        yield READ_INDEX_REQUEST;
                    }
                    case Message.ReadIndexReply(long term, long token, long readIndex) -> {
                        out.putLong(term).putLong(token).putLong(readIndex);
                        yield READ_INDEX_REPLY;
                    }
                };
        Frame.seal(out, start, type);
    }

    /**
     * Reads a message.
     *
     * @throws PeerProtocolException if the frame is not exactly one message
     */
    public static Message decode(Frame frame) throws PeerProtocolException {
        ByteBuffer in = frame.body();
        try {
            Message message = decodeBody(frame.type(), in);
            if (in.hasRemaining()) {
                throw new PeerProtocolException(
                        "a frame of type "
                                + frame.type()
                                + " has "
                                + in.remaining()
                                + " extra bytes");
            }
            return message;
        } catch (BufferUnderflowException e) {
            throw new PeerProtocolException("a frame of type " + frame.type() + " is too short");
        } catch (IllegalArgumentException e) {
            throw new PeerProtocolException(
                    "impossible value in a frame of type " + frame.type() + ": " + e.getMessage());
        }
    }

    /** Appends a whole frame without a body: {@link #PING}, {@link #PONG} or {@link #RECEIVING}. */
    public static void encodeEmpty(int type, ByteBuffer out) {
        int start = out.position();
        out.position(start + Frame.HEADER_BYTES);
        Frame.seal(out, start, type);
    }

    /** Returns a whole {@link #ADDED_AT} frame, ready to be written. */
    public static ByteBuffer encodeAddedAt(long index) {
        ByteBuffer out = ByteBuffer.allocate(Frame.HEADER_BYTES + Long.BYTES);
        out.position(Frame.HEADER_BYTES).putLong(index);
        Frame.seal(out, 0, ADDED_AT);
        return out.flip();
    }

    public static long decodeAddedAt(Frame frame) throws PeerProtocolException {
        if (frame.body().remaining() != Long.BYTES) {
            throw new PeerProtocolException("a frame of type " + ADDED_AT + " must have 8 bytes");
        }
        return frame.body().getLong();
    }

    /** Returns the whole frame, ready to be written. */
    public static ByteBuffer encode(Handshake handshake) {
        ByteBuffer out = ByteBuffer.allocate(Frame.HEADER_BYTES + Frame.HANDSHAKE_BYTES_MAX);
        out.position(Frame.HEADER_BYTES);
        int type =
                switch (handshake) {
                    case Hello hello -> {
                        // The version must always come first, so that every node can read another
                        // node's version.
                        out.putInt(hello.version());
                        putText(out, hello.clusterId());
                        putText(out, hello.nodeId().name());
                        out.putLong(hello.bootId()).putLong(hello.dataId());
                        putText(out, hello.address());
                        yield HELLO;
                    }
                    case Goodbye(String reason) -> {
                        putText(out, reason);
                        yield GOODBYE;
                    }
                };
        Frame.seal(out, 0, type);
        return out.flip();
    }

    /**
     * Reads the first frame of a connection. From a Hello of another version it reads only the
     * version, cluster and node; the other fields are 0 or empty.
     *
     * @throws PeerProtocolException if the frame is not a handshake
     */
    public static Handshake decodeHandshake(Frame frame) throws PeerProtocolException {
        ByteBuffer in = frame.body();
        try {
            Handshake handshake =
                    switch (frame.type()) {
                        case HELLO -> hello(in);
                        case GOODBYE -> new Goodbye(text(in));
                        default ->
                                throw new PeerProtocolException(
                                        "a frame of type "
                                                + frame.type()
                                                + " arrived instead of a handshake");
                    };
            boolean mine =
                    !(handshake instanceof Hello hello)
                            || hello.version() == Handshake.PROTOCOL_VERSION;
            if (mine && in.hasRemaining()) {
                throw new PeerProtocolException(
                        "a handshake has " + in.remaining() + " extra bytes");
            }
            return handshake;
        } catch (BufferUnderflowException e) {
            throw new PeerProtocolException("a handshake is too short");
        } catch (IllegalArgumentException e) {
            throw new PeerProtocolException("impossible handshake: " + e.getMessage());
        }
    }

    private static Hello hello(ByteBuffer in) {
        int version = in.getInt();
        String clusterId = name(in);
        NodeId nodeId = nodeId(in);
        return version == Handshake.PROTOCOL_VERSION
                ? new Hello(version, clusterId, nodeId, in.getLong(), in.getLong(), text(in))
                : new Hello(version, clusterId, nodeId, 0, 0, "");
    }

    private static void putAppendEntries(Message.AppendEntries append, ByteBuffer out) {
        out.putLong(append.term()).putLong(append.prevLogIndex()).putLong(append.prevLogTerm());
        out.putInt(append.entries().size());
        for (Entry entry : append.entries()) {
            byte[] payload = entry.payload().unsafeArray();
            out.putLong(entry.index()).putLong(entry.term()).put((byte) entry.kind().code());
            out.putInt(payload.length).put(payload);
        }
        out.putLong(append.leaderCommit());
    }

    private static Message decodeBody(int type, ByteBuffer in) throws PeerProtocolException {
        return switch (type) {
            case PRE_VOTE_REQUEST ->
                    new Message.PreVoteRequest(
                            in.getLong(), in.getLong(), in.getLong(), in.getLong());
            case PRE_VOTE_REPLY -> new Message.PreVoteReply(in.getLong(), in.getLong(), flag(in));
            case VOTE_REQUEST ->
                    new Message.VoteRequest(in.getLong(), in.getLong(), in.getLong(), flag(in));
            case VOTE_REPLY -> new Message.VoteReply(in.getLong(), flag(in));
            case APPEND_ENTRIES -> appendEntries(in);
            case APPEND_ACCEPTED -> new Message.AppendAccepted(in.getLong(), in.getLong());
            case APPEND_REJECTED ->
                    new Message.AppendRejected(
                            in.getLong(), in.getLong(), in.getLong(), in.getLong());
            case HEARTBEAT -> new Message.Heartbeat(in.getLong(), in.getLong(), in.getLong());
            case HEARTBEAT_REPLY -> new Message.HeartbeatReply(in.getLong(), in.getLong());
            case HEARTBEAT_REPLY_DISK_FULL ->
                    new Message.HeartbeatReply(in.getLong(), in.getLong(), true);
            case INSTALL_SNAPSHOT ->
                    new Message.InstallSnapshot(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            Bytes.wrap(payload(in)));
            case SNAPSHOT_REPLY ->
                    new Message.SnapshotReply(in.getLong(), in.getLong(), in.getLong());
            case REPAIR_NEEDED ->
                    new Message.RepairNeeded(in.getLong(), in.getLong(), in.getLong());
            case TIMEOUT_NOW -> new Message.TimeoutNow(in.getLong());
            case READ_INDEX_REQUEST -> new Message.ReadIndexRequest(in.getLong(), in.getLong());
            case READ_INDEX_REPLY ->
                    new Message.ReadIndexReply(in.getLong(), in.getLong(), in.getLong());
            default -> throw new PeerProtocolException("no message has type " + type);
        };
    }

    private static Message appendEntries(ByteBuffer in) throws PeerProtocolException {
        long term = in.getLong();
        long prevLogIndex = in.getLong();
        long prevLogTerm = in.getLong();
        return new Message.AppendEntries(
                term, prevLogIndex, prevLogTerm, entries(in), in.getLong());
    }

    private static List<Entry> entries(ByteBuffer in) throws PeerProtocolException {
        int count = in.getInt();
        if (count < 0 || count > in.remaining() / ENTRY_HEADER_BYTES) {
            throw new PeerProtocolException(
                    "a frame announces "
                            + Integer.toUnsignedString(count)
                            + " entries, but has only "
                            + in.remaining()
                            + " bytes left");
        }
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long index = in.getLong();
            long term = in.getLong();
            Entry.Kind kind = Entry.Kind.ofCode(in.get());
            entries.add(new Entry(index, term, kind, Bytes.wrap(payload(in))));
        }
        return entries;
    }

    private static byte[] payload(ByteBuffer in) throws PeerProtocolException {
        int sizeBytes = in.getInt();
        if (sizeBytes < 0 || sizeBytes > in.remaining()) {
            throw new PeerProtocolException("a payload is longer than its frame");
        }
        byte[] payload = new byte[sizeBytes];
        in.get(payload);
        return payload;
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    private static boolean flag(ByteBuffer in) throws PeerProtocolException {
        byte value = in.get();
        if (value != 0 && value != 1) {
            throw new PeerProtocolException("a boolean must be 0 or 1, not " + value);
        }
        return value == 1;
    }

    private static void putText(ByteBuffer out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        int sizeBytes = Math.min(utf8.length, REASON_BYTES_MAX);
        out.putShort((short) sizeBytes).put(utf8, 0, sizeBytes);
    }

    private static String text(ByteBuffer in) {
        int sizeBytes = in.getShort() & 0xFFFF;
        if (sizeBytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] utf8 = new byte[sizeBytes];
        in.get(utf8);
        return new String(utf8, StandardCharsets.UTF_8);
    }

    private static NodeId nodeId(ByteBuffer in) {
        return new NodeId(text(in));
    }

    /** Reads a cluster id, which has the same format as a node id. */
    private static String name(ByteBuffer in) {
        return nodeId(in).name();
    }
}
