package raft.harness.system.network;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A TCP connection of a {@link SocketGroup}. No method waits. */
public interface ClientSocket {
    /** Returns whether the connection is established. Until then, nothing can be sent. */
    boolean finishConnect() throws IOException;

    /**
     * Continues the TLS handshake, and returns whether it is complete. Without TLS, it always is.
     *
     * @param node the name that the other side's certificate must have
     */
    boolean shakeHands(String node) throws IOException;

    /**
     * Takes over the bytes. All earlier bytes must have left; {@link #flush} sends the rest.
     *
     * @throws IOException if the connection has failed; the other side then never gets all bytes
     */
    void send(ByteBuffer bytes) throws IOException;

    /** Call it whenever the socket is selected. */
    void flush() throws IOException;

    /** Returns the number of bytes, 0 if none have arrived, or -1 at the end. */
    int read(ByteBuffer into) throws IOException;

    /** Returns whether there is more to read, for which the socket may not be selected again. */
    boolean hasInput() throws IOException;

    /** Idempotent. */
    void close();
}
