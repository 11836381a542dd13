package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.client.Answer;
import raft.client.ClientCodec;
import raft.client.Credentials;
import raft.client.FrameBuffer;
import raft.client.Limits;
import raft.client.ServerHello;
import raft.harness.system.network.ClientSocket;
import raft.harness.system.network.SocketGroup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

import javax.net.ssl.SSLException;

/**
 * One non-blocking connection of one client process to one node. It carries one request at a time.
 * Owned by the thread of its {@link SocketGroup}.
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
    private final ClientSocket socket;
    private final FrameBuffer in = new FrameBuffer();

    private State state = State.CONNECTING;

    /**
     * Starts connecting.
     *
     * @param credentials TLS credentials, or null to connect without TLS
     * @throws IOException if the connection is refused at once
     */
    NodeLink(
            String node,
            InetSocketAddress address,
            @Nullable Credentials credentials,
            Owner owner,
            SocketGroup sockets,
            long nowNanos)
            throws IOException {
        this.node = node;
        openedNanos = nowNanos;
        this.owner = owner;
        socket = sockets.connect(address, credentials, this::selected);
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
            return state != State.READY || socket.read(in.space()) == 0;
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
        socket.send(frame);
    }

    /** Handles an event that the selector reported. */
    private void selected() {
        try {
            switch (state) {
                case CONNECTING -> {
                    if (socket.finishConnect()) {
                        shakeHands();
                    }
                }
                case SHAKING_HANDS -> shakeHands();
                case GREETING, READY -> {
                    socket.flush();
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
        socket.close();
    }

    /** Performs the TLS handshake, if the link uses TLS. Then sends the client's hello. */
    private void shakeHands() throws IOException {
        state = State.SHAKING_HANDS;
        if (socket.shakeHands(node)) {
            state = State.GREETING;
            socket.send(ClientCodec.encodeClientHello());
        }
    }

    private void read() throws IOException {
        do {
            if (socket.read(in.space()) < 0) {
                throw new IOException("the node closed the connection");
            }
            takeFrames();
        } while (state != State.CLOSED && socket.hasInput());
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
