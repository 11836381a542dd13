package raft.harness.host;

import raft.harness.faults.Needs;

/**
 * How to prepare real nodes for faults of clocks and disks.
 *
 * @param files a pattern for the files that faults may damage; "" to choose among those that a node
 *     wrote
 */
public record Equipment(Needs needs, String files) {
    public static final Equipment NONE = new Equipment(Needs.NONE, "");
}
