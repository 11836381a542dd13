package raft.harness.traffic.decode;

/** Bounds the time and memory that one message may take. An instance counts its values. */
final class Limits {
    static final int MESSAGE_BYTES = 16 << 20;
    static final int HEADER_BYTES = 64 << 10;
    static final int DEPTH = 64;

    /** A value takes up to a few hundred bytes of the heap. */
    static final int VALUES = (int) Math.min(1_000_000, Runtime.getRuntime().maxMemory() / 1_000);

    /** Waiting bytes of one direction: a message, its framing and one slice of a read. */
    static final int BUFFERED_BYTES = MESSAGE_BYTES + (1 << 20);

    private int values;
    private long characters;

    /** Counts one value at the given depth. */
    void count(int depth) {
        checkDepth(depth);
        if (++values > VALUES) {
            throw new Unreadable("a message has more than " + VALUES + " values", true);
        }
    }

    /** Counts a text that may be shared, so that a few bytes cannot stand for gigabytes. */
    String counted(String text) {
        characters += text.length();
        // Base64 and repeated field names make a message longer than its bytes.
        checkSize(characters / 2);
        return text;
    }

    static void checkDepth(int depth) {
        if (depth > DEPTH) {
            throw new Unreadable("a message is nested more than " + DEPTH + " levels deep", true);
        }
    }

    static int checkSize(long bytes) {
        if (bytes < 0 || bytes > MESSAGE_BYTES) {
            throw new Unreadable("a message is larger than 16 MB", true);
        }
        return (int) bytes;
    }
}
