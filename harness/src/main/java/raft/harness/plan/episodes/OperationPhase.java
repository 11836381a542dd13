package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.MessageTrigger;

/** The phase that a {@link RaftOperation} has reached when a fault interrupts it. */
enum OperationPhase {
    /** The leader is cut off just before it gets the request. */
    UNSENT(null),
    ENTRIES_SENT(MessageTrigger.ENTRIES),
    ACKNOWLEDGED(MessageTrigger.ACKNOWLEDGEMENT),
    /** The followers have answered, but their answers are held back. */
    ANSWERS_HELD(null),
    CANDIDACY(MessageTrigger.VOTE_REQUEST),
    VOTED(MessageTrigger.VOTE),
    /** A new leader has not reached anybody yet. */
    ELECTED(null),
    REJECTED(MessageTrigger.REJECTION),
    SNAPSHOT_SENT(MessageTrigger.SNAPSHOT),
    SNAPSHOT_ANSWERED(MessageTrigger.SNAPSHOT_ANSWER),
    /** Slow disks or links make each round of replication long enough to be hit. */
    FIRST_ROUND(null),
    /** In joint consensus, this round has the final members. */
    SECOND_ROUND(null),
    DONE(null);

    /** The message that shows it; null if it needs no readable messages. */
    final @Nullable MessageTrigger messageTrigger;

    OperationPhase(@Nullable MessageTrigger messageTrigger) {
        this.messageTrigger = messageTrigger;
    }

    boolean isRound() {
        return this == FIRST_ROUND || this == SECOND_ROUND;
    }
}
