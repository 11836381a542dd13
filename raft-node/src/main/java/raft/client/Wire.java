package raft.client;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * A non-blocking client connection, in plain text or with TLS. Both client and server use it. Not
 * thread-safe.
 */
public sealed interface Wire {
    /**
     * Continues the TLS handshake as far as possible without waiting. Returns whether it is
     * complete. A server need not call this, because {@link #read} does the same.
     *
     * @throws IOException if the other side is not trusted or has closed the connection
     */
    boolean shakeHands() throws IOException;

    /**
     * Reads like a channel. Returns the number of bytes, 0 if none are available, or -1 at the end.
     */
    int read(ByteBuffer into) throws IOException;

    /** Writes like a channel. Returns the number of bytes taken. */
    int write(ByteBuffer bytes) throws IOException;

    /**
     * Returns whether {@link #read} would return data although the socket has received nothing new.
     */
    boolean hasInput() throws IOException;

    /** Sends the bytes that {@link #write} has buffered. Returns whether all of them were sent. */
    boolean flush() throws IOException;

    /** Tells the other side that no more data will come. */
    void shutdownOutput() throws IOException;

    /** A connection without TLS. */
    record Plain(SocketChannel channel) implements Wire {
        @Override
        public boolean shakeHands() {
            return true;
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return channel.read(into);
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            return channel.write(bytes);
        }

        @Override
        public boolean hasInput() {
            return false;
        }

        @Override
        public boolean flush() {
            return true;
        }

        @Override
        public void shutdownOutput() throws IOException {
            channel.shutdownOutput();
        }
    }

    /**
     * A connection with TLS, through an {@link SSLEngine}. {@link #read} performs the handshake;
     * until it is complete, {@link #write} takes nothing.
     */
    final class Tls implements Wire {
        private final SocketChannel channel;
        private final SSLEngine engine;

        /** Bytes received but not yet decrypted. The buffer is in write mode. */
        private final ByteBuffer netIn;

        /** Bytes decrypted but not yet returned to the caller. The buffer is in read mode. */
        private final ByteBuffer plain;

        /** Bytes encrypted but not yet sent. The buffer is in read mode. */
        private final ByteBuffer netOut;

        private boolean ended;

        /** Starts the handshake as client or server, depending on {@code engine}. */
        public Tls(SocketChannel channel, SSLEngine engine) throws SSLException {
            this.channel = channel;
            this.engine = engine;
            int packetBytes = engine.getSession().getPacketBufferSize();
            netIn = ByteBuffer.allocate(packetBytes);
            netOut = ByteBuffer.allocate(packetBytes).limit(0);
            plain = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()).limit(0);
            engine.beginHandshake();
        }

        /** Returns the TLS session, which contains the other side's certificate. */
        public SSLSession session() {
            return engine.getSession();
        }

        @Override
        public boolean shakeHands() throws IOException {
            if (!flush() || isOver()) {
                return isOver() && !netOut.hasRemaining();
            }
            if (netIn.hasRemaining() && channel.read(netIn) < 0) {
                throw new EOFException("the connection was closed during the TLS handshake");
            }
            decrypt();
            return isOver() && !netOut.hasRemaining();
        }

        private boolean isOver() {
            return switch (engine.getHandshakeStatus()) {
                case FINISHED, NOT_HANDSHAKING -> true;
                case NEED_TASK, NEED_WRAP, NEED_UNWRAP, NEED_UNWRAP_AGAIN -> false;
            };
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            if (!plain.hasRemaining() && !ended) {
                boolean atEnd = netIn.hasRemaining() && channel.read(netIn) < 0;
                decrypt();
                ended |= atEnd;
            }
            if (!plain.hasRemaining()) {
                return ended ? -1 : 0;
            }
            int count = Math.min(plain.remaining(), into.remaining());
            into.put(plain.slice(plain.position(), count));
            plain.position(plain.position() + count);
            return count;
        }

        /**
         * Decrypts until there is plain text. Stops early if it would have to wait for the socket.
         */
        private void decrypt() throws IOException {
            boolean goOn = true;
            try {
                while (goOn && !plain.hasRemaining() && !ended) {
                    switch (engine.getHandshakeStatus()) {
                        case NEED_TASK -> runTasks();
                        case NEED_WRAP -> goOn = wrapHandshake();
                        default -> goOn = unwrap();
                    }
                }
            } catch (SSLException e) {
                // Tell the other side why the connection fails.
                sayWhy();
                throw e;
            }
        }

        private boolean unwrap() throws IOException {
            netIn.flip();
            plain.clear();
            SSLEngineResult result;
            try {
                result = engine.unwrap(netIn, plain);
            } finally {
                netIn.compact();
                plain.flip();
            }
            ended |= result.getStatus() == SSLEngineResult.Status.CLOSED;
            return result.bytesConsumed() > 0
                    || result.getHandshakeStatus() == HandshakeStatus.NEED_TASK
                    || result.getHandshakeStatus() == HandshakeStatus.NEED_WRAP;
        }

        private void runTasks() {
            Runnable task;
            while ((task = engine.getDelegatedTask()) != null) {
                task.run();
            }
        }

        private boolean wrapHandshake() throws IOException {
            if (!flush()) {
                return false;
            }
            netOut.clear();
            try {
                engine.wrap(ByteBuffer.allocate(0), netOut);
            } finally {
                netOut.flip();
            }
            return flush();
        }

        /** Tries to send the TLS alert that says what was wrong. Does not wait for the socket. */
        private void sayWhy() {
            try {
                wrapHandshake();
            } catch (IOException e) {
                // The alert is only a courtesy.
            }
        }

        @Override
        public int write(ByteBuffer bytes) throws IOException {
            int before = bytes.remaining();
            boolean goOn = true;
            while (goOn && flush() && bytes.hasRemaining()) {
                switch (engine.getHandshakeStatus()) {
                    case NEED_TASK -> runTasks();
                    case NEED_WRAP -> goOn = wrapHandshake();
                    case FINISHED, NOT_HANDSHAKING -> {
                        netOut.clear();
                        try {
                            engine.wrap(bytes, netOut);
                        } finally {
                            netOut.flip();
                        }
                    }
                    default -> goOn = false;
                }
            }
            return before - bytes.remaining();
        }

        /** Decrypts first, because complete records may already be in {@link #netIn}. */
        @Override
        public boolean hasInput() throws IOException {
            decrypt();
            return plain.hasRemaining();
        }

        @Override
        public boolean flush() throws IOException {
            while (netOut.hasRemaining()) {
                if (channel.write(netOut) == 0) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public void shutdownOutput() throws IOException {
            engine.closeOutbound();
            wrapHandshake();
            channel.shutdownOutput();
        }
    }
}
