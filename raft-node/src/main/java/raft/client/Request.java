package raft.client;

import org.jspecify.annotations.Nullable;

import raft.base.Bytes;
import raft.base.Refusal;

/**
 * A client's request. It concerns the store (a {@link Read}, a {@link Write}, or a write wrapped in
 * {@link InSession}), a session ({@link Session}) or the cluster ({@link Admin}).
 *
 * <p>A key holds a plain value, a list, a counter, a set, a queue or a lock. Its type is fixed
 * until {@link Delete} (or {@link Release}, for a lock) removes the key. A write that needs another
 * type is refused as {@link Refusal#WRONG_TYPE}.
 *
 * <p>Constructors throw IllegalArgumentException for sizes outside {@link Limits}, so every request
 * that was constructed can be sent.
 */
public sealed interface Request {
    /** A request about one key. */
    sealed interface Keyed extends Request {
        /** The key, 1 to {@link Limits#KEY_BYTES_MAX} bytes. */
        Bytes key();
    }

    /** Changes nothing and is never written to the log. */
    sealed interface Read extends Request {
        Consistency consistency();
    }

    /** May change its key and nothing else. */
    sealed interface Write extends Keyed {}

    // ---- reads

    /**
     * Reads a key of any type. Answers {@link Result.Found} for a value, {@link Result.Number} for
     * a counter and {@link Result.Held} for a lock. Answers {@link Result.Elements} for a list, a
     * set (sorted) or a queue (oldest first). Answers {@link Result.Absent} if the key does not
     * exist.
     */
    record Get(Bytes key, Consistency consistency) implements Keyed, Read {
        public Get {
            checkKey(key);
        }

        /** Creates a linearizable read. */
        public Get(Bytes key) {
            this(key, Consistency.LINEARIZABLE);
        }
    }

    /**
     * Reads a plain value and its version. Answers {@link Result.Versioned} or {@link
     * Result.Absent}.
     */
    record GetVersioned(Bytes key, Consistency consistency) implements Keyed, Read {
        public GetVersioned {
            checkKey(key);
        }
    }

    /**
     * Lists the keys that begin with {@code prefix}, in unsigned byte order. Answers {@link
     * Result.Keys}.
     *
     * @param prefix empty for all keys
     * @param startAfter return only keys greater than this; empty to start with the first
     * @param limit maximum number of keys to return, 1 to {@link Limits#LIST_KEYS_MAX}
     */
    record ListKeys(Bytes prefix, Bytes startAfter, int limit, Consistency consistency)
            implements Read {
        public ListKeys {
            checkKeySize(prefix, 0);
            checkKeySize(startAfter, 0);
            if (limit < 1 || limit > Limits.LIST_KEYS_MAX) {
                throw new IllegalArgumentException(
                        "the limit must be 1 to " + Limits.LIST_KEYS_MAX + " keys, not " + limit);
            }
        }
    }

    // ---- writes of plain values

    /** Sets a value. Answers {@link Result.Done}. */
    record Put(Bytes key, Bytes value) implements Write {
        public Put {
            checkKey(key);
            checkValue(value);
        }
    }

    /**
     * Sets {@code value} if the current value equals {@code expected}. Answers {@link Result.Done}
     * or {@link Result.CompareFailed}.
     *
     * @param expected null if the key must be absent
     */
    record Cas(Bytes key, @Nullable Bytes expected, Bytes value) implements Write {
        public Cas {
            checkKey(key);
            if (expected != null) {
                checkValue(expected);
            }
            checkValue(value);
        }
    }

    /**
     * Sets {@code value} if the key's current version is {@code version}. A new key has version 1,
     * and each write adds 1. Answers {@link Result.Number} with the new version, or {@link
     * Result.CompareFailed}.
     *
     * @param version 0 if the key must be absent; {@link #ANY_VERSION} to accept any version
     */
    record PutIfVersion(Bytes key, long version, Bytes value) implements Write {
        public static final long ANY_VERSION = -1;

        public PutIfVersion {
            checkKey(key);
            checkValue(value);
        }
    }

    /**
     * Deletes a key of any type. Answers {@link Result.Done}, or {@link Result.Absent} if it did
     * not exist.
     */
    record Delete(Bytes key) implements Write {
        public Delete {
            checkKey(key);
        }
    }

    // ---- writes of other kinds

    /** Appends to a list. Answers {@link Result.Number}: its new length. */
    record Append(Bytes key, Bytes element) implements Write {
        public Append {
            checkKey(key);
            checkValue(element);
        }
    }

    /**
     * Adds to a counter, which starts at 0. Answers {@link Result.Number}: the new total.
     *
     * @param delta the amount to add; refused as {@link Refusal#TOO_LARGE} if the total would
     *     overflow 64 bits
     */
    record Increment(Bytes key, long delta) implements Write {
        public Increment {
            checkKey(key);
        }
    }

    /**
     * Adds an element to a set, unless the set already contains it. Answers {@link Result.Number}:
     * the new size of the set.
     */
    record AddToSet(Bytes key, Bytes element) implements Write {
        public AddToSet {
            checkKey(key);
            checkValue(element);
        }
    }

    /** Adds to the end of a queue. Answers {@link Result.Number}: its new length. */
    record Enqueue(Bytes key, Bytes element) implements Write {
        public Enqueue {
            checkKey(key);
            checkValue(element);
        }
    }

    /**
     * Removes the oldest element of a queue. Answers {@link Result.Found} with it, or {@link
     * Result.Absent} if the queue is empty.
     */
    record Dequeue(Bytes key) implements Write {
        public Dequeue {
            checkKey(key);
        }
    }

    /**
     * Acquires a lock. Answers {@link Result.Number}: a fencing token greater than all earlier
     * tokens of any lock in this store. An owner that already holds the lock gets the same token
     * again. If another owner holds it, answers {@link Result.CompareFailed}.
     *
     * @param owner name of the new owner
     */
    record Acquire(Bytes key, Bytes owner) implements Write {
        public Acquire {
            checkKey(key);
            checkValue(owner);
        }
    }

    /**
     * Releases a lock. Answers {@link Result.Done}, or {@link Result.CompareFailed} if this owner
     * does not hold it with this token.
     *
     * @param token 0 to accept any token
     */
    record Release(Bytes key, Bytes owner, long token) implements Write {
        public Release {
            checkKey(key);
            checkValue(owner);
        }
    }

    // ---- sessions

    /**
     * A write that runs at most once, however often it arrives (thesis §6.3). The session stores
     * the first answer and returns it to duplicates, until the client confirms that the answer has
     * arrived.
     *
     * @param session the id that {@link Session.Register} returned
     * @param sequence 1, 2, 3, … within the session; a retry keeps its number
     * @param lowestOpen the lowest sequence number that the client still waits for, 1 to {@code
     *     sequence}. The session forgets answers below it
     */
    record InSession(long session, long sequence, long lowestOpen, Write write) implements Request {
        public InSession {
            if (session == 0) {
                throw new IllegalArgumentException("no session has id 0");
            }
            if (lowestOpen < 1 || sequence < lowestOpen) {
                throw new IllegalArgumentException(
                        "expected 1 <= lowestOpen <= sequence, but got sequence "
                                + sequence
                                + " and lowestOpen "
                                + lowestOpen);
            }
        }
    }

    /** Requests about the client's session, in which the store remembers answers. */
    sealed interface Session extends Request {
        /** Creates a session. Answers {@link Result.Number}: its id. */
        record Register() implements Session {}

        /** Marks a session as recently used, so that it is not the next one to be evicted. */
        record KeepAlive(long session) implements Session {}

        /** Ends a session and forgets its answers. */
        record Close(long session) implements Session {}
    }

    // ---- administration

    /**
     * Requests of operators to the cluster itself. Only the leader accepts them, unless stated
     * otherwise.
     */
    sealed interface Admin extends Request {
        /**
         * Adds a node that receives the log but has no vote. Answers {@link Result.Done} once
         * committed.
         */
        record AddLearner(String id, String peerAddress) implements Admin {
            public AddLearner {
                Member.checkId(id);
                Member.checkAddress(peerAddress);
            }
        }

        /**
         * Makes a learner a voter once it has caught up. Answers {@link Result.Done} once
         * committed.
         */
        record Promote(String id) implements Admin {
            public Promote {
                Member.checkId(id);
            }
        }

        /** Removes a voter or a learner. Answers {@link Result.Done} once committed. */
        record Remove(String id) implements Admin {
            public Remove {
                Member.checkId(id);
            }
        }

        /**
         * Transfers leadership (thesis §3.10). Answers {@link Result.Done} after the transfer.
         *
         * @param to null for the reachable voter with the longest log
         */
        record TransferLeadership(@Nullable String to) implements Admin {
            public TransferLeadership {
                if (to != null) {
                    Member.checkId(to);
                }
            }
        }

        /**
         * Takes a snapshot now. Any node accepts this request. Answers {@link Result.Number}: the
         * snapshot's log index.
         */
        record TakeSnapshot() implements Admin {}

        /**
         * Starts an election now, without a pre-vote. Send this request to a voter other than the
         * leader. Answers {@link Result.Done}.
         */
        record StartElection() implements Admin {}

        /**
         * Reads the configuration that the contacted node uses. Any node accepts this request.
         * Answers {@link Result.Configuration}.
         */
        record ReadConfiguration() implements Admin {}
    }

    /** Returns whether this only reads from the store. */
    default boolean isRead() {
        return this instanceof Read;
    }

    private static void checkKey(Bytes key) {
        checkKeySize(key, 1);
    }

    private static void checkKeySize(Bytes key, int bytesMin) {
        if (key.sizeBytes() < bytesMin || key.sizeBytes() > Limits.KEY_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a key has "
                            + bytesMin
                            + " to "
                            + Limits.KEY_BYTES_MAX
                            + " bytes, this one has "
                            + key.sizeBytes());
        }
    }

    private static void checkValue(Bytes value) {
        if (value.sizeBytes() > Limits.VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a value has at most "
                            + Limits.VALUE_BYTES_MAX
                            + " bytes, this one has "
                            + value.sizeBytes());
        }
    }
}
