package raft.core;

/**
 * A snapshot on this node's disk (§7). It covers all log entries up to {@code index}.
 *
 * @param index log index of the last entry that it covers, ≥ 1
 * @param term term of that entry
 * @param sizeBytes size of the file; other nodes receive the file unchanged
 * @param configurationIndex log index of the entry that set {@code configuration}
 * @param configuration the members as of {@code index}
 */
public record Snapshot(
        long index,
        long term,
        long sizeBytes,
        long configurationIndex,
        Configuration configuration) {

    /**
     * Returns whether this snapshot ends with the given entry. Two snapshots that end with the same
     * entry hold the same state, but their files may differ between nodes.
     */
    public boolean isOf(long otherIndex, long otherTerm) {
        return index == otherIndex && term == otherTerm;
    }
}
