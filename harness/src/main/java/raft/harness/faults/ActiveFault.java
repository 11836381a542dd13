package raft.harness.faults;

/**
 * A planned fault that has started, with its concrete action.
 *
 * @param id its number in the plan, unique in the run
 * @param kind label of its kind, for example "partition-leader-alone"
 */
public record ActiveFault(long id, String kind, FaultAction action) {}
