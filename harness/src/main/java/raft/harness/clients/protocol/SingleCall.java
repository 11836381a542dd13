package raft.harness.clients.protocol;

import org.jspecify.annotations.Nullable;

import raft.client.Answer;
import raft.client.ClientCodec;
import raft.client.Credentials;
import raft.client.Reply;
import raft.client.Request;
import raft.harness.cluster.Timeline;
import raft.harness.system.network.ClientNetwork;
import raft.harness.system.network.SocketGroup;

import java.io.IOException;
import java.net.InetSocketAddress;

/** One request of our client protocol, on a connection of its own. */
final class SingleCall implements NodeLink.Owner {
    /** The limit for the handshake, and again for the reply. */
    private static final long STEP_NANOS = 5_000_000_000L;

    private static final long REQUEST_ID = 1;

    private final Timeline timeline;
    private final Request request;
    private long deadlineNanos;
    private @Nullable Reply reply;
    private @Nullable String failure;

    private SingleCall(Timeline timeline, Request request) {
        this.timeline = timeline;
        this.request = request;
        this.deadlineNanos = timeline.nanoTime() + STEP_NANOS;
    }

    /**
     * Sends the request, and waits for its reply.
     *
     * @throws IOException if there is no reply; the request may still take effect
     */
    static Reply reply(
            ClientNetwork network,
            String node,
            InetSocketAddress address,
            @Nullable Credentials credentials,
            Request request)
            throws IOException {
        SingleCall call = new SingleCall(network.timeline(), request);
        try (SocketGroup sockets = network.newSockets()) {
            NodeLink link =
                    new NodeLink(
                            node, address, credentials, call, sockets, call.timeline.nanoTime());
            try {
                return call.await(sockets);
            } finally {
                link.close();
            }
        }
    }

    private Reply await(SocketGroup sockets) throws IOException {
        while (reply == null) {
            long nanos = deadlineNanos - timeline.nanoTime();
            if (failure != null) {
                throw new IOException(failure);
            }
            if (nanos <= 0) {
                throw new IOException("timed out");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IOException("interrupted");
            }
            sockets.select(nanos);
        }
        return reply;
    }

    @Override
    public void ready(NodeLink link) throws IOException {
        deadlineNanos = timeline.nanoTime() + STEP_NANOS;
        link.send(ClientCodec.encodeCall(REQUEST_ID, request));
    }

    @Override
    public void answered(NodeLink link, Answer answer) throws IOException {
        if (answer.id() != REQUEST_ID) {
            throw new IOException(
                    "unexpected reply with request ID " + answer.id() + ": " + answer.reply());
        }
        reply = answer.reply();
    }

    @Override
    public void lost(NodeLink link, String reason) {
        failure = reason;
    }
}
