/**
 * The inside of the simulated cluster: one thread, virtual time, network, disks, processes, clients
 * and the checks that compare the nodes.
 *
 * <p>This package must not use real clocks, threads or files, and gets all random numbers from the
 * class {@code Keyed}. Other packages must not use the classes of this package, because the lab
 * loads a separate copy of these classes for each planted bug. Start reading at {@code SimCluster}.
 */
@NullMarked
package raft.harness.virtual.sim.world;

import org.jspecify.annotations.NullMarked;
