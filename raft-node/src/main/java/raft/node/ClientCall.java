package raft.node;

import raft.base.Bytes;
import raft.client.Reply;
import raft.client.Request;

/** A client's request while the node processes it. */
public abstract non-sealed class ClientCall implements Input {
    private final Request request;
    private final Bytes command;
    private final long receivedNanos;

    /** When the event loop took the request. Only {@link Stopwatch} uses this. */
    long takenNanos;

    /**
     * When the request's entry was handed to the disk, or 0 until then. Only {@link Stopwatch} uses
     * this.
     */
    long handedNanos;

    /**
     * Creates a call that was just received.
     *
     * @param command the request's bytes, for the Raft log
     * @param receivedNanos when it was received
     */
    protected ClientCall(Request request, Bytes command, long receivedNanos) {
        this.request = request;
        this.command = command;
        this.receivedNanos = receivedNanos;
    }

    /** Sends the answer to the client. */
    protected abstract void deliver(Reply reply);

    public final Request request() {
        return request;
    }

    public final Bytes command() {
        return command;
    }

    public final long receivedNanos() {
        return receivedNanos;
    }

    public final boolean isRead() {
        return request.isRead();
    }
}
