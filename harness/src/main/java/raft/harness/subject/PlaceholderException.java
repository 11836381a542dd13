package raft.harness.subject;

/** The user's placeholders are wrong or exceed a limit. The message is a sentence for the user. */
public final class PlaceholderException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    PlaceholderException(String message) {
        super(message);
    }
}
