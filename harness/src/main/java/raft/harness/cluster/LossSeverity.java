package raft.harness.cluster;

/** What a power loss in virtual time does to unsynced data, from the mildest on. */
public enum LossSeverity {
    /** A file loses its writes from one of them on. */
    WHOLE,
    /** The start of a write is kept. */
    TORN,
    /** Later data or a later size is kept, although earlier data is lost. */
    REORDERED
}
