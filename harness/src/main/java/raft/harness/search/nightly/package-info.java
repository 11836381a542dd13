/**
 * Nightly runs: a matrix of tests within a time budget.
 *
 * <p>Each test runs in a separate process, so that a crash in one test does not stop the others.
 * This package only starts those processes and never uses a cluster itself. Start reading at {@link
 * raft.harness.search.nightly.Night}.
 */
@NullMarked
package raft.harness.search.nightly;

import org.jspecify.annotations.NullMarked;
