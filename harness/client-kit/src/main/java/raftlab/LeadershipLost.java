package raftlab;

/**
 * The node is not the leader, but the request may have reached its log. The next write goes to
 * another node.
 */
public final class LeadershipLost extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LeadershipLost() {}

    /**
     * @param answer what the store has said
     */
    public LeadershipLost(String answer) {
        super(answer);
    }
}
