package raftlab;

/** The store has rolled the transaction back, for example after a conflict. */
public final class Aborted extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Aborted() {}

    /**
     * @param answer what the store has said
     */
    public Aborted(String answer) {
        super(answer);
    }
}
