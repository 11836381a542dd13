package raft.harness.traffic.messages;

import java.util.Set;

/**
 * An assumption of a {@link Dialect}: one way in which a program's messages may differ from their
 * most obvious meaning.
 */
sealed interface Assumption {
    /**
     * A number of Raft is in this field.
     *
     * @param path "" if no field has it
     * @param shift is added to the field's value
     */
    record FieldChoice(Kind kind, Name name, String path, int shift) implements Assumption {}

    /** A success says in this field how many entries the follower took. */
    record AcceptedCount(String path) implements Assumption {}

    /** A follower takes at most so many entries of an append, without a field that says so. */
    record AppendLimit(long count) implements Assumption {}

    /** A success with this trait only says that an append has arrived. The real answer follows. */
    record Receipt(Trait trait) implements Assumption {}

    /** An answer of this type says yes only if it has this flag. */
    record RequiredFlag(Kind kind, String type, String path) implements Assumption {}

    /** A message with this trait is no promise: it refuses, or it belongs to a pre-vote. */
    record NoPromise(Trait trait) implements Assumption {}

    /** A message with this trait may mean anything that excuses a node. */
    record Opaque(Trait trait) implements Assumption {}

    /** These nodes count for no majority. */
    record Learners(Set<String> nodes) implements Assumption {}

    /** So many nodes may commit, because elections need more than a majority (Flexible Paxos). */
    record CommitQuorum(int size) implements Assumption {}

    /** An entry with these words changes the members; see {@link EntryCensus}. */
    record MembershipEntry(Set<String> words) implements Assumption {}

    /** A difference that needs no further detail. */
    enum Habit implements Assumption {
        /** The commit index is the number of committed entries, in a log that counts from 0. */
        COMMIT_IS_COUNT,
        /** An answer carries the term that its sender had before the request. */
        OLDER_TERMS,
        /** No follower compares the previous term of a heartbeat, so it may be any number. */
        LOOSE_HEARTBEATS
    }

    /** Returns whether this assumption changes what a majority is. */
    default boolean concernsVoters() {
        return this instanceof Learners
                || this instanceof CommitQuorum
                || this instanceof MembershipEntry;
    }
}
