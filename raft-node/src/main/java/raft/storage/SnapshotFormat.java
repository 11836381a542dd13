package raft.storage;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.core.Configuration;
import raft.core.Snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The layout of a snapshot, without any file access. All numbers are big-endian. A snapshot is sent
 * over the network in the same format as it is stored. Each field below is shown with its byte
 * offset.
 *
 * <pre>
 *  0 magic "RAFTSNAP"                40 long size of the whole file
 *  8 int  format version             48 int  size of the configuration
 * 12 int  CRC32C of all other bytes  52 int  zero
 * 16 long index of the last entry    56 the configuration, then the state machine's state
 * 24 long its term
 * 32 long index of the configuration
 * </pre>
 */
public final class SnapshotFormat {
    public static final int HEADER_BYTES = 56;

    private static final long MAGIC = 0x52414654534E4150L;
    private static final int FORMAT_VERSION = 1;

    private static final String PREFIX = "snapshot-";
    private static final String SUFFIX = ".snap";
    private static final int INDEX_DIGITS = 20;

    private SnapshotFormat() {}

    /** A complete, undamaged snapshot on the disk. */
    public record Loaded(Snapshot snapshot, SavedState state) {}

    /** Returns a file name with the zero-padded index, so that names sort by index. */
    public static String fileName(long index) {
        String digits = Long.toString(index);
        return PREFIX + "0".repeat(INDEX_DIGITS - digits.length()) + digits + SUFFIX;
    }

    public static boolean isFileName(String name) {
        return name.length() == PREFIX.length() + INDEX_DIGITS + SUFFIX.length()
                && name.startsWith(PREFIX)
                && name.endsWith(SUFFIX);
    }

    /**
     * Encodes the head, which is everything before the state. {@link #setChecksum} fills in the
     * checksum later.
     */
    static ByteBuffer encodeHead(
            long index,
            long term,
            long configurationIndex,
            Configuration members,
            long stateBytes) {
        byte[] configuration = members.encode().unsafeArray();
        ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES + configuration.length);
        head.putLong(0, MAGIC).putInt(8, FORMAT_VERSION);
        head.putLong(16, index).putLong(24, term).putLong(32, configurationIndex);
        head.putLong(40, head.capacity() + stateBytes);
        return head.putInt(48, configuration.length).put(HEADER_BYTES, configuration);
    }

    /** Returns a checksum that covers only the head. The caller must add the remaining bytes. */
    static CRC32C checksumOf(ByteBuffer head) {
        CRC32C crc = new CRC32C();
        crc.update(head.slice(0, 12));
        crc.update(head.slice(16, head.limit() - 16));
        return crc;
    }

    /** Writes the checksum into the head. */
    static void setChecksum(ByteBuffer head, CRC32C crc) {
        head.putInt(12, (int) crc.getValue());
    }

    /** Returns whether a file that starts with these bytes may be a snapshot of this format. */
    static boolean isHead(ByteBuffer head) {
        return head.limit() >= HEADER_BYTES
                && head.getLong(0) == MAGIC
                && head.getInt(8) == FORMAT_VERSION;
    }

    /**
     * Returns whether the file is complete and undamaged.
     *
     * @param sizeBytes actual size of the whole file
     * @param crc checksum of the head and everything after it
     */
    static boolean isWhole(ByteBuffer head, long sizeBytes, CRC32C crc) {
        return head.getLong(40) == sizeBytes
                && head.getInt(12) == (int) crc.getValue()
                && head.getInt(48) >= 0
                && head.getInt(48) <= sizeBytes - HEADER_BYTES;
    }

    /** Returns the size of the configuration, which precedes the state. */
    static int configurationBytes(ByteBuffer head) {
        return head.getInt(48);
    }

    /** Decodes a snapshot's metadata. Returns null if the configuration is invalid. */
    static @Nullable Snapshot decode(ByteBuffer head, ByteBuffer configuration) {
        byte[] members = new byte[configuration.remaining()];
        configuration.get(members);
        try {
            return new Snapshot(
                    head.getLong(16),
                    head.getLong(24),
                    head.getLong(40),
                    head.getLong(32),
                    Configuration.decode(Bytes.wrap(members)));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
