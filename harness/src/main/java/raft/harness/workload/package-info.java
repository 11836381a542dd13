/**
 * Generates the operations of a run. They depend only on a random seed and on the caller's input:
 * the time, which client processes are idle, and how earlier operations ended.
 *
 * <p>This package must not depend on clusters, threads or the wall clock.
 */
@NullMarked
package raft.harness.workload;

import org.jspecify.annotations.NullMarked;
