package raft.harness.system.network;

import org.jspecify.annotations.Nullable;

import raft.client.Credentials;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Connections that one thread serves, like those of a {@link java.nio.channels.Selector}. */
public interface SocketGroup extends Closeable {
    /**
     * Starts connecting.
     *
     * @param credentials null to connect without TLS; TLS needs real time
     * @param selected runs in {@link #select} if the socket may have news
     * @throws IOException if the connection is refused at once
     */
    ClientSocket connect(
            InetSocketAddress address, @Nullable Credentials credentials, Runnable selected)
            throws IOException;

    /**
     * Waits for news, and reports them. It also returns after a {@link #wakeUp} or an interrupt,
     * which stays set.
     *
     * @param nanos the longest wait, or {@code Timeline.FOREVER}
     */
    void select(long nanos) throws IOException;

    /** Ends the current or the next {@link #select}. Other threads may call this. */
    void wakeUp();
}
