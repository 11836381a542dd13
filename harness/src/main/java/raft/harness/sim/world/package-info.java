/**
 * The inside of the simulated cluster: one thread, virtual time, network, disks, processes, clients
 * and the checks that compare the nodes.
 *
 * <p>This package must not use real clocks, threads or files, and gets all random numbers from the
 * class {@code Keyed}. A separate class loader loads this package for each variant of the node's
 * code, such as a planted bug, so other packages must not use its classes. Start reading at {@code
 * SimCluster}.
 */
@NullMarked
package raft.harness.sim.world;

import org.jspecify.annotations.NullMarked;
