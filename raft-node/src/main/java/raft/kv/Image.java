package raft.kv;

import raft.base.Bytes;
import raft.base.Refusal;
import raft.client.ClientCodec;
import raft.client.ProtocolException;
import raft.client.Result;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A copy of a {@link KeyValueStore} at one log index. The thread that owns the store creates the
 * copy quickly, and any other thread can encode it.
 *
 * <p>The encoding has this layout. Integers are big-endian.
 *
 * <pre>
 * u16 format, u64 last index, u64 state hash
 * u32 number of keys; for each key, in order:
 *     u8 kind, u16 key length, key, fields that depend on the kind
 * u32 number of sessions; for each session, least recently used first:
 *     u64 id, u64 log index of the last use, u64 "lowest open" (see PROTOCOL.md)
 *     u32 number of answers; for each answer:
 *         u64 sequence number
 *         either u8 0, u32 length, result as encoded for clients
 *         or     u8 1, u8 reason of the refusal, u32 length, message
 * </pre>
 *
 * <p>Equal states give equal bytes. The bytes have no checksum, so the storage must protect them.
 * {@link KeyValueStore#restore} does check the decoded state against the state hash.
 */
public final class Image {
    private static final int FORMAT = 1;
    private static final int FIRST_BUFFER_BYTES = 1 << 11;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int SESSION_BYTES_MIN = 28;
    private static final int ANSWER_BYTES_MIN = 13;

    /**
     * A key and what it holds.
     *
     * @param item a copy that the store does not change
     */
    record Held(Bytes key, Item item) {}

    private final long lastIndex;
    private final long stateHash;
    private final List<Held> items;
    private final List<Sessions.Session> sessions;

    /**
     * Creates an image from copies of the store's items and sessions.
     *
     * @param sessions least recently used first
     */
    Image(long lastIndex, long stateHash, List<Held> items, List<Sessions.Session> sessions) {
        this.lastIndex = lastIndex;
        this.stateHash = stateHash;
        this.items = items;
        this.sessions = sessions;
    }

    /** Returns the index of the last applied command, or 0 if there was none. */
    public long lastIndex() {
        return lastIndex;
    }

    long stateHash() {
        return stateHash;
    }

    List<Held> items() {
        return items;
    }

    List<Sessions.Session> sessions() {
        return sessions;
    }

    /**
     * Passes the encoded state to {@code sink} in pieces. Every call produces the same bytes.
     * {@link KeyValueStore#restore} reads them.
     *
     * @param sink must not keep a piece, because the buffer is reused
     */
    public void writeTo(Consumer<ByteBuffer> sink) {
        Writer out = new Writer(sink);
        out.u16(FORMAT).u64(lastIndex).u64(stateHash);
        out.u32(items.size());
        items.forEach(out::held);
        out.u32(sessions.size());
        sessions.forEach(out::session);
        out.flush();
    }

    /** Returns the whole encoded state in memory. Fails if it needs 2 GiB or more. */
    public Bytes bytes() {
        long[] sizeBytes = {0};
        writeTo(piece -> sizeBytes[0] += piece.remaining());
        ByteBuffer all = ByteBuffer.allocate(Math.toIntExact(sizeBytes[0]));
        writeTo(all::put);
        return Bytes.wrap(all.array());
    }

    static Image read(InputStream bytes, long sizeBytes)
            throws IOException, UnreadableSnapshotException {
        Reader in = new Reader(bytes, sizeBytes);
        int format = in.u16();
        if (format != FORMAT) {
            throw new UnreadableSnapshotException(
                    "the snapshot has format " + format + ", this software reads format " + FORMAT);
        }
        long lastIndex = in.u64();
        long stateHash = in.u64();
        List<Held> items = new ArrayList<>();
        for (int left = in.count(3); left > 0; left--) {
            items.add(in.held());
        }
        List<Sessions.Session> sessions = new ArrayList<>();
        for (int left = in.count(SESSION_BYTES_MIN); left > 0; left--) {
            sessions.add(in.session());
        }
        in.end();
        return new Image(lastIndex, stateHash, items, sessions);
    }

    /**
     * Collects fields in a buffer. A field that is larger than the buffer goes straight to {@code
     * sink}.
     */
    private static final class Writer {
        private ByteBuffer out = ByteBuffer.allocate(FIRST_BUFFER_BYTES);
        private final Consumer<ByteBuffer> sink;

        Writer(Consumer<ByteBuffer> sink) {
            this.sink = sink;
        }

        void flush() {
            if (out.position() > 0) {
                sink.accept(out.flip());
                out.clear();
            }
        }

        Writer u8(int value) {
            room(Byte.BYTES).put((byte) value);
            return this;
        }

        Writer u16(int value) {
            room(Short.BYTES).putShort((short) value);
            return this;
        }

        Writer u32(int value) {
            room(Integer.BYTES).putInt(value);
            return this;
        }

        Writer u64(long value) {
            room(Long.BYTES).putLong(value);
            return this;
        }

        Writer bytes(Bytes bytes) {
            u32(bytes.sizeBytes()).content(bytes);
            return this;
        }

        void held(Held held) {
            u8(held.item.kind().code).u16(held.key.sizeBytes()).content(held.key);
            switch (held.item) {
                case Item.Plain(Bytes value, long version, _) -> u64(version).bytes(value);
                case Item.Counter(long total) -> u64(total);
                case Item.Lock(Bytes owner, long token) -> u64(token).bytes(owner);
                case Item.Sequence sequence -> elements(sequence.elements());
                case Item.Members members -> elements(members.elements());
            }
        }

        private void elements(List<Bytes> elements) {
            u32(elements.size());
            elements.forEach(this::bytes);
        }

        void session(Sessions.Session session) {
            u64(session.id).u64(session.lastUsedIndex()).u64(session.lowestOpen());
            u32(session.answers().size());
            session.answers().forEach(this::answer);
        }

        private void answer(long sequence, Applied answer) {
            u64(sequence);
            switch (answer) {
                case Applied.Answered(Result result) ->
                        u8(0).bytes(ClientCodec.encodeResult(result));
                case Applied.Rejected(Refusal reason, String message) ->
                        u8(1).u8(reason.code()).bytes(Bytes.ofText(message));
                case Applied.Forgotten() ->
                        throw new IllegalStateException("a forgotten answer cannot be saved");
            }
        }

        private void content(Bytes bytes) {
            if (bytes.sizeBytes() > BUFFER_BYTES) {
                flush();
                sink.accept(ByteBuffer.wrap(bytes.unsafeArray()).asReadOnlyBuffer());
            } else {
                room(bytes.sizeBytes()).put(bytes.unsafeArray());
            }
        }

        private ByteBuffer room(int sizeBytes) {
            while (out.remaining() < sizeBytes && out.capacity() < BUFFER_BYTES) {
                out = ByteBuffer.allocate(2 * out.capacity()).put(out.flip());
            }
            if (out.remaining() < sizeBytes) {
                flush();
            }
            return out;
        }
    }

    /**
     * Refuses truncated input. Checks each length against the remaining bytes before allocating.
     */
    private static final class Reader {
        private final DataInputStream in;
        private final long sizeBytes;
        private long leftBytes;

        Reader(InputStream in, long sizeBytes) {
            this.in = new DataInputStream(in);
            this.sizeBytes = sizeBytes;
            this.leftBytes = sizeBytes;
        }

        private long position() {
            return sizeBytes - leftBytes;
        }

        /** Returns the stream after checking that it has this many bytes left. */
        private DataInputStream need(int wantedBytes) throws UnreadableSnapshotException {
            if (wantedBytes < 0 || leftBytes < wantedBytes) {
                throw new UnreadableSnapshotException(
                        "the snapshot is cut short at byte " + position());
            }
            leftBytes -= wantedBytes;
            return in;
        }

        long u64() throws IOException, UnreadableSnapshotException {
            return need(Long.BYTES).readLong();
        }

        int u16() throws IOException, UnreadableSnapshotException {
            return need(Short.BYTES).readUnsignedShort();
        }

        int u8() throws IOException, UnreadableSnapshotException {
            return need(1).readUnsignedByte();
        }

        int count(int bytesMin) throws IOException, UnreadableSnapshotException {
            int count = need(Integer.BYTES).readInt();
            if (count < 0 || count > leftBytes / bytesMin) {
                throw new UnreadableSnapshotException(
                        "the snapshot is too short to hold "
                                + Integer.toUnsignedString(count)
                                + " items at byte "
                                + position());
            }
            return count;
        }

        Bytes bytes(int wantedBytes) throws IOException, UnreadableSnapshotException {
            need(wantedBytes);
            byte[] bytes = new byte[wantedBytes];
            in.readFully(bytes);
            return Bytes.wrap(bytes);
        }

        Bytes bytes() throws IOException, UnreadableSnapshotException {
            return bytes(need(Integer.BYTES).readInt());
        }

        Held held() throws IOException, UnreadableSnapshotException {
            int kind = u8();
            Bytes key = bytes(u16());
            return new Held(key, item(kind));
        }

        private Item item(int code) throws IOException, UnreadableSnapshotException {
            for (Item.Kind kind : Item.Kind.values()) {
                if (kind.code == code) {
                    return item(kind);
                }
            }
            throw new UnreadableSnapshotException(
                    "the snapshot has an item of unknown kind " + code + " at byte " + position());
        }

        private Item item(Item.Kind kind) throws IOException, UnreadableSnapshotException {
            return switch (kind) {
                case PLAIN -> {
                    long version = u64();
                    yield Item.Plain.of(bytes(), version);
                }
                case COUNTER -> new Item.Counter(u64());
                case LOCK -> {
                    long token = u64();
                    yield new Item.Lock(bytes(), token);
                }
                case LIST, QUEUE -> {
                    Item.Sequence sequence = new Item.Sequence(kind);
                    for (int left = count(Integer.BYTES); left > 0; left--) {
                        sequence.add(bytes());
                    }
                    yield sequence;
                }
                case SET -> {
                    Item.Members members = new Item.Members();
                    for (int left = count(Integer.BYTES); left > 0; left--) {
                        members.add(bytes());
                    }
                    yield members;
                }
            };
        }

        Sessions.Session session() throws IOException, UnreadableSnapshotException {
            long id = u64();
            Sessions.Session session = new Sessions.Session(id, u64());
            session.forgetBelow(u64());
            TreeMap<Long, Applied> answers = new TreeMap<>();
            for (int left = count(ANSWER_BYTES_MIN); left > 0; left--) {
                long sequence = u64();
                answers.put(sequence, answer());
            }
            answers.forEach(session::keep);
            return session;
        }

        private Applied answer() throws IOException, UnreadableSnapshotException {
            if (u8() == 1) {
                Refusal reason = Refusal.ofCode(u8());
                return new Applied.Rejected(reason, bytes().text());
            }
            Bytes result = bytes();
            try {
                return new Applied.Answered(ClientCodec.decodeResult(result));
            } catch (ProtocolException e) {
                throw new UnreadableSnapshotException(
                        "the snapshot has an invalid answer at byte " + position());
            }
        }

        void end() throws UnreadableSnapshotException {
            if (leftBytes > 0) {
                throw new UnreadableSnapshotException(
                        leftBytes + " bytes are left over after the snapshot");
            }
        }
    }
}
