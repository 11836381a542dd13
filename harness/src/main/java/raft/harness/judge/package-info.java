/**
 * Asks the questions about a finished run that the linearizability checker does not ask: did the
 * faults take effect, is there enough evidence, did an acknowledged write get lost, did a node
 * crash?
 *
 * <p>This package must not know how a run is driven. Start reading at {@link
 * raft.harness.judge.Gate}.
 */
@NullMarked
package raft.harness.judge;

import org.jspecify.annotations.NullMarked;
