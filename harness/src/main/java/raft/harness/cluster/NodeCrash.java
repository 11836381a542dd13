package raft.harness.cluster;

/**
 * The end of a node's process that no fault explains.
 *
 * @param words one sentence for the user
 */
public record NodeCrash(String node, String words) {}
