package raft.checker;

/** The result of passing one event to the search for a valid order of the operations. */
enum Step {
    GOES_ON,
    /** None of the orders that the search tried explains the event. */
    STUCK,
    /** The search has used up its {@link Budget}. */
    SPENT
}
