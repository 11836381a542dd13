package raft.client;

/**
 * Limits of the client protocol; sizes are in bytes. They never change within version 1 of the
 * protocol, so client and server may rely on them.
 */
public final class Limits {
    /** Maximum size of a key; the minimum is 1. */
    public static final int KEY_BYTES_MAX = 1024;

    /** Maximum size of a value; the minimum is 0. */
    public static final int VALUE_BYTES_MAX = 1 << 20;

    /**
     * Maximum size of a frame, as given in its length field. It is large enough for a cas request,
     * which carries two values and a key. There is some spare room, so that a slightly too large
     * value gets a refusal instead of a closed connection.
     */
    public static final int FRAME_BYTES_MAX = 2 * VALUE_BYTES_MAX + 4096;

    /**
     * Maximum size of the first frame in each direction. It is small because the sender has not
     * identified itself yet.
     */
    public static final int HELLO_BYTES_MAX = 1024;

    /**
     * Maximum size of a list, a set or a queue, including 4 bytes per element. So the whole
     * collection fits into one reply.
     */
    public static final int COLLECTION_BYTES_MAX = VALUE_BYTES_MAX;

    /** Maximum number of keys in one listing. */
    public static final int LIST_KEYS_MAX = 1000;

    /**
     * Limits the answers that a session stores. A write is refused if its sequence number is at
     * least this far ahead of the client's oldest unanswered write.
     */
    public static final int SESSION_ANSWERS_MAX = 1024;

    /**
     * Maximum length of a node's id, which consists of letters, digits, dots, underscores and
     * hyphens.
     */
    public static final int NODE_ID_CHARACTERS_MAX = 64;

    /** Maximum size of a field that holds an id, an address or a leader hint, in UTF-8. */
    public static final int ID_BYTES_MAX = 255;

    /** Maximum size of reasons and messages, in UTF-8. The sender truncates longer ones. */
    public static final int MESSAGE_BYTES_MAX = 512;

    private Limits() {}
}
