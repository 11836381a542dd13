package raft.harness.clients.program;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

/** The user's own decoder, for bytes that no decoder of the lab can read. */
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
}
