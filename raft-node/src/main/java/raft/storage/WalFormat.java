package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.core.Entry;
import raft.core.LogEnd;
import raft.core.LogWrite;
import raft.core.LogWrite.HardState;
import raft.core.NodeId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * The layout of the log's files (segments) and their numbered records. Does no I/O. The tables give
 * the offset, type and meaning of each field. All numbers are big-endian.
 *
 * <pre>
 * segment header, 192 bytes         record, padded with zeros to a multiple of 8
 *   0 magic "RAFTWAL\0"               0 int  CRC32C of the segment's salt and all other bytes
 *   8 int  format version             4 int  payload bytes, without padding
 *  12 int  CRC32C of all other bytes  8 byte type: 1 hard state, 2 entry, 3 truncation, 4 start
 *  16 long first sequence number      9 byte kind of entry; in a start record, 1 if later entries stay
 *  24 long salt                      12 int  how many records of the same batch come before
 *  32 long size of the file          16 long sequence number
 *  40 long term                      24 long index      32 long term      40 payload
 *  48 long base index
 *  56 long base term
 *  64 long last index
 *  72 byte length of the vote, then the vote
 * </pre>
 *
 * <p>A start record ({@link LogWrite.StartAfter}) removes the entries that a snapshot covers.
 *
 * <p>From byte 40 on, the header summarises all records before this segment. So recovery can start
 * with any segment after older ones were deleted (Raft paper, §7).
 *
 * <p>Each segment has a new random salt, which is part of every checksum. So a leftover record of
 * another segment is not valid here. Neither is a client's value that looks like a record.
 *
 * <p>The records that one fsync covers form a batch. Each record stores its position in its batch.
 * Recovery needs this to tell an interrupted write from damage to durable data. Recovery also
 * assumes that a sector of only zeros was never written. So payloads are XORed with the salt: even
 * if a client writes only zeros, they are not stored as zeros.
 */
public final class WalFormat {
    public static final int SEGMENT_HEADER_BYTES = 192;
    public static final int RECORD_HEADER_BYTES = 40;

    /** Greater than any entry that a node accepts. Protects against a damaged length field. */
    public static final int PAYLOAD_BYTES_MAX = 64 << 20;

    static final int FORMAT_VERSION = 2;
    static final byte HARD_STATE = 1;
    static final byte ENTRY = 2;
    static final byte TRUNCATE = 3;
    static final byte START = 4;

    private static final long MAGIC = 0x524146545741_4C00L;
    private static final int ALIGNMENT_BYTES = 8;
    private static final String SEGMENT_PREFIX = "wal-";
    private static final String SEGMENT_SUFFIX = ".log";
    private static final int SEQUENCE_DIGITS = 20;

    private WalFormat() {}

    /**
     * The content of a segment's header.
     *
     * @param before summary of the records before the segment
     */
    public record SegmentHeader(long firstSequence, long salt, long sizeBytes, Before before) {}

    /**
     * A summary of all records before some position. It contains no entries.
     *
     * @param baseIndex the log starts after this index
     * @param lastIndex index of the last entry, or the base index if the log is empty
     */
    public record Before(HardState hardState, long baseIndex, long baseTerm, long lastIndex) {
        static final Before NOTHING = new Before(HardState.INITIAL, 0, 0, 0);

        Before with(HardState next) {
            return new Before(next, baseIndex, baseTerm, lastIndex);
        }

        Before withLast(long index) {
            return new Before(hardState, baseIndex, baseTerm, index);
        }

        Before with(LogWrite.StartAfter start) {
            long last = start.keepsSuffix() ? lastIndex : start.index();
            return new Before(hardState, start.index(), start.term(), last);
        }
    }

    /** Returns a file name with the zero-padded sequence number, so that names sort by it. */
    public static String segmentName(long firstSequence) {
        String digits = Long.toString(firstSequence);
        return SEGMENT_PREFIX
                + "0".repeat(SEQUENCE_DIGITS - digits.length())
                + digits
                + SEGMENT_SUFFIX;
    }

    public static boolean isSegmentName(String name) {
        return name.length() == SEGMENT_PREFIX.length() + SEQUENCE_DIGITS + SEGMENT_SUFFIX.length()
                && name.startsWith(SEGMENT_PREFIX)
                && name.endsWith(SEGMENT_SUFFIX);
    }

    /** Encodes the header of a segment. */
    public static ByteBuffer encodeHeader(SegmentHeader header) {
        ByteBuffer bytes = ByteBuffer.allocate(SEGMENT_HEADER_BYTES);
        bytes.putLong(0, MAGIC).putInt(8, FORMAT_VERSION);
        bytes.putLong(16, header.firstSequence).putLong(24, header.salt);
        bytes.putLong(32, header.sizeBytes);
        Before before = header.before;
        bytes.putLong(40, before.hardState.term()).putLong(48, before.baseIndex);
        bytes.putLong(56, before.baseTerm).putLong(64, before.lastIndex);
        byte[] vote = vote(before.hardState);
        bytes.put(72, (byte) vote.length).put(73, vote);
        bytes.putInt(12, headerChecksum(bytes));
        return bytes;
    }

    /**
     * Decodes a segment's header. Returns null if the bytes are not a valid header of this format.
     *
     * @param bytes a segment from its first byte; the buffer's position does not matter
     */
    public static @Nullable SegmentHeader decodeHeader(ByteBuffer bytes) {
        if (bytes.limit() < SEGMENT_HEADER_BYTES
                || bytes.getLong(0) != MAGIC
                || bytes.getInt(8) != FORMAT_VERSION
                || bytes.getInt(12) != headerChecksum(bytes)) {
            return null;
        }
        byte[] vote = new byte[Math.min(bytes.get(72) & 0xFF, SEGMENT_HEADER_BYTES - 73)];
        bytes.get(73, vote);
        HardState hardState;
        try {
            hardState = hardState(bytes.getLong(40), vote);
        } catch (IllegalArgumentException e) {
            return null;
        }
        return new SegmentHeader(
                bytes.getLong(16),
                bytes.getLong(24),
                bytes.getLong(32),
                new Before(hardState, bytes.getLong(48), bytes.getLong(56), bytes.getLong(64)));
    }

    /** Returns the salt of a header that may be damaged. A flipped bit of the salt is corrected. */
    static long salt(ByteBuffer segment) {
        ByteBuffer header =
                ByteBuffer.allocate(SEGMENT_HEADER_BYTES).put(0, segment, 0, SEGMENT_HEADER_BYTES);
        long stored = header.getLong(24);
        for (int bit = 0; bit < Long.SIZE; bit++) {
            long salt = stored ^ (1L << bit);
            if (headerChecksum(header.putLong(24, salt)) == header.getInt(12)) {
                return salt;
            }
        }
        return stored;
    }

    /** Returns the offset after the last byte that is not zero. */
    static int dataEnd(ByteBuffer bytes) {
        int end = bytes.limit();
        while (end >= Long.BYTES && bytes.getLong(end - Long.BYTES) == 0) {
            end -= Long.BYTES;
        }
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    private static int headerChecksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, 12));
        crc.update(bytes.slice(16, SEGMENT_HEADER_BYTES - 16));
        return (int) crc.getValue();
    }

    /** Returns the size of a record with this payload in the file. */
    public static int recordBytes(int payloadBytes) {
        return (RECORD_HEADER_BYTES + payloadBytes + ALIGNMENT_BYTES - 1) & -ALIGNMENT_BYTES;
    }

    /** Appends a record without its checksum, which {@link #seal} adds. */
    static void putHardState(ByteBuffer out, HardState state, long sequence, int batchOffset) {
        put(out, HARD_STATE, 0, sequence, batchOffset, 0, state.term(), vote(state));
    }

    private static byte[] vote(HardState state) {
        NodeId votedFor = state.votedFor();
        return votedFor == null ? new byte[0] : votedFor.name().getBytes(StandardCharsets.US_ASCII);
    }

    /** Appends a record without its checksum, which {@link #seal} adds. */
    static void putEntry(ByteBuffer out, Entry entry, long sequence, int batchOffset) {
        byte[] payload = entry.payload().unsafeArray();
        int kind = entry.kind().code();
        put(out, ENTRY, kind, sequence, batchOffset, entry.index(), entry.term(), payload);
    }

    /** Appends a record without its checksum, which {@link #seal} adds. */
    static void putTruncate(ByteBuffer out, long fromIndex, long sequence, int batchOffset) {
        put(out, TRUNCATE, 0, sequence, batchOffset, fromIndex, 0, new byte[0]);
    }

    /** Appends a record without its checksum, which {@link #seal} adds. */
    static void putStart(
            ByteBuffer out, LogWrite.StartAfter start, long sequence, int batchOffset) {
        int keeps = start.keepsSuffix() ? 1 : 0;
        put(out, START, keeps, sequence, batchOffset, start.index(), start.term(), new byte[0]);
    }

    private static void put(
            ByteBuffer out,
            byte type,
            int kind,
            long sequence,
            int batchOffset,
            long index,
            long term,
            byte[] payload) {
        out.putInt(0).putInt(payload.length);
        out.put(type).put((byte) kind).putShort((short) 0).putInt(batchOffset);
        out.putLong(sequence).putLong(index).putLong(term).put(payload);
        for (int padding = recordBytes(payload.length) - RECORD_HEADER_BYTES - payload.length;
                padding > 0;
                padding--) {
            out.put((byte) 0);
        }
    }

    /**
     * XORs the payloads with their segment's salt and sets the checksums, for all records from
     * offset 0 to the buffer's limit.
     */
    static void seal(ByteBuffer records, long salt) {
        for (int at = 0; at < records.limit(); ) {
            int sizeBytes = recordBytes(records.getInt(at + 4));
            whiten(records, at + RECORD_HEADER_BYTES, at + sizeBytes, salt);
            records.putInt(at, checksum(records, at, sizeBytes, salt));
            at += sizeBytes;
        }
    }

    /** XORs the payload with the salt, including padding; records are padded to whole longs. */
    private static void whiten(ByteBuffer bytes, int from, int to, long salt) {
        for (int at = from; at < to; at += Long.BYTES) {
            bytes.putLong(at, bytes.getLong(at) ^ salt);
        }
    }

    /** Returns the size of the valid record at {@code offset}, or -1 if there is none. */
    static int validRecordBytes(ByteBuffer segment, int offset, long salt) {
        if (segment.limit() - offset < RECORD_HEADER_BYTES) {
            return -1;
        }
        byte type = type(segment, offset);
        int payloadBytes = segment.getInt(offset + 4);
        if (!isKnownType(type)) {
            return -1;
        }
        if (payloadBytes < 0 || payloadBytes > PAYLOAD_BYTES_MAX) {
            return -1;
        }
        int sizeBytes = recordBytes(payloadBytes);
        if (sizeBytes > segment.limit() - offset
                || segment.getInt(offset) != checksum(segment, offset, sizeBytes, salt)) {
            return -1;
        }
        return sizeBytes;
    }

    static int checksum(ByteBuffer bytes, int offset, int sizeBytes, long salt) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(salt).array());
        crc.update(bytes.slice(offset + 4, sizeBytes - 4));
        return (int) crc.getValue();
    }

    static boolean isKnownType(byte type) {
        return type >= HARD_STATE && type <= START;
    }

    static byte type(ByteBuffer segment, int offset) {
        return segment.get(offset + 8);
    }

    static long sequence(ByteBuffer segment, int offset) {
        return segment.getLong(offset + 16);
    }

    /** Returns the sequence number of the first record in the same batch. */
    static long batchFirstSequence(ByteBuffer segment, int offset) {
        return sequence(segment, offset) - segment.getInt(offset + 12);
    }

    static long index(ByteBuffer segment, int offset) {
        return segment.getLong(offset + 24);
    }

    /** Returns the term and index in an entry record or a start record. */
    static LogEnd end(ByteBuffer segment, int offset) {
        return new LogEnd(segment.getLong(offset + 32), index(segment, offset));
    }

    /**
     * Decodes an entry.
     *
     * @throws IllegalArgumentException if the record's values are impossible for an entry
     */
    static Entry entry(ByteBuffer segment, int offset, long salt) {
        Entry.Kind kind = Entry.Kind.ofCode(segment.get(offset + 9));
        long term = segment.getLong(offset + 32);
        Bytes payload = Bytes.wrap(payload(segment, offset, salt));
        return new Entry(index(segment, offset), term, kind, payload);
    }

    /**
     * Decodes a hard state.
     *
     * @throws IllegalArgumentException if the vote is not a node id
     */
    static HardState hardState(ByteBuffer segment, int offset, long salt) {
        return hardState(segment.getLong(offset + 32), payload(segment, offset, salt));
    }

    private static HardState hardState(long term, byte[] vote) {
        return new HardState(
                term,
                vote.length == 0 ? null : new NodeId(new String(vote, StandardCharsets.US_ASCII)));
    }

    static LogWrite.StartAfter start(ByteBuffer segment, int offset) {
        return new LogWrite.StartAfter(
                index(segment, offset), segment.getLong(offset + 32), segment.get(offset + 9) == 1);
    }

    private static byte[] payload(ByteBuffer segment, int offset, long salt) {
        byte[] payload = new byte[segment.getInt(offset + 4)];
        int from = offset + RECORD_HEADER_BYTES;
        ByteBuffer plain = ByteBuffer.wrap(payload);
        while (plain.remaining() >= Long.BYTES) {
            plain.putLong(segment.getLong(from + plain.position()) ^ salt);
        }
        int rest = plain.position();
        for (int i = rest; i < payload.length; i++) {
            payload[i] = (byte) (segment.get(from + i) ^ salt >>> (56 - 8 * (i - rest)));
        }
        return payload;
    }
}
