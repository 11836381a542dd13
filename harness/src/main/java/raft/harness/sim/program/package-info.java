/**
 * Clusters of any program that speaks Maelstrom's protocol: JSON lines on stdin and stdout.
 *
 * <p>The lab is the network: every message passes through {@link
 * raft.harness.sim.program.ProgramCluster}. A program runs in real time, or in virtual time if it
 * gets its time from the lab. Start reading at {@code docs/programs.md}.
 */
@NullMarked
package raft.harness.sim.program;

import org.jspecify.annotations.NullMarked;
