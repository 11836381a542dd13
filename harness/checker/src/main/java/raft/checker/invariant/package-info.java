/**
 * The checks of the models in {@link raft.checker.model.Invariant}. Each is a {@link
 * raft.checker.invariant.Judge}, which reads a history once.
 */
@NullMarked
package raft.checker.invariant;

import org.jspecify.annotations.NullMarked;
