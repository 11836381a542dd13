package raft.checker;

/** The result of passing one event to a search. */
enum Step {
    GOES_ON,
    /** No order of the operations that the search tried explains the event. */
    STUCK,
    /** The search has used up its {@link Budget}. */
    SPENT
}
