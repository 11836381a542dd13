/**
 * Generates histories. The checker's tests and the benchmarks each compile this folder, so it is in
 * no jar of a release.
 */
@NullMarked
package raft.checker.samples;

import org.jspecify.annotations.NullMarked;
