package raft.client;

import org.jspecify.annotations.Nullable;

import raft.base.Refusal;

/**
 * A server's answer to a request. It says whether the request took effect, as far as the server
 * knows.
 */
public sealed interface Reply {
    /**
     * The request took effect exactly once, after it was sent and before this reply.
     *
     * @param term the term in which it was answered; 0 if unknown
     * @param logIndex index of the request's log entry, or the index that a read reflects; 0 if
     *     unknown
     */
    record Ok(Result result, long term, long logIndex) implements Reply {}

    /**
     * The request did not take effect and never will.
     *
     * @param leader id of the node to ask instead, or null if unknown
     * @param message one sentence for people
     */
    record Refused(Refusal reason, @Nullable String leader, String message) implements Reply {}

    /** The request may have taken effect, may do so later, or never. */
    record Unknown(String message) implements Reply {}
}
