package raft.harness.traffic.decode;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

/** One reader's position in a buffer. Indexes count from that position. */
final class Input {
    private final Buffer buffer;
    private long position;

    /** No line ends between the position and this one, which keeps the search linear. */
    private long searched;

    Input(Buffer buffer, long position) {
        this.buffer = buffer;
        this.position = position;
    }

    static Input of(byte[] whole) {
        return new Input(Buffer.of(whole), 0);
    }

    static Input unfinished(byte[] start) {
        Buffer buffer = new Buffer();
        buffer.append(start, 0, start.length);
        return new Input(buffer, 0);
    }

    /** Returns an independent input at the same position. */
    Input fork() {
        return new Input(buffer, position);
    }

    long position() {
        return position;
    }

    int size() {
        return (int) (buffer.end() - position);
    }

    boolean isClosed() {
        return buffer.isClosed();
    }

    /** Returns a byte, or -1 if it has not arrived. */
    int at(int index) {
        return index < size() ? buffer.at(position + index) : -1;
    }

    long bigEndian(int index, int width) {
        long value = 0;
        for (int i = 0; i < width; i++) {
            value = value << 8 | at(index + i);
        }
        return value;
    }

    long littleEndian(int index, int width) {
        return Long.reverseBytes(bigEndian(index, width)) >>> (Long.SIZE - 8 * width);
    }

    /** Returns whether the bytes that have arrived agree with a text at the given index. */
    boolean mayHave(int index, String text) {
        for (int i = 0; i < text.length() && index + i < size(); i++) {
            if (at(index + i) != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    boolean has(int index, String text) {
        return size() >= index + text.length() && mayHave(index, text);
    }

    byte[] copy(int index, int length) {
        return buffer.copy(position + index, length);
    }

    byte[] take(int length) {
        byte[] bytes = copy(0, length);
        skip(length);
        return bytes;
    }

    void skip(int length) {
        position += length;
    }

    /** Takes a line without its end, or returns null if the line is not complete. */
    @Nullable String takeLine() {
        int index = (int) Math.max(0, searched - position);
        while (index < size() && at(index) != '\n') {
            Unreadable.unless(at(index) >= ' ' || isBlank(at(index)), "a line is not text");
            Unreadable.unless(++index <= Limits.HEADER_BYTES, "a line is longer than 64 KB");
        }
        searched = position + index;
        if (index == size()) {
            return null;
        }
        int length = index > 0 && at(index - 1) == '\r' ? index - 1 : index;
        return new String(take(index + 1), 0, length, ISO_8859_1);
    }

    static boolean isBlank(int b) {
        return b == ' ' || b == '\n' || b == '\r' || b == '\t';
    }

    static boolean isDigit(int b) {
        return b >= '0' && b <= '9';
    }

    static boolean isLetter(int b) {
        return (b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z');
    }
}
