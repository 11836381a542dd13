package raft.checker.txn;

/** The budget of a check. Both methods throw an unchecked exception if the check must stop. */
public interface Limits {
    /** Counts a small piece of work. */
    void step();

    /** Reports how much memory the check holds, or is about to hold. */
    void holds(long bytes);
}
