package raft.harness.traffic.decode;

import java.util.Arrays;

/** The bytes of one direction that are still needed. Positions count from its first byte. */
final class Buffer {
    private static final byte[] EMPTY = {};

    private byte[] bytes = EMPTY;
    private long offset;
    private long start;
    private long end;
    private boolean isClosed;

    static Buffer of(byte[] whole) {
        Buffer buffer = new Buffer();
        buffer.bytes = whole;
        buffer.end = whole.length;
        buffer.isClosed = true;
        return buffer;
    }

    void append(byte[] more, int from, int length) {
        if (end - offset + length > bytes.length) {
            int kept = size();
            byte[] larger = new byte[kept + kept / 2 + Math.max(length, 256)];
            System.arraycopy(bytes, (int) (start - offset), larger, 0, kept);
            bytes = larger;
            offset = start;
        }
        System.arraycopy(more, from, bytes, (int) (end - offset), length);
        end += length;
    }

    void forgetBefore(long position) {
        start = position;
        if (start == end) {
            bytes = EMPTY;
            offset = end;
        }
    }

    int at(long position) {
        return bytes[(int) (position - offset)] & 0xff;
    }

    byte[] copy(long from, int length) {
        int index = (int) (from - offset);
        return Arrays.copyOfRange(bytes, index, index + length);
    }

    int capacity() {
        return bytes.length;
    }

    int size() {
        return (int) (end - start);
    }

    long end() {
        return end;
    }

    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }
}
