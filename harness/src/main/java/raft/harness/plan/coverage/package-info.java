/** Counts which situations the runs of a search have reached. */
@NullMarked
package raft.harness.plan.coverage;

import org.jspecify.annotations.NullMarked;
