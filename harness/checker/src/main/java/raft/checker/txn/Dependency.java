package raft.checker.txn;

/** Why one transaction must precede another. */
public enum Dependency {
    /** The second appended to a list, or wrote a register, after the first. */
    WRITE_WRITE("ww"),
    /** The second read an append of the first. */
    WRITE_READ("wr"),
    /** The first read a list that did not yet have an append of the second. */
    READ_WRITE("rw"),
    /** The first ended before the second began. */
    REAL_TIME("rt"),
    /** The first ended before the same process began the second. */
    PROCESS("process");

    private final String label;

    Dependency(String label) {
        this.label = label;
    }

    /** Returns whether this dependency comes from the order of the events, not from the lists. */
    boolean isTemporal() {
        return this == REAL_TIME || this == PROCESS;
    }

    /** Returns the abbreviation of Adya and Elle. */
    public String label() {
        return label;
    }
}
