package raft.harness.plan.episodes;

import org.jspecify.annotations.Nullable;

import raft.harness.faults.Cue;

/** The phase that a {@link RaftOperation} has reached when a fault interrupts it. */
enum OperationPhase {
    /** The leader is cut off just before it gets the request. */
    UNSENT(null),
    ENTRIES_SENT(Cue.ENTRIES),
    ACKNOWLEDGED(Cue.ACKNOWLEDGEMENT),
    /** The followers have answered, but their answers are held back. */
    ANSWERS_HELD(null),
    CANDIDACY(Cue.VOTE_REQUEST),
    VOTED(Cue.VOTE),
    /** A new leader has not reached anybody yet. */
    ELECTED(null),
    REJECTED(Cue.REJECTION),
    SNAPSHOT_SENT(Cue.SNAPSHOT),
    SNAPSHOT_ANSWERED(Cue.SNAPSHOT_ANSWER),
    /** Slow disks or links make each round of replication long enough to be hit. */
    FIRST_ROUND(null),
    /** In joint consensus, this round has the final members. */
    SECOND_ROUND(null),
    DONE(null);

    /** The message that shows it; null if it needs no readable messages. */
    final @Nullable Cue cue;

    OperationPhase(@Nullable Cue cue) {
        this.cue = cue;
    }

    boolean isRound() {
        return this == FIRST_ROUND || this == SECOND_ROUND;
    }
}
