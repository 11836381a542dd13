/**
 * A cluster that a user drives by hand: the thread that runs it, the recorded history and the
 * active faults.
 *
 * <p>This package must not depend on commands. Start reading at {@link
 * raft.shell.live.LiveCluster}.
 */
@NullMarked
package raft.shell.live;

import org.jspecify.annotations.NullMarked;
