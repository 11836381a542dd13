/** Counts which situations the runs of a search have reached. */
@NullMarked
package raft.harness.coverage;

import org.jspecify.annotations.NullMarked;
