package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

/** Skips the handshake of Python's multiprocessing.connection, and reads the messages after it. */
final class HandshakeReader extends Reader {
    /** Each side sends a challenge, a digest and a welcome. Only their order differs. */
    private static final int FRAMES = 3;

    private static final int FRAME_BYTES = 100;

    private final Reader rest;
    private int frames;
    private boolean hasChallenge;

    HandshakeReader(Input in, Payloads payloads) {
        super(in);
        this.rest = new PrefixedReader(in, Prefix.fixed(4, true), payloads);
    }

    @Override
    @Nullable Decoded next() {
        for (; frames < FRAMES; frames++) {
            int length = in.at(3);
            boolean isDigest = frames != 1 && (length < 0 || length == 16 || in.mayHave(4, "{sha"));
            boolean isWord = in.mayHave(4, "#CHALLENGE#") || in.mayHave(4, "#WELCOME#");
            Unreadable.unless(
                    in.mayHave(0, "\0\0\0") && length <= FRAME_BYTES && (isDigest || isWord),
                    "it is not a handshake");
            if (length < 0 || in.size() < 4 + length) {
                return null;
            }
            hasChallenge |= in.has(4, "#CHALLENGE#");
            in.skip(4 + length);
        }
        return rest.next();
    }

    @Override
    boolean isCertain() {
        return hasChallenge && frames == FRAMES;
    }

    @Override
    boolean isBetweenMessages() {
        return hasChallenge && in.size() == 0;
    }
}
