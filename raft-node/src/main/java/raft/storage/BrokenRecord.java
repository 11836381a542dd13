package raft.storage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * A record of the log whose checksum is wrong. Tells a torn write from damage to a whole record.
 *
 * <p>Segments are filled with zeros before they are used. So a torn record has zeros in a whole
 * sector, or from some byte to its end. Any other broken record was written completely, and may
 * have been acknowledged.
 *
 * <p>One flipped bit can imitate a torn write: it can make the length greater, or clear the last
 * byte. The checksum shows where such a bit is.
 */
final class BrokenRecord {
    private static final int SECTOR_BYTES = 512;
    private static final int LENGTH_AT = Integer.BYTES;

    /** No entry ends with so many zeros, even with a flipped bit. */
    private static final int UNWRITTEN_BYTES_MIN = 16;

    /** The polynomial of CRC32C, with its bits reversed. */
    private static final int POLYNOMIAL = 0x82F63B78;

    /** From the record's first byte to the end of the segment. */
    private final ByteBuffer bytes;

    private final long salt;
    private final boolean lacksSector;

    /** The record as it was written, or null if that is unknown. */
    private final @Nullable ByteBuffer original;

    BrokenRecord(ByteBuffer segment, int offset, long salt) {
        this.bytes = segment.slice(offset, segment.limit() - offset);
        this.salt = salt;
        int sizeBytes = hasHeader() ? sizeWith(bytes.getInt(LENGTH_AT)) : -1;
        this.lacksSector = lacksSector(segment, offset, offset + sizeBytes);
        this.original = hasHeader() ? findOriginal() : null;
    }

    /** Returns whether no torn write looks like this. */
    boolean isDamaged() {
        if (original != null) {
            return true;
        }
        boolean wasBegun =
                hasHeader() && WalFormat.type(bytes, 0) != 0 && WalFormat.sequence(bytes, 0) != 0;
        if (!wasBegun || lacksSector) {
            return false;
        }
        int sizeBytes = sizeWith(bytes.getInt(LENGTH_AT));
        boolean isPossible = sizeBytes >= 0 && WalFormat.isKnownType(WalFormat.type(bytes, 0));
        return !isPossible || bytes.get(sizeBytes - 1) != 0;
    }

    /**
     * Returns the whole record if only its last set bit is missing, and otherwise null. A torn
     * write and damage both explain that. To keep the record is right in both cases.
     */
    @Nullable ByteBuffer completed() {
        return original != null && isZero(bytes, bytes.mismatch(original), original.limit())
                ? original
                : null;
    }

    /** Returns the best knowledge of a damaged record. Its header may be wrong. */
    ByteBuffer content() {
        return original != null ? original : bytes;
    }

    /** Returns the size of a damaged record, or -1 if it is impossible. */
    int sizeBytes() {
        return sizeWith(content().getInt(LENGTH_AT));
    }

    /**
     * Returns whether a sector that ends between these offsets was never written. In the first
     * sector, the bytes before {@code from} are ignored.
     */
    static boolean lacksSector(ByteBuffer segment, int from, int to) {
        int start = from;
        for (int end = (from / SECTOR_BYTES + 1) * SECTOR_BYTES; end <= to; end += SECTOR_BYTES) {
            if (isZero(segment, start, end)) {
                return true;
            }
            start = end;
        }
        return false;
    }

    private static boolean isZero(ByteBuffer bytes, int from, int to) {
        return WalFormat.dataEnd(bytes.slice(from, to - from)) == 0;
    }

    private boolean hasHeader() {
        return bytes.limit() >= WalFormat.RECORD_HEADER_BYTES
                && !isZero(bytes, 0, WalFormat.RECORD_HEADER_BYTES);
    }

    private int sizeWith(int payloadBytes) {
        boolean fits =
                payloadBytes >= 0
                        && payloadBytes <= WalFormat.PAYLOAD_BYTES_MAX
                        && WalFormat.recordBytes(payloadBytes) <= bytes.limit();
        return fits ? WalFormat.recordBytes(payloadBytes) : -1;
    }

    private @Nullable ByteBuffer findOriginal() {
        int payloadBytes = bytes.getInt(LENGTH_AT);
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            ByteBuffer record = withLength(payloadBytes ^ (1 << bit));
            if (record != null) {
                return record;
            }
        }
        // The last record ends where the data ends, whatever its length says.
        int dataBytes = WalFormat.dataEnd(bytes) - WalFormat.RECORD_HEADER_BYTES;
        for (int padding = 0; padding < Long.BYTES; padding++) {
            ByteBuffer record = withLength(dataBytes - padding);
            if (record != null) {
                return record;
            }
        }
        int sizeBytes = sizeWith(payloadBytes);
        boolean isWhole =
                sizeBytes >= 0
                        && !lacksSector
                        && !isZero(bytes, sizeBytes - UNWRITTEN_BYTES_MIN, sizeBytes);
        return isWhole ? withBitRestored(copy(sizeBytes)) : null;
    }

    private @Nullable ByteBuffer withLength(int payloadBytes) {
        int sizeBytes = sizeWith(payloadBytes);
        return sizeBytes < 0 ? null : ifValid(copy(sizeBytes).putInt(LENGTH_AT, payloadBytes));
    }

    /**
     * A CRC is linear. So the difference of the two checksums is the flipped bit, shifted through
     * the CRC's register once for each bit up to the record's end. This shifts it back.
     */
    private @Nullable ByteBuffer withBitRestored(ByteBuffer record) {
        int checksum = WalFormat.checksum(record, 0, record.limit(), salt);
        int difference = checksum ^ record.getInt(0);
        if (Integer.bitCount(difference) == 1) {
            return ifValid(record.putInt(0, checksum));
        }
        for (int bit = record.limit() * Byte.SIZE - 1; bit >= Integer.SIZE; bit--) {
            difference = difference < 0 ? ((difference ^ POLYNOMIAL) << 1) | 1 : difference << 1;
            if (difference == 1) {
                int at = bit / Byte.SIZE;
                return ifValid(record.put(at, (byte) (record.get(at) ^ (1 << (bit % Byte.SIZE)))));
            }
        }
        return null;
    }

    private ByteBuffer copy(int sizeBytes) {
        return ByteBuffer.allocate(sizeBytes).put(0, bytes, 0, sizeBytes);
    }

    private @Nullable ByteBuffer ifValid(ByteBuffer record) {
        return WalFormat.validRecordBytes(record, 0, salt) == record.limit() ? record : null;
    }
}
