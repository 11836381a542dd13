package raft.harness.faults;

/**
 * A planned fault that has started, with its concrete action.
 *
 * @param id its number in the plan, unique in the run
 * @param kind label of its kind, for example "partition-leader-alone"
 */
public record ActiveFault(long id, String kind, FaultAction action) {
    /** The {@code kind} of a membership change that a user makes in the shell. */
    public static final String MEMBERSHIP_CHANGE = "membership-change";

    /** Returns whether this is a user's change of members, which is never healed. */
    public boolean isPermanent() {
        return kind.equals(MEMBERSHIP_CHANGE);
    }

    /** Returns the key of a fault in a history, for example "kill-leader #3". */
    public static String name(String kind, long id) {
        return kind + " #" + id;
    }
}
