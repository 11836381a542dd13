/**
 * Says what a run does, as values that never change. Nothing here starts a node. The package {@code
 * run} executes a plan, and {@code judge} judges the result.
 */
@NullMarked
package raft.harness.plan;

import org.jspecify.annotations.NullMarked;
