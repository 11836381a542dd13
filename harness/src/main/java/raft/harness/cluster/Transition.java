package raft.harness.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;

/**
 * A change of a node's state, as the node reported it.
 *
 * @param number sequence number of the change; may begin again at 1 when the node restarts
 * @param millis time on the cluster's clock, even if that of the node is wrong: UTC, or the virtual
 *     time of a simulated cluster
 * @param topic "role", "term", "vote", "log", "commit", "config", "truncate", "snapshot" or "state"
 * @param term the node's term, or 0 if unknown
 * @param value depends on the topic. "role": the new role, which is "down" after a crash and may be
 *     "" after a restart. "vote": the candidate. "log": the new entry's index and term, such as
 *     "17/3". "commit": the commit index. "truncate": the first removed index. Other topics: ""
 * @param words a short description of the change
 * @param before the old value, for example the old role; "" if it is unknown
 * @param after the value that replaced {@code before}; "" if the node reported no such step, for
 *     example when it starts
 * @param cause why the node changed its role, or {@link #INSTALL}; "" if it did not say
 */
public record Transition(
        String node,
        long number,
        long millis,
        String topic,
        long term,
        String value,
        String words,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String before,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String after,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) String cause) {
    /** The cause of a snapshot that our node has received from its leader. */
    public static final String INSTALL = "install";

    /**
     * The value of a change of the topic "state": the node may forget all after {@link #term}, and
     * its vote in that term.
     */
    public static final String UNSAVED = "unsaved";

    /** Creates a change that is not a step from one value to another. */
    public Transition(
            String node,
            long number,
            long millis,
            String topic,
            long term,
            String value,
            String words) {
        this(node, number, millis, topic, term, value, words, "", "", "");
    }

    /** Creates the step from one role to another. */
    public static Transition ofRole(
            String node,
            long number,
            long millis,
            long term,
            String before,
            String after,
            String cause) {
        String words =
                (before.isEmpty() ? "start" : before)
                        + " -> "
                        + after
                        + (cause.isEmpty() ? "" : ": " + cause);
        return new Transition(
                node, number, millis, "role", term, after, words, before, after, cause);
    }

    /** Returns this change at another time. */
    public Transition at(long otherMillis) {
        return new Transition(
                node, number, otherMillis, topic, term, value, words, before, after, cause);
    }

    /** Returns this change with another sequence number. */
    public Transition withNumber(long other) {
        return new Transition(node, other, millis, topic, term, value, words, before, after, cause);
    }
}
