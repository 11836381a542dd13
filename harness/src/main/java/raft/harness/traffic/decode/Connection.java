package raft.harness.traffic.decode;

/** Reads both directions of one TCP connection, from its first byte. No method throws. */
public interface Connection {
    /** An end of a connection. */
    enum Side {
        /** It opened the connection. */
        CALLER,
        LISTENER
    }

    /** Gets the messages of a connection, in the order of each direction. */
    interface Listener {
        void message(Side sender, Decoded message);

        /** The rest of this direction cannot be read. It is called at most once for each side. */
        void unreadable(Side sender, String why);
    }

    /** Reads the next bytes that a side has sent. */
    void read(Side sender, byte[] bytes, int from, int length);

    /** A side has closed its direction in the orderly way. */
    void closed(Side sender);
}
