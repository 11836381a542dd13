package raft.node;

import org.jspecify.annotations.Nullable;

import raft.core.NodeId;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

import javax.net.ssl.SSLSocket;

/**
 * A blocking connection between two nodes, with or without TLS. One thread may read while another
 * writes.
 */
final class PeerWire implements Closeable {
    private static final int CHUNK_BYTES = 16 << 10;

    private final SocketChannel channel;
    private final @Nullable SSLSocket secured;
    private final InputStream in;
    private final byte[] chunk;

    private PeerWire(SocketChannel channel, @Nullable SSLSocket secured) throws IOException {
        this.channel = channel;
        this.secured = secured;
        this.in = secured == null ? channel.socket().getInputStream() : secured.getInputStream();
        this.chunk = new byte[secured == null ? 0 : CHUNK_BYTES];
    }

    /**
     * Uses a connected channel. With certificates, performs the TLS handshake, limited by the
     * socket's timeout.
     */
    static PeerWire over(
            SocketChannel channel, @Nullable Certificates certificates, boolean asClient)
            throws IOException {
        return new PeerWire(
                channel,
                certificates == null ? null : certificates.wrap(channel.socket(), asClient));
    }

    InputStream in() {
        return in;
    }

    /** Writes all bytes. */
    void write(ByteBuffer bytes) throws IOException {
        if (secured == null) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            return;
        }
        synchronized (chunk) {
            OutputStream out = secured.getOutputStream();
            while (bytes.hasRemaining()) {
                int step = Math.min(chunk.length, bytes.remaining());
                bytes.get(chunk, 0, step);
                out.write(chunk, 0, step);
            }
        }
    }

    /** Sets how long a read may wait. */
    void setReadMillisMax(int millis) throws IOException {
        channel.socket().setSoTimeout(millis);
        if (secured != null) {
            secured.setSoTimeout(millis);
        }
    }

    /** Returns whether the other side's certificate names {@code node}; always true without TLS. */
    boolean isFrom(NodeId node) {
        return secured == null || Certificates.isFor(secured.getSession(), node);
    }

    void shutdownOutput() throws IOException {
        if (secured == null) {
            channel.shutdownOutput();
        } else {
            secured.shutdownOutput();
        }
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /**
     * Closes only the channel, because closing the TLS session could block if the peer does not
     * read.
     */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
