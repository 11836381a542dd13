package raft.shell.live;

import raft.harness.judge.Judgment;

/**
 * A simulated cluster has stopped because it broke a rule, such as "at most one leader per term".
 */
public final class BrokenRuleException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public BrokenRuleException(Judgment rule) {
        super(News.broken(rule).words());
    }
}
