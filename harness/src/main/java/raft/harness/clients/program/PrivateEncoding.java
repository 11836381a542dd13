package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

/** The user's own decoder. It comes before those of the lab, but inside HTTP and ZeroMQ. */
public interface PrivateEncoding {
    /**
     * The first message in some bytes.
     *
     * @param body the message; missing if these bytes are to be skipped
     * @param length how many bytes it takes
     */
    record First(JsonNode body, int length) {}

    /**
     * Returns the first message, or null if the bytes are only the start of one.
     *
     * @throws IllegalArgumentException if the bytes cannot be read; its message says why
     */
    @Nullable First decode(byte[] bytes);

    /** Returns false if the user's client has no decoder, so that {@link #decode} only says so. */
    default boolean exists() {
        return true;
    }
}
