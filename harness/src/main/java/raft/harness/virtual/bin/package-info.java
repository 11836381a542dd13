/**
 * Clusters of a program given with {@code --bin}. The program speaks Maelstrom's protocol: JSON
 * lines on stdin and stdout.
 *
 * <p>The lab is the network: every message passes through {@code ProgramNetwork}. A program runs in
 * real time ({@link raft.harness.virtual.bin.RealTimeCluster}), or in virtual time ({@link
 * raft.harness.virtual.bin.StepCluster}) if it gets its time from the lab. Start reading at {@code
 * docs/programs.md}, then {@code ProgramCluster}.
 */
@NullMarked
package raft.harness.virtual.bin;

import org.jspecify.annotations.NullMarked;
