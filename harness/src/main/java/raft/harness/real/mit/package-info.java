/**
 * Turns a solution to the Raft lab of MIT's 6.5840 into a program for {@code --run} (docs/mit.md).
 * {@link raft.harness.real.mit.MitSolution} reads the user's package, and {@link
 * raft.harness.real.mit.MitBuild} compiles it with the adapter in kit/mit.
 */
@NullMarked
package raft.harness.real.mit;

import org.jspecify.annotations.NullMarked;
