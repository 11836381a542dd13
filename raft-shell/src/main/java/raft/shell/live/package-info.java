/**
 * A cluster that a user drives by hand: its owner thread, the recorded history and the active
 * faults.
 *
 * <p>Must not know: commands. Read first: {@link raft.shell.live.LiveCluster}.
 */
@NullMarked
package raft.shell.live;

import org.jspecify.annotations.NullMarked;
