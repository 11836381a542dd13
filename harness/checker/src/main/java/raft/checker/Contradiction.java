package raft.checker;

/**
 * Why some operations contradict each other. Each constant's comment lists the operations in the
 * order of {@link Outcome.Impossible#culprits}. -1 stands for a missing operation, such as the
 * write of the initial value.
 */
enum Contradiction {
    // ---- registers

    /** A read or cas found a value that no operation writes. */
    WAS_NEVER_WRITTEN,
    /** A read or cas found a value, but ended before any write of that value began. */
    WAS_WRITTEN_ONLY_LATER,
    /**
     * A read or cas found an old value. The operations are that read or cas, the write of the value
     * (or -1), and a write that came between the two.
     */
    HAD_BEEN_OVERWRITTEN,
    /** Two cas operations that both replaced a value that was written only once. */
    BOTH_TOOK_THE_SAME_VALUE,
    /**
     * A cas that is part of a cycle, such as 1→2 and 2→1. Each cas in the cycle expects a value
     * that only the previous one writes.
     */
    COULD_ONLY_COME_FROM_ITSELF,
    /**
     * Two operations. The second must take effect before the first, but began after the first had
     * ended.
     */
    ENDED_TOO_EARLY,
    /**
     * Two blocks A and B must each come before the other. A block is a write and the operations
     * that depend on it; see {@link UniqueValues}. Four operations show this: the one in A that
     * ends first, the one in B that begins last, the one in B that ends first, and the one in A
     * that begins last.
     */
    STAND_APART,

    // ---- sets and lists

    /** A read found an element that no client had begun to add. */
    WAS_NEVER_ADDED,
    /**
     * A read that returned an element more often than it was appended, and the appends of that
     * element.
     */
    HOLDS_IT_TOO_OFTEN,
    /** Two reads, where neither result is a prefix of the other (for sets: a subset). */
    DO_NOT_EXTEND_EACH_OTHER,

    // ---- counters

    /**
     * An operation returned a total (the counter's value) that the changes to the counter cannot
     * add up to.
     */
    IS_NO_SUM,
    /** An operation whose total lacks changes that had ended before the operation began. */
    COUNTS_TOO_FEW,
    /** An operation whose total includes changes that began after the operation had ended. */
    COUNTS_TOO_MANY,
    /**
     * An operation whose total lacks changes, and an earlier operation whose total included them.
     */
    WENT_BACK,

    // ---- queues

    /** A dequeue returned an element that no client had begun to enqueue. */
    WAS_NEVER_ENQUEUED,
    /** Two dequeues of one element. */
    WAS_TAKEN_TWICE,
    /**
     * Element b overtook element a. The operations are the enqueue of a, the later enqueue of b,
     * the dequeue of b, and the dequeue of a (or -1).
     */
    OVERTOOK,
    /**
     * A dequeue found nothing, but the queue was never empty while it ran. The operations are that
     * dequeue and the enqueues that prove this.
     */
    WAS_NOT_EMPTY,

    // ---- locks

    /**
     * An acquire succeeded while another process held the lock. The operations are that acquire,
     * the holder's acquire, and the holder's release (or -1).
     */
    WAS_HELD,
    /** A release by a process that did not hold the lock. */
    RELEASED_WITHOUT_HOLDING,
    /** A release with a wrong fencing token, and the acquire that returned the right one. */
    NAMED_ANOTHER_TOKEN,
    /** Two acquires of one holder that got different tokens. */
    GOT_ANOTHER_TOKEN,
    /** An acquire, and an earlier one with a higher or equal token. */
    TOKEN_FELL
}
