package raft.shell.live;

/**
 * A simulated cluster has stopped because it broke a rule, such as "at most one leader per term".
 */
public final class BrokenRuleException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BrokenRuleException(String message) {
        super(message);
    }
}
