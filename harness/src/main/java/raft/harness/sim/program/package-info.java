/**
 * Clusters of any program that speaks Maelstrom's protocol: JSON lines on stdin and stdout.
 *
 * <p>The lab is the network: every message passes {@link raft.harness.sim.program.ProgramCluster}.
 * Time is real, or virtual if the program accepts the protocol extension. Start reading at {@code
 * docs/programs.md}.
 */
@NullMarked
package raft.harness.sim.program;

import org.jspecify.annotations.NullMarked;
