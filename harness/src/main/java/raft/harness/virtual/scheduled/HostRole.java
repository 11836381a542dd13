package raft.harness.virtual.scheduled;

/** What a host of the scheduler is for. */
public enum HostRole {
    MEMBER,

    /** A node that can become a member later. */
    SPARE,

    /** A service that the nodes depend on. It has no faults. */
    HELPER,
    CLIENTS;

    boolean isNode() {
        return this == MEMBER || this == SPARE;
    }
}
