package raft.kv;

import raft.base.Bytes;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** 64-bit fingerprints, the same on every machine. Not cryptographic. */
final class Hash {
    /** Odd, so that multiplying by it loses no bits. */
    private static final long BASE = 0x9E3779B97F4A7C15L;

    private Hash() {}

    /** The finaliser of MurmurHash3: every input bit reaches every output bit. */
    static long mix(long x) {
        long h = (x ^ (x >>> 33)) * 0xFF51AFD7ED558CCDL;
        h = (h ^ (h >>> 33)) * 0xC4CEB9FE1A85EC53L;
        return h ^ (h >>> 33);
    }

    /**
     * Hashes eight bytes at a time. The length goes in first, so that hashing "ab" and then "c"
     * gives a different result than hashing "a" and then "bc".
     */
    static long mix(long seed, Bytes bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes.unsafeArray()).order(ByteOrder.LITTLE_ENDIAN);
        long hash = mix((seed + BASE) ^ bytes.sizeBytes());
        while (in.remaining() >= Long.BYTES) {
            hash = mix(hash ^ in.getLong());
        }
        long tail = 0;
        while (in.hasRemaining()) {
            tail = (tail << 8) | Byte.toUnsignedLong(in.get());
        }
        return mix(hash ^ tail);
    }

    /** Hashes two numbers; their order matters. */
    static long mix(long first, long second) {
        return mix(mix(first + BASE) ^ second);
    }

    /**
     * Returns a sequence's fingerprint after an element was appended. The fingerprint is the sum of
     * element × BASE^(number of elements after it). This form lets {@link #withoutFirst} subtract
     * the first element.
     */
    static long appended(long sequence, long element) {
        return sequence * BASE + element;
    }

    /**
     * Returns a sequence's fingerprint after its first element was removed.
     *
     * @param count number of elements before the removal, ≥ 1
     */
    static long withoutFirst(long sequence, long element, int count) {
        long power = 1;
        long square = BASE;
        for (int left = count - 1; left > 0; left >>= 1) {
            if ((left & 1) == 1) {
                power *= square;
            }
            square *= square;
        }
        return sequence - element * power;
    }
}
