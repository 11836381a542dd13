package raft.harness.traffic.messages;

import java.util.Set;

/**
 * An assumption of a {@link Dialect}: one way in which a program's messages may differ from their
 * most obvious meaning.
 */
sealed interface DialectAssumption {
    /**
     * A number of Raft is in this field.
     *
     * @param path "" if no field has it
     * @param shift is added to the field's value
     */
    record FieldChoice(RpcKind kind, RaftFieldName name, String path, int shift)
            implements DialectAssumption {}

    /** A success says in this field how many entries the follower took. */
    record AcceptedCount(String path) implements DialectAssumption {}

    /** A follower takes at most so many entries of an append, without a field that says so. */
    record AppendLimit(long count) implements DialectAssumption {}

    /** A success with this trait only says that an append has arrived. The real answer follows. */
    record Receipt(MessageFieldPredicate trait) implements DialectAssumption {}

    /** An answer of this type says yes only if it has this flag. */
    record RequiredFlag(RpcKind kind, String type, String path) implements DialectAssumption {}

    /** A message with this trait is no promise: it refuses, or it belongs to a pre-vote. */
    record NoPromise(MessageFieldPredicate trait) implements DialectAssumption {}

    /** A message with this trait may mean anything that excuses a node. */
    record Opaque(MessageFieldPredicate trait) implements DialectAssumption {}

    /** These nodes count for no majority. */
    record Learners(Set<String> nodes) implements DialectAssumption {}

    /** So many nodes may commit, because elections need more than a majority (Flexible Paxos). */
    record CommitQuorum(int size) implements DialectAssumption {}

    /** An entry with these words changes the members; see {@link ConfigEntryDetector}. */
    record MembershipEntry(Set<String> words) implements DialectAssumption {}

    /** A difference that needs no further detail. */
    enum Habit implements DialectAssumption {
        /** The commit index is the number of committed entries, in a log that counts from 0. */
        COMMIT_IS_COUNT,
        /** An answer carries the term that its sender had before the request. */
        OLDER_TERMS,
        /** No follower compares the previous term of a heartbeat, so it may be any number. */
        LOOSE_HEARTBEATS,
        /** Some messages of Raft are among the {@link UnreadChannels}. */
        UNREAD_MESSAGES
    }

    /** Returns whether this assumption changes what a majority is. */
    default boolean concernsVoters() {
        return this instanceof Learners
                || this instanceof CommitQuorum
                || this instanceof MembershipEntry;
    }
}
