package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.client.Answer;
import raft.client.ClientCodec;
import raft.client.Credentials;
import raft.client.FrameBuffer;
import raft.client.Limits;
import raft.client.ServerHello;
import raft.client.Wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

import javax.net.ssl.SSLException;

/**
 * One non-blocking connection of one client process to one node. It carries one request at a time.
 * Owned by the thread of {@link ProtocolClients}.
 */
final class NodeLink {
    private enum State {
        CONNECTING,
        SHAKING_HANDS,
        GREETING,
        READY,
        CLOSED
    }

    /** Receives the events of a connection; each call comes from {@link #selected}. */
    interface Owner {
        /** The connection is ready for requests. */
        void ready(NodeLink link) throws IOException;

        void answered(NodeLink link, Answer answer) throws IOException;

        /** The connection is closed. No further call follows. */
        void lost(NodeLink link, String reason);
    }

    private final String node;
    private final long openedNanos;
    private final Owner owner;
    private final SocketChannel channel;
    private final SelectionKey key;
    private final Wire wire;
    private final FrameBuffer in = new FrameBuffer();
    private ByteBuffer out = ClientCodec.encodeClientHello();
    private State state = State.CONNECTING;

    private NodeLink(
            String node,
            Owner owner,
            SocketChannel channel,
            @Nullable Credentials credentials,
            Selector selector,
            long nowNanos)
            throws IOException {
        this.node = node;
        openedNanos = nowNanos;
        this.owner = owner;
        this.channel = channel;
        wire =
                credentials == null
                        ? new Wire.Plain(channel)
                        : new Wire.Tls(channel, credentials.clientEngine());
        key = channel.register(selector, SelectionKey.OP_CONNECT, this);
    }

    /**
     * Starts connecting.
     *
     * @param credentials TLS credentials, or null to connect without TLS
     * @throws IOException if the connection is refused at once
     */
    static NodeLink open(
            String node,
            InetSocketAddress address,
            @Nullable Credentials credentials,
            Owner owner,
            Selector selector,
            long nowNanos)
            throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            NodeLink link = new NodeLink(node, owner, channel, credentials, selector, nowNanos);
            if (channel.connect(address)) {
                link.shakeHands();
            }
            return link;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    String node() {
        return node;
    }

    long openedNanos() {
        return openedNanos;
    }

    boolean isReady() {
        return state == State.READY;
    }

    /**
     * Whether the node has accepted the connection but not yet finished the TLS and protocol
     * handshakes.
     */
    boolean isShakingHands() {
        return state == State.SHAKING_HANDS || state == State.GREETING;
    }

    /**
     * Whether an idle link can carry another request. This method reads from the socket, because
     * the selector may not have reported yet that the node closed the connection. A request on a
     * closed connection would end with an unknown outcome. Unexpected bytes make the link unusable
     * too.
     */
    boolean isUsable() {
        try {
            return state != State.READY || wire.read(in.space()) == 0;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Sends a request. If the socket does not accept all bytes now, the rest is sent later.
     *
     * @throws IOException if the connection failed; the node then never gets the whole request
     */
    void send(ByteBuffer frame) throws IOException {
        out = frame;
        flush();
    }

    /** Handles an event that the selector reported. */
    void selected() {
        try {
            switch (state) {
                case CONNECTING -> {
                    if (channel.finishConnect()) {
                        shakeHands();
                    }
                }
                case SHAKING_HANDS -> shakeHands();
                case GREETING, READY -> {
                    flush();
                    read();
                }
                case CLOSED -> {
                    // The link was closed while the selector was still reporting events.
                }
            }
        } catch (SSLException e) {
            close();
            owner.lost(this, Credentials.explain(e));
        } catch (IOException e) {
            close();
            owner.lost(this, String.valueOf(e.getMessage()));
        }
    }

    /** Closes the connection without telling the owner. Idempotent. */
    void close() {
        state = State.CLOSED;
        try {
            channel.close();
        } catch (IOException ignored) {
            // The socket is gone either way.
        }
    }

    /** Performs the TLS handshake, if the link uses TLS. Then sends the client's hello. */
    private void shakeHands() throws IOException {
        state = State.SHAKING_HANDS;
        if (!wire.shakeHands()) {
            key.interestOps(wire.flush() ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
            return;
        }
        if (wire instanceof Wire.Tls secured && !Credentials.isFor(secured.session(), node)) {
            throw new IOException("its certificate does not name node " + node);
        }
        state = State.GREETING;
        flush();
    }

    private void flush() throws IOException {
        if (out.hasRemaining()) {
            wire.write(out);
        }
        boolean sent = wire.flush() && !out.hasRemaining();
        key.interestOps(SelectionKey.OP_READ | (sent ? 0 : SelectionKey.OP_WRITE));
    }

    private void read() throws IOException {
        do {
            if (wire.read(in.space()) < 0) {
                throw new IOException("the node closed the connection");
            }
            takeFrames();
        } while (state != State.CLOSED && wire.hasInput());
    }

    private void takeFrames() throws IOException {
        while (state != State.CLOSED) {
            ByteBuffer frame = in.next(isReady() ? Limits.FRAME_BYTES_MAX : Limits.HELLO_BYTES_MAX);
            if (frame == null) {
                return;
            }
            if (isReady()) {
                owner.answered(this, ClientCodec.decodeAnswer(frame));
            } else {
                switch (ClientCodec.decodeServerHello(frame)) {
                    case ServerHello.Accepted(_, _, _) -> {
                        state = State.READY;
                        owner.ready(this);
                    }
                    case ServerHello.Refused(_, String reason) ->
                            throw new IOException("handshake refused: " + reason);
                }
            }
        }
    }
}
