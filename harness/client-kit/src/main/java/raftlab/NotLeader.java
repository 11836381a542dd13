package raftlab;

/** The node has refused the request, and will never carry it out. */
public final class NotLeader extends RuntimeException {
    private static final long serialVersionUID = 1;

    public NotLeader() {}

    /**
     * @param answer what the store has said
     */
    public NotLeader(String answer) {
        super(answer);
    }
}
