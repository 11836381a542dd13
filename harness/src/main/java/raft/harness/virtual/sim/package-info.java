/**
 * Runs one scenario in virtual time.
 *
 * <p>A run loads the node's classes through {@link raft.harness.virtual.sim.NodeCode}, either
 * unchanged or with a planted bug. So this package must not call those classes directly. The
 * package {@code world} may call them, because {@code NodeCode} loads that package too. Start
 * reading at {@link raft.harness.virtual.sim.SimRun}.
 */
@NullMarked
package raft.harness.virtual.sim;

import org.jspecify.annotations.NullMarked;
