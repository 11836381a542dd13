package raft.harness.cluster;

/**
 * One entry of a node's Raft log, for display.
 *
 * @param index ≥ 1
 * @param term ≥ 1
 * @param kind "command", "noop", "configuration", …
 * @param sizeBytes size of its payload
 * @param summary what it does, for example "put x 1", or ""
 */
public record LogLine(long index, long term, String kind, int sizeBytes, String summary) {}
