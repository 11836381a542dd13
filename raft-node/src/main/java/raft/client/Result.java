package raft.client;

import raft.base.Bytes;

import java.util.List;

/** The result of a request that the server ran. */
public sealed interface Result {
    /** The change was made. */
    record Done() implements Result {}

    /** The key's value, or the element taken from a queue. */
    record Found(Bytes value) implements Result {}

    /** The key does not exist, or the queue is empty. */
    record Absent() implements Result {}

    /** The current state did not match the request's condition. Nothing was changed. */
    record CompareFailed() implements Result {}

    /**
     * A counter's total, a fencing token, a version, a session's id, a log index or a number of
     * elements.
     */
    record Number(long number) implements Result {}

    /**
     * A key's value and version. The version is 1 after the key is created, and grows by 1 with
     * each further write.
     */
    record Versioned(long version, Bytes value) implements Result {}

    /**
     * The elements of a list, a set or a queue; may be empty. Lists and queues keep their order.
     */
    record Elements(List<Bytes> elements) implements Result {
        public Elements {
            elements = List.copyOf(elements);
        }
    }

    /** The owner of a lock and its fencing token. */
    record Held(long token, Bytes owner) implements Result {}

    /**
     * Keys in unsigned byte order.
     *
     * @param more whether there are more keys; to get them, start after the last of these
     */
    record Keys(List<Bytes> keys, boolean more) implements Result {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The members of the cluster.
     *
     * @param logIndex index of the log entry with this configuration; 0 for the initial one
     * @param committed whether that entry is known to be committed
     */
    record Configuration(long logIndex, boolean committed, List<Member> members) implements Result {
        public Configuration {
            members = List.copyOf(members);
        }
    }
}
