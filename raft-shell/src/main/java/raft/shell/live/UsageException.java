package raft.shell.live;

/** A command was used wrongly, or cannot run in the current state. The message is for the user. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }
}
