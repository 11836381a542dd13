package raft.harness.traffic.decode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Reads one direction on the assumption that it has a certain encoding. */
abstract class Reader {
    final Input in;

    Reader(Input in) {
        this.in = in;
    }

    /**
     * Takes the next message from the input, or returns null if more bytes are needed. A reader
     * must fail as early as it can, because weaker guesses wait for it.
     *
     * @throws Unreadable if the bytes do not have this encoding
     */
    abstract @Nullable Decoded next();

    /** Returns whether the bytes so far rule out every other encoding. */
    boolean isCertain() {
        return false;
    }

    /** Returns whether bytes of another encoding could look like this message by chance. */
    boolean isWeak(Decoded message) {
        return message.bytes() != null;
    }

    /** Returns whether its unfinished first message begins too well to be chance. */
    boolean isPromising() {
        return false;
    }

    /** Returns how much memory it holds beside its input. */
    long heldBytes() {
        return 0;
    }

    /** Returns the further readers that the bytes so far suggest, each once. */
    List<Reader> suggestions() {
        return List.of();
    }

    /** Tells this reader that its last message has won. */
    void chosen() {}

    /** Returns whether the direction may end here without losing a part of a message. */
    boolean isBetweenMessages() {
        return in.size() == 0;
    }
}
