/**
 * The inside of the simulated cluster: one thread, virtual time, network, disks, processes, clients
 * and the rules over all nodes.
 *
 * <p>This package must not use real clocks, threads or files, and gets all random numbers from
 * {@code Keyed}. It is loaded again for every variant of the node's code, so other packages must
 * not use its classes. Start reading at {@code SimCluster}.
 */
@NullMarked
package raft.harness.sim.world;

import org.jspecify.annotations.NullMarked;
