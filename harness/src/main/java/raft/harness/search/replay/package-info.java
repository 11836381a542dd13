/**
 * Plays a saved failure again, and decides whether it is fixed. Start reading at {@link
 * raft.harness.search.replay.Replay}.
 */
@NullMarked
package raft.harness.search.replay;

import org.jspecify.annotations.NullMarked;
