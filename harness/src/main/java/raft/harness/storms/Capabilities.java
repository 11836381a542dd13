package raft.harness.storms;

import raft.harness.faults.FaultKind;

import java.util.Set;

/**
 * What a search can do with a cluster.
 *
 * @param faults the kinds that it can inject
 * @param isRaft whether the lab reads Raft in the messages
 */
public record Capabilities(
        Set<FaultKind> faults, Calibration calibration, boolean isRaft, boolean knowsLeader) {}
