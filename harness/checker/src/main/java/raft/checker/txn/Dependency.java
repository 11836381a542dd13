package raft.checker.txn;

/** Why one transaction must precede another. */
public enum Dependency {
    /** The second appended to a list after the first. */
    WRITE_WRITE("ww"),
    /** The second read an append of the first. */
    WRITE_READ("wr"),
    /** The first read a list that did not yet have an append of the second. */
    READ_WRITE("rw"),
    /** The first ended before the second began. */
    REAL_TIME("rt");

    private final String label;

    Dependency(String label) {
        this.label = label;
    }

    /** Returns the abbreviation of Adya and Elle. */
    public String label() {
        return label;
    }
}
