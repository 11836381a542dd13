/**
 * Runs a test from its parameters to its verdict: the interpreter loop, the checks during the run,
 * and the run's folder.
 *
 * <p>Start reading at {@code Interpreter}, then {@code TestRun}.
 */
@NullMarked
package raft.harness.run;

import org.jspecify.annotations.NullMarked;
